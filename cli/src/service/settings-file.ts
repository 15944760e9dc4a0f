// The first settings of a service, in the form of systemd's EnvironmentFile.

import { resolve } from 'node:path';
import type { Environment } from '../command.ts';
import type { ServiceKind } from './units.ts';

const PATH_SETTING = /_(CONFIG|DATA|DIR|FILE)$/;
/** The settings that can contain the public host name of a node. */
const NAMES_HOST = /^ROCKPOOL_(HOST|PUBLIC_ORIGIN|CONFIG)=/;
const OF_MAILBOX = /^ROCKPOOL_(MAILBOX_|LOG_|BACKUP_DIR$)/;
const PLAIN = /[\w/.:,=@+~-]/;

export function settingsText(kind: ServiceKind, env: Environment): string {
  const settings = Object.entries(env).flatMap(([name, value]) => {
    if (!name.startsWith('ROCKPOOL_') || !value) return [];
    // Each service gets only the variables that it reads.
    if (kind === 'mailbox' ? !OF_MAILBOX.test(name) : name.startsWith('ROCKPOOL_MAILBOX'))
      return [];
    // systemd chooses the data directory of the node.
    if (kind === 'node' && name === 'ROCKPOOL_DATA') return [];
    return [`${name}=${escaped(PATH_SETTING.test(name) ? absolute(value) : value)}`];
  });
  const isHostMissing = kind === 'node' && !settings.some((line) => NAMES_HOST.test(line));
  return [
    `# Settings of the service rockpool-${kind}: "rockpool help ${kind}" explains them.`,
    ...(isHostMissing ? ['ROCKPOOL_HOST='] : []),
    ...(kind === 'mailbox' ? ['MAILBOX_OPTIONS=--nodes http://127.0.0.1:8080'] : []),
    ...settings,
    '',
  ].join('\n');
}

/** The text of a settings file with these values in place of its own. */
export function withSettings(text: string, values: Readonly<Record<string, string>>): string {
  const kept = text
    .trimEnd()
    .split('\n')
    .filter((line) => !Object.hasOwn(values, line.split('=')[0]?.trim() ?? ''));
  const added = Object.entries(values).map(([name, value]) => `${name}=${escaped(value)}`);
  return [...kept, ...added, ''].join('\n');
}

/** The service runs in another directory. */
function absolute(path: string): string {
  return path.startsWith('~') ? path : resolve(path);
}

function escaped(value: string): string {
  return Array.from(value, (letter) => (PLAIN.test(letter) ? letter : `\\${letter}`)).join('');
}
