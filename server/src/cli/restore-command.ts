// `rockpool restore`: creates a new cluster from a backup, in empty directories, and brings back the backups of pools.

import { dirname, join, resolve } from 'node:path';
import { command, type Environment, UsageError } from '@rockpool/cli';
import { restoreCluster } from '@rockpool/cluster';
import { CLUSTER_VERSION } from '@rockpool/protocol';
import { storeBackupKey } from '../backup/cluster-backup-key.ts';
import { graceOpening } from '../backup/grace-opening.ts';
import { openBackup } from '../backup/open-backup.ts';
import { nodeDirectory, SINGLE_NODE } from '../node-directory.ts';
import { BackupProgress } from './backup-progress.ts';
import { dataDirectory } from './data-directory.ts';
import { GRACE_OPTION, graceMessage, readGrace } from './grace-period.ts';
import { countOf, readNodes } from './init-command.ts';
import { KEY_OPTION, readFailure } from './verify-command.ts';

export const restoreCommand = command({
  name: 'restore',
  summary: 'makes a cluster of one or three nodes from a backup, in empty data directories',
  forms: ['FILE [--data] [--nodes] [--grace] [--key]'],
  options: {
    data: { value: 'DIR', help: 'directory for the data (else ROCKPOOL_DATA)' },
    nodes: {
      value: 'LIST',
      help: 'where the nodes reach each other, as NAME=HOST:PORT,NAME=HOST:PORT,NAME=HOST:PORT; their directories are DIR/node-NAME. Without this option, one node in DIR itself.',
    },
    grace: GRACE_OPTION,
    key: KEY_OPTION,
  },
  notes: [
    'Stop every node of the former cluster first, and never start one again.',
    'The single container also restores the folder pool-backups beside FILE. With that folder as FILE, only the backups of pools are restored, into the stopped mailbox in --data.',
  ].join('\n'),
  async run({ env, terminal, options: values, positionals }) {
    const graceMs = readGrace(values.grace);
    const [name, ...more] = positionals;
    if (name === undefined || more.length > 0)
      throw new UsageError('give one FILE, the backup to restore');
    const data = dataDirectory(env, values.data);
    const single = values.nodes === undefined;
    const nodes = values.nodes === undefined ? [SINGLE_NODE] : readNodes(values.nodes);
    const dataDirs = nodes.map((node) => (single ? data : nodeDirectory(data, node.name)));
    const progress = new BackupProgress(terminal);
    const file = resolve(name);
    // The code that restores pool backups is imported on demand, because the other commands do not need it.
    const { isMirror, mirrorIn, restoreLine, restoreMirror } = await import(
      './mirrored-backups.ts'
    );
    const mailbox = mailboxDataDir(env, data);
    if (isMirror(file)) {
      if (mailbox === undefined && values.data === undefined)
        throw new UsageError('--data must name the directory of the mailbox');
      return restoreMirror({ env, terminal }, file, mailbox ?? data);
    }
    try {
      const { read, publicKey } = await openBackup(file, {
        file: values.key,
        input: terminal.input,
      });
      const { clusterId } = await restoreCluster({
        file: read,
        dataDirs,
        nodes,
        ruleVersion: CLUSTER_VERSION,
        ...graceOpening(graceMs),
        onProgress: (what, bytes) => progress.show(what, bytes),
      });
      if (publicKey !== undefined) for (const each of dataDirs) storeBackupKey(each, publicKey);
      progress.clear();
      terminal.out(`Made cluster ${clusterId} of ${countOf(nodes)} in ${data} from ${file}.`);
      if (graceMs > 0) terminal.error(graceMessage(graceMs));
    } catch (error) {
      progress.clear();
      terminal.error(readFailure(error, file));
      return 1;
    }
    const mirror = mirrorIn(dirname(file), env['ROCKPOOL_BACKUP_DIR']);
    if (mirror && mailbox) return restoreMirror({ env, terminal }, mirror, mailbox);
    terminal.error(
      mirror === undefined
        ? 'No backups of pools lie beside the file, so no messages or files were restored. Those that the mailbox or a device has kept stay.'
        : `If the mailbox has lost its data too, stop it and run:\n  ${restoreLine(mirror, 'MAILBOX_DIR')}`,
    );
    return 0;
  },
});

/** Returns the mailbox's data directory on an all-in-one machine. In other deployments that directory is not known. */
function mailboxDataDir(env: Environment, data: string): string | undefined {
  const isOwn = env['STARTED_BY'] === 'rockpool-up' && env['ROCKPOOL_DATA'] === data;
  return isOwn ? join(dirname(data), 'mailbox') : undefined;
}
