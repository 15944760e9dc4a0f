// `rockpool form` sends one node an instruction (the order) to bootstrap a cluster, either empty or from a backup. This
// module encodes the instruction, and carries it out on that node.

import { Readable } from 'node:stream';
import { type InitNode, initCluster, NodeError, restoreCluster } from '@rockpool/cluster';
import { CLUSTER_VERSION, GRACE_MAX_MS } from '@rockpool/protocol';
import { storeBackupKey } from '../backup/cluster-backup-key.ts';
import { graceOpening } from '../backup/grace-opening.ts';
import { openBackup } from '../backup/open-backup.ts';

export interface Restoring {
  /** The backup's path on the machine of the founding node. */
  readonly file: string;
  /** The secret keys for an encrypted backup; empty if none was given. */
  readonly keys: string;
  readonly graceMs: number;
}

/** Encodes how to bootstrap the cluster: as JSON for a restore, or as the empty string for an empty cluster. */
export function encodeOrder(restoring: Restoring | undefined): string {
  return restoring === undefined ? '' : JSON.stringify(restoring);
}

export async function foundCluster(dataDir: string, node: InitNode, order: string): Promise<void> {
  const one = { dataDirs: [dataDir], nodes: [node] };
  if (order === '') return void (await initCluster({ ...one, level: CLUSTER_VERSION }));
  const { file, keys, graceMs } = decodeOrder(order);
  const key = { file: keys === '' ? undefined : '-', input: Readable.from([Buffer.from(keys)]) };
  const { read, publicKey } = await openBackup(file, key);
  await restoreCluster({
    ...one,
    file: read,
    ruleVersion: CLUSTER_VERSION,
    ...graceOpening(graceMs),
  });
  if (publicKey !== undefined) storeBackupKey(dataDir, publicKey);
}

function decodeOrder(order: string): Restoring {
  const { file, keys, graceMs, ...unknown } = JSON.parse(order);
  const isKnown =
    typeof file === 'string' &&
    typeof keys === 'string' &&
    Number.isInteger(graceMs) &&
    graceMs >= 0 &&
    graceMs <= GRACE_MAX_MS &&
    Object.keys(unknown).length === 0;
  if (!isKnown) throw new NodeError('FORM_UNREADABLE', '');
  return { file, keys, graceMs };
}
