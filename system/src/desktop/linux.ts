// Adds Rockpool to a desktop by the specifications of freedesktop.org. Unlike a systemd service, an autostart entry runs when
// the keyring is already unlocked.

import { posix } from 'node:path';
import { type App, type Desktop, type User, wordsWithVariables } from './setup.ts';

const NAME = 'rockpool.desktop';
const LINKS = 'x-scheme-handler/rockpool';
/** Where the Debian package puts its entry for all users. */
export const COMMON_LOGIN_ENTRY = `/etc/xdg/autostart/${NAME}`;

type Entry = Omit<App, 'icon'>;

export const linux: Desktop = {
  install(app, user) {
    const path = menuPath(user);
    const ifFailed = 'For rockpool: links, install xdg-utils and repeat this command.';
    const steps = [
      { write: path, content: menuEntry(app) },
      { run: ['update-desktop-database', posix.dirname(path)], ifFailed: '' },
      // xdg-mime writes there, but does not make the directory.
      { makeDirectory: settingsDirectory(user) },
      { run: ['xdg-mime', 'default', NAME, LINKS], ifFailed },
    ] as const;
    return { path, steps };
  },
  uninstall: (user) => [{ remove: menuPath(user) }],
  startAtLogin(app, user) {
    const path = loginPath(user);
    return { path, steps: [{ write: path, content: loginEntry(app) }] };
  },
  stayOffAtLogin(user) {
    if (!user.exists(COMMON_LOGIN_ENTRY)) return [{ remove: loginPath(user) }];
    // A user's entry takes the place of the common one with the same name.
    return [{ write: loginPath(user), content: entryText(['Hidden=true']) }];
  },
};

export function menuEntry(app: Entry): string {
  return entryText([
    'Comment=Messages and files in private groups',
    'Comment[de]=Nachrichten und Dateien in privaten Gruppen',
    ...appLines(app),
    `Exec=${commandLine(app)} -- %u`,
    `MimeType=${LINKS};`,
    'Categories=Network;Chat;',
  ]);
}

export function loginEntry(app: Entry): string {
  return entryText([...appLines(app), `Exec=${commandLine(app)}`]);
}

/** With TryExec, the desktop ignores an entry whose program has been removed. */
function appLines({ iconPath, words: [program = ''] }: Entry): readonly string[] {
  return [`Icon=${escaped(iconPath)}`, 'Terminal=false', `TryExec=${escaped(program)}`];
}

function entryText(lines: readonly string[]): string {
  return `${['[Desktop Entry]', 'Type=Application', 'Name=Rockpool', ...lines].join('\n')}\n`;
}

function menuPath({ env, home }: User): string {
  return posix.join(env['XDG_DATA_HOME'] || `${home}/.local/share`, 'applications', NAME);
}

function loginPath(user: User): string {
  return posix.join(settingsDirectory(user), 'autostart', NAME);
}

function settingsDirectory({ env, home }: User): string {
  return env['XDG_CONFIG_HOME'] || `${home}/.config`;
}

function commandLine(app: Entry): string {
  return wordsWithVariables(app).map(execWord).join(' ');
}

/** Desktop Entry Specification, "The Exec key": a word is quoted first, and then escaped like every value. */
function execWord(word: string): string {
  if (/^[\w/.:=@+-]+$/.test(word)) return word;
  return escaped(`"${word.replace(/["`$\\]/g, '\\$&')}"`).replaceAll('%', '%%');
}

function escaped(value: string): string {
  return value.replaceAll('\\', '\\\\').replaceAll('\n', '\\n');
}
