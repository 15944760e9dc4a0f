// `rockpool backup`: writes all committed data of a running cluster to one file. Makes the key pair for encrypted backups, too.

import { resolve } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { type CommandContext, command, type Terminal, UsageError } from '@rockpool/cli';
import { contentsText } from '../backup/backup-contents.ts';
import { backupFailure, exists, writeBackup, writeBackupFile } from '../backup/backup-file.ts';
import { makeKey } from '../backup/backup-key.ts';
import { askBackup, askPeers, askStatus, ControlError } from '../control/control-client.ts';
import type { NodeStatus } from '../control/control-messages.ts';
import { OperatorFailure, operatorMessage } from '../operator-errors.ts';
import { BackupProgress, sizeOf } from './backup-progress.ts';
import { startedNodeDirectory } from './wait-for-start.ts';

const LACKS_HISTORY =
  'It has no messages or files of pools. For those, also keep the folder pool-backups (docs/operating/backup.md).';

export const backupCommand = command({
  name: 'backup',
  summary: 'writes a backup of the running cluster to a file',
  forms: ['FILE [--data]', '--new-key [--print]'],
  terms: {
    FILE: 'a new file, or - for standard output',
  },
  options: {
    data: { value: 'DIR', help: 'the data directory of a running node (else ROCKPOOL_DATA)' },
    'new-key': {
      help: 'makes a key pair: nodes get the public key, and only the secret key can read their backups',
    },
    print: { help: 'prints the secret key even if the output is not a terminal' },
  },
  notes:
    'The file is encrypted if a node of the cluster has a ROCKPOOL_BACKUP_KEY. Only then does it have the keys for pushes.',
  async run(context) {
    const { terminal, options: values, positionals } = context;
    const [name, ...more] = positionals;
    if (values['new-key'] === true) {
      if (name !== undefined) throw new UsageError('--new-key writes no backup: leave out FILE');
      return printNewKey(terminal, values.print === true);
    }
    if (name === undefined || more.length > 0)
      throw new UsageError('give one FILE, the path of the new backup');
    const output = name === '-' ? standardOutput(context) : undefined;
    const data = await startedNodeDirectory(context, values.data, 'ready');
    const path = resolve(name);
    if (output === undefined && (await exists(path))) {
      terminal.error(operatorMessage('CLI_BACKUP_EXISTS', `${path} exists already.`));
      return 1;
    }
    const progress = new BackupProgress(terminal);
    try {
      const { backupKey: publicKey, services } = await statusWithKey(data);
      const onBytes = (written: number) => progress.show('backing up', written);
      const options = { publicKey, onBytes };
      const backup = askBackup(data, publicKey !== undefined);
      const { rows, bytes, ...counts } = await (output
        ? writeBackup(output, backup, options)
        : writeBackupFile(path, backup, options));
      progress.clear();
      const encrypted = publicKey === undefined ? '' : `, encrypted for ${publicKey}`;
      const written = `${rows} rows, ${sizeOf(bytes)}, verified${encrypted}`;
      if (output) terminal.error(`Wrote ${written}: ${contentsText(counts)}.`);
      else terminal.out(`Wrote ${path}: ${written}.`);
      if (services?.some(({ kind }) => kind === 'mailbox')) terminal.error(LACKS_HISTORY);
      return 0;
    } catch (error) {
      progress.clear();
      const isKnown = error instanceof ControlError || error instanceof OperatorFailure;
      terminal.error(isKnown ? error.message : backupFailure(error, path));
      return 1;
    }
  },
});

async function statusWithKey(dataDir: string): Promise<NodeStatus> {
  const silent = (await askPeers(dataDir)).find(({ figures }) => figures === undefined);
  const status = await askStatus(dataDir);
  if (status.backupKey !== undefined || silent === undefined) return status;
  const words = `Node ${silent.name} has not said whether backups are to be encrypted. Try again, or stop that node.`;
  throw new OperatorFailure('CLI_CANNOT_TELL', words);
}

function standardOutput({
  terminal,
  stopped,
}: CommandContext): (bytes: Uint8Array) => Promise<void> {
  if (terminal.interactive || terminal.write === undefined) {
    throw new UsageError(
      'a terminal would damage the backup: lead the output into a file or pipe, and give docker compose exec the option -T',
    );
  }
  // Writing to a closed pipe does not throw. Instead `stopped` resolves a moment later, so each write checks for that.
  const ended = stopped.then(() => true);
  return async (bytes) => {
    await terminal.write?.(bytes);
    if (await Promise.race([ended, setImmediate(false)])) {
      throw new OperatorFailure('CLI_BACKUP_UNWRITABLE', 'The output ended before the backup did.');
    }
  };
}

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
