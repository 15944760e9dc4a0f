// `rockpool backup`: writes all committed data of a running cluster to one file. Makes the key pair for encrypted backups, too.

import { resolve } from 'node:path';
import {
  type CommandContext,
  readArguments,
  type Subcommand,
  type Terminal,
  UsageError,
} from '@rockpool/cli';
import { backupFailure, exists, writeBackupFile } from '../backup/backup-file.ts';
import { makeKey } from '../backup/backup-key.ts';
import { askBackup, askPeers, askStatus, ControlError } from '../control/control-client.ts';
import { operatorMessage } from '../operator-errors.ts';
import { BackupProgress, sizeOf } from './backup-progress.ts';
import { startedNodeDirectory } from './wait-for-start.ts';

export const backupCommand: Subcommand = {
  name: 'backup',
  summary: 'writes a backup of the running cluster to a file',
  usage: [
    'rockpool backup FILE [--data DIR]',
    'rockpool backup --new-key [--print]',
    '',
    '  --data DIR  the data directory of a running node (else ROCKPOOL_DATA)',
    '  --new-key   makes a key pair: nodes get the public key, and only the secret key can read their backups',
    '  --print     prints the secret key even if the output is not a terminal',
    '',
    'The file is encrypted if a node of the cluster has a ROCKPOOL_BACKUP_KEY.',
  ].join('\n'),
  async run(context: CommandContext): Promise<number> {
    const { args, terminal } = context;
    const { values, positionals } = readArguments(args, {
      data: { type: 'string' },
      'new-key': { type: 'boolean' },
      print: { type: 'boolean' },
    });
    const [name, ...more] = positionals;
    if (values['new-key'] === true) {
      if (name !== undefined) throw new UsageError('--new-key writes no backup: leave out FILE');
      return printNewKey(terminal, values.print === true);
    }
    if (name === undefined || more.length > 0)
      throw new UsageError('give one FILE, the path of the new backup');
    const data = await startedNodeDirectory(context, values.data, 'ready');
    const path = resolve(name);
    if (await exists(path)) {
      terminal.error(operatorMessage('CLI_BACKUP_EXISTS', `${path} exists already.`));
      return 1;
    }
    const progress = new BackupProgress(terminal);
    try {
      await askPeers(data);
      const { backupKey: publicKey } = await askStatus(data);
      const onBytes = (written: number) => progress.show('backing up', written);
      const options = { publicKey, onBytes };
      const { rows, bytes } = await writeBackupFile(path, askBackup(data), options);
      progress.clear();
      const encrypted = publicKey === undefined ? '' : `, encrypted for ${publicKey}`;
      terminal.out(`Wrote ${path}: ${rows} rows, ${sizeOf(bytes)}, verified${encrypted}.`);
      return 0;
    } catch (error) {
      progress.clear();
      terminal.error(error instanceof ControlError ? error.message : backupFailure(error, path));
      return 1;
    }
  },
};

async function printNewKey(terminal: Terminal, isForced: boolean): Promise<number> {
  if (!terminal.interactive && !isForced) {
    const words = 'The key is a secret, and the output is not a terminal. Add --print to print it.';
    terminal.error(operatorMessage('CLI_NO_TERMINAL', words));
    return 1;
  }
  const { publicKey, file } = await makeKey();
  terminal.out(file);
  terminal.error(
    [
      'Save these two lines in a file that is on none of the servers: without it nobody can read the backups.',
      `The nodes need only this setting: ROCKPOOL_BACKUP_KEY=${publicKey}`,
    ].join('\n'),
  );
  return 0;
}
