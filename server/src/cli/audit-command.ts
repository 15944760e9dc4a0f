// `rockpool audit`: prints the audit logs of this machine's nodes, which record who ran which command.

import { accessSync, constants } from 'node:fs';
import { command } from '@rockpool/cli';
import { type AuditEntry, readAuditLog } from '../control/audit-log.ts';
import { operatorMessage } from '../operator-errors.ts';
import { nodeDirectories } from './data-directory.ts';

export const auditCommand = command({
  name: 'audit',
  summary: 'shows who changed what by a command on this machine',
  forms: ['[--json] [--data]'],
  about:
    'Each node keeps the commands that it was asked to run, in audit.log of its data directory: at least the newest 3,000.',
  options: {
    data: {
      value: 'DIR',
      help: 'the data directory of a node, which need not run (else ROCKPOOL_DATA)',
    },
    json: { help: 'prints one JSON object a line' },
  },
  run({ env, terminal, options: { json, data } }) {
    const directories = nodeDirectories(env, data);
    const unread = directories.find((directory) => !isReadable(directory));
    if (unread !== undefined) {
      const words = `${unread} does not exist, or belongs to another user.`;
      terminal.error(operatorMessage('NODE_UNREACHABLE', words));
      return Promise.resolve(1);
    }
    const entries = directories.flatMap(readAuditLog);
    entries.sort((one, other) => one.time.localeCompare(other.time));
    for (const entry of entries)
      terminal.out(json === true ? JSON.stringify(entry) : textOf(entry));
    if (entries.length === 0) terminal.error('No command has changed anything yet.');
    return Promise.resolve(0);
  },
});

function isReadable(directory: string): boolean {
  try {
    accessSync(directory, constants.R_OK | constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/** Returns a line such as "2026-12-21 17:20:01Z  node 1  anna  suspend account=3f08a1c2d4e5f607  done". */
function textOf({ time, node, by, act, result, ...fields }: AuditEntry): string {
  const at = `${time.slice(0, 19).replace('T', ' ')}Z`;
  const given = Object.entries(fields).filter(([, value]) => value !== '');
  const what = given.map(([name, value]) => `${name}=${value}`);
  return [at, `node ${node}`, by, [act, ...what].join(' '), result].join('  ');
}
