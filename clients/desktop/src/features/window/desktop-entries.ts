// Adds Rockpool to a Linux desktop by the specifications of freedesktop.org: to its menu, as the program for `rockpool:` links,
// and to autostart. Unlike a systemd service, an autostart entry runs when the keyring is already unlocked.

import { spawnSync } from 'node:child_process';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { type Environment, INSTALLATION, lastingCommand } from '@rockpool/cli';
import { AgentError } from '../../platform/agent-errors.ts';

const NAME = 'rockpool.desktop';
const LINKS = 'x-scheme-handler/rockpool';
const ICON = join(INSTALLATION, 'clients', 'web', 'dist', 'icon-512.png');
const TOOL_TIMEOUT_MS = 10_000;

export type AtLogin = 'window' | 'agent' | 'nothing';

/** `options`: those of `rockpool open` that choose the account and the browser. Returns what to tell the person. */
export async function install(env: Environment, options: readonly string[]): Promise<string> {
  const path = menuEntry(env);
  // After `--`, a link cannot be taken for an option.
  const exec = `${commandLine(env, [...options, '--'])} %u`;
  await writeEntry(path, [`Exec=${exec}`, `MimeType=${LINKS};`, 'Categories=Network;Chat;']);
  const run = (program: string, ...args: string[]) =>
    spawnSync(program, args, { env, stdio: 'ignore', timeout: TOOL_TIMEOUT_MS }).status === 0;
  run('update-desktop-database', dirname(path));
  // xdg-mime writes there, but does not make the directory.
  await mkdir(settingsDirectory(env), { recursive: true });
  return run('xdg-mime', 'default', NAME, LINKS)
    ? `Rockpool is in your menu, and opens rockpool: links (${path}).`
    : `Rockpool is in your menu (${path}). For rockpool: links, install xdg-utils and repeat this command.`;
}

export async function uninstall(env: Environment): Promise<string> {
  for (const path of [menuEntry(env), loginEntry(env)]) await rm(path, { force: true });
  return 'Rockpool is not in your menu, opens no links, and does not start at login.';
}

export async function startAtLogin(env: Environment, what: AtLogin, options: readonly string[]) {
  const path = loginEntry(env);
  if (what === 'nothing') {
    await rm(path, { force: true });
    return 'Rockpool does not start at login.';
  }
  const words = what === 'agent' ? [...options, '--background'] : options;
  await writeEntry(path, [`Exec=${commandLine(env, words)}`]);
  return `The ${what} starts when you log in (${path}).`;
}

/** A program that the desktop starts has no terminal for its errors. Does nothing without notify-send. */
export function notify(env: Environment, text: string): void {
  const body = text.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
  const args = ['--icon', ICON, '--', 'Rockpool', body];
  spawnSync('notify-send', args, { env, stdio: 'ignore', timeout: TOOL_TIMEOUT_MS });
}

function menuEntry(env: Environment): string {
  return join(env['XDG_DATA_HOME'] || join(homedir(), '.local', 'share'), 'applications', NAME);
}

function loginEntry(env: Environment): string {
  return join(settingsDirectory(env), 'autostart', NAME);
}

function settingsDirectory(env: Environment): string {
  return env['XDG_CONFIG_HOME'] || join(homedir(), '.config');
}

function commandLine(env: Environment, options: readonly string[]): string {
  if (process.platform !== 'linux') {
    throw new AgentError('WINDOW_NOT_INSTALLED', 'That works only on Linux.');
  }
  const command = lastingCommand(env);
  if (command === undefined) {
    const detail = 'npx keeps it only for a while: install it with `npm install --global` first.';
    throw new AgentError('WINDOW_NOT_INSTALLED', detail);
  }
  // The desktop does not have the variables of a shell.
  const file = env['ROCKPOOL_PASSPHRASE_FILE'];
  const prefix = file?.startsWith('/') ? ['env', `ROCKPOOL_PASSPHRASE_FILE=${file}`] : [];
  return [...prefix, ...command, 'open', '--notify', ...options].map(execWord).join(' ');
}

/** Desktop Entry Specification, "The Exec key": a word is quoted first, and then escaped like every value. */
function execWord(word: string): string {
  if (/^[\w/.:=@+-]+$/.test(word)) return word;
  return escaped(`"${word.replace(/["`$\\]/g, '\\$&')}"`).replaceAll('%', '%%');
}

function escaped(value: string): string {
  return value.replaceAll('\\', '\\\\').replaceAll('\n', '\\n');
}

async function writeEntry(path: string, lines: readonly string[]): Promise<void> {
  const common = ['[Desktop Entry]', 'Type=Application', 'Name=Rockpool', `Icon=${escaped(ICON)}`];
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, `${[...common, 'Terminal=false', ...lines].join('\n')}\n`);
}
