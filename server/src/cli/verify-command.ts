// `rockpool verify`: checks a backup for damage.

import { existsSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { command, UsageError } from '@rockpool/cli';
import { NodeError } from '@rockpool/cluster';
import { contentsText, readContents } from '../backup/backup-contents.ts';
import { codeOf } from '../backup/backup-file.ts';
import { isBackupName } from '../backup/backup-names.ts';
import { MIRROR_FOLDER } from '../backup/mirror-names.ts';
import { openBackup } from '../backup/open-backup.ts';
import { OperatorFailure, operatorMessage } from '../operator-errors.ts';
import { BackupProgress, sizeOf } from './backup-progress.ts';

export const KEY_OPTION = {
  value: 'FILE',
  help: 'the secret key of an encrypted backup (-: from standard input)',
} as const;

export const verifyCommand = command({
  name: 'verify',
  summary: 'checks every byte of a backup, and counts its accounts and pools',
  forms: ['FILE [--key]'],
  options: {
    key: KEY_OPTION,
  },
  notes:
    'It also checks the folder pool-backups beside FILE, and says what takes its space.\nFILE may be a folder of backups, whose newest is checked. It may also be pool-backups itself,\nor the folder backup of a mailbox.',
  async run({ terminal, options: values, positionals }) {
    const [name, ...more] = positionals;
    if (name === undefined || more.length > 0)
      throw new UsageError('give one FILE, the backup to check');
    let path = resolve(name);
    const progress = new BackupProgress(terminal);
    try {
      // The code that verifies pool backups is imported on demand, because the other commands do not need it.
      const { isMirror, mirrorIn, verifyMirror } = await import('./mirrored-backups.ts');
      if (isMirror(path)) return await verifyMirror(terminal, path);
      if ((await stat(path)).isDirectory()) path = await newestIn(path);
      const { size } = await stat(path);
      const { read } = await openBackup(path, { file: values.key, input: terminal.input });
      const { head, rows, bytes, ...counts } = await readContents(read(), (done) => {
        progress.show('verifying', done, size);
      });
      progress.clear();
      const made = new Date(head.timeMs).toISOString();
      terminal.out(`${path} is complete: ${rows} rows, ${sizeOf(bytes)}, made at ${made}`);
      terminal.out(`realm ${head.realm}\ncluster ${head.clusterId}`);
      for (const { group, base } of head.groups) {
        const kind = group === 0 ? 'meta ' : 'shard';
        terminal.out(`${kind} ${group}  index ${base.index}, term ${base.term}`);
      }
      terminal.out(contentsText(counts));
      const mirror = mirrorIn(dirname(path));
      if (mirror !== undefined) return await verifyMirror(terminal, mirror);
      const folder = join(dirname(path), MIRROR_FOLDER);
      if (existsSync(folder)) {
        terminal.error(operatorMessage('CLI_BACKUP_POOLS', `${folder} is empty. Copy it again.`));
        return 1;
      }
      terminal.error('No backups of pools lie beside it, so it restores no messages or files.');
      return 0;
    } catch (error) {
      progress.clear();
      terminal.error(readFailure(error, path));
      return 1;
    }
  },
});

/** Picks the newest backup by the dates in the file names, which copying does not change. */
async function newestIn(folder: string): Promise<string> {
  const dateOf = (name: string) => name.replace(/^rockpool-\w+-/, '');
  const names = (await readdir(folder)).filter(isBackupName);
  const newest = names.sort((a, b) => (dateOf(a) < dateOf(b) ? -1 : 1)).at(-1);
  if (newest === undefined) throw new Error('this folder has no daily backup');
  return join(folder, newest);
}

/** Returns the message to print when a backup cannot be read. */
export function readFailure(error: unknown, path: string): string {
  if (error instanceof NodeError || error instanceof OperatorFailure) return error.message;
  if (!(error instanceof Error)) throw error;
  const remedy =
    codeOf(error) === 'EACCES' ? ` Give it to user ${process.getuid?.()} with chown.` : '';
  return operatorMessage('CLI_BACKUP_UNREADABLE', `${path}: ${error.message}.${remedy}`);
}
