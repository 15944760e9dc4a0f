// Creates a cluster from a backup. Realm and rows come from the backup; cluster id, nodes, keys and
// incarnations are new, so that nodes of the former cluster are refused.

import { createReadStream } from 'node:fs';
import { mkdir, readdir } from 'node:fs/promises';
import type { KeyValue, KeyValueStore, Operation } from '@rockpool/storage';
import { keepOthersOut } from '@rockpool/system/directories';
import type { BackupHead } from '../backup/backup-format.ts';
import { type BackupPart, readBackup } from '../backup/read-backup.ts';
import type { Configuration } from '../core/entry.ts';
import { ByteReader, fromHex } from '../format/bytes.ts';
import { decodeGroupSlots, encodeHardState, encodeLogBase } from '../format/group-records.ts';
import { chained, encodeLogEntries } from '../format/log-entry.ts';
import { entryKey, HEAD_BYTES, KEY_KIND, storeKey } from '../format/store-key.ts';
import {
  CLUSTER_ROW,
  encodeNode,
  FIRST_CLUSTER_VERSION,
  nodeRowKey,
} from '../meta/meta-records.ts';
import { NodeError } from '../node-error.ts';
import type { InitNode, InitResult } from '../options.ts';
import { LogStore } from '../store/log-store.ts';
import { openNodeStore } from '../store/node-store.ts';
import {
  checkOptions,
  finishNodes,
  type GeneratedNode,
  generateNodes,
  identityOf,
} from './init-cluster.ts';
import { storeLocation } from './node-files.ts';
import { type OpeningCommand, openingEntries } from './opening-command.ts';

/** The cluster's own rows that are kept; the list of nodes is new. */
const KEPT_ROWS: ReadonlySet<number> = new Set([CLUSTER_ROW.slotTable, CLUSTER_ROW.level]);

export interface RestoreOptions {
  /** The path of the backup, or a function that reads it from its beginning. */
  readonly file: string | (() => AsyncIterable<Uint8Array>);
  /** One directory for each node, in the order of `nodes`; each must be empty or missing. */
  readonly dataDirs: readonly string[];
  /** One node or three. */
  readonly nodes: readonly InitNode[];
  /** Reports the bytes read so far; the file is read twice. */
  readonly onProgress?: (phase: 'verifying' | 'restoring', bytes: number) => void;
  readonly opening?: OpeningCommand;
  /**
   * The newest rule version that the state machine knows; by default 1. The backup of a cluster with a higher cluster
   * version is refused.
   */
  readonly ruleVersion?: number;
}

export interface VerifiedBackup {
  readonly head: BackupHead;
  readonly rows: number;
  readonly bytes: number;
}

/**
 * Reads and checks the whole backup. Rejects with BACKUP_DAMAGED, which names the position, or
 * BACKUP_VERSION.
 */
export async function verifyBackup(
  source: AsyncIterable<Uint8Array>,
  onPart: (part: BackupPart) => void = () => {},
): Promise<VerifiedBackup> {
  let [rows, bytes] = [0, 0];
  let head: BackupHead | undefined;
  for await (const part of readBackup(source)) {
    if (part.kind === 'head') head = part.head;
    if (part.kind === 'rows') rows += part.rows.length;
    bytes = part.bytes;
    onPart(part);
  }
  if (head === undefined) throw new NodeError('BACKUP_DAMAGED', 'The header is missing.');
  return { head, rows, bytes };
}

/** Rejects with NodeError if the backup is damaged or a directory is not empty; nothing was written then. */
export async function restoreCluster(options: RestoreOptions): Promise<InitResult> {
  const {
    file,
    dataDirs,
    nodes,
    onProgress,
    opening,
    ruleVersion = FIRST_CLUSTER_VERSION,
  } = options;
  const read = typeof file === 'string' ? () => createReadStream(file) : file;
  checkOptions({ dataDirs, nodes });
  for (const dataDir of dataDirs) await requireEmpty(dataDir);
  const { head } = await verifyBackup(read(), (part) => {
    onProgress?.('verifying', part.bytes);
    const clusterVersion = part.kind === 'rows' ? clusterVersionIn(part.rows) : undefined;
    if (clusterVersion !== undefined && clusterVersion > ruleVersion) {
      throw new NodeError('BACKUP_VERSION', `It is of a cluster of level ${clusterVersion}.`);
    }
  });
  const made = await generateNodes({ dataDirs, nodes, realm: fromHex(head.realm) });
  const stores: KeyValueStore[] = [];
  try {
    for (const { dataDir } of made.nodes) stores.push(await openNodeStore(storeLocation(dataDir)));
    const filling = stores.map((store, at) => LogStore.fill(store, identityOf(made, at)));
    const write = async (operations: readonly Operation[]) => {
      await Promise.all(filling.map((fill) => fill(operations)));
    };
    await write(made.nodes.map(nodeRow));
    const voters = made.nodes.map(({ node }) => node.id);
    const configuration = { voters, outgoing: [], learners: [] };
    const { clusterId } = made;
    for await (const part of readBackup(read())) {
      if (part.kind === 'rows') await write(keptRows(part.rows));
      if (part.kind === 'groupEnd') {
        await write(groupRecords(part, configuration, { clusterId, opening }));
      }
      onProgress?.('restoring', part.bytes);
    }
  } finally {
    for (const store of stores) await store.close();
  }
  return await finishNodes(made);
}

/** The cluster version, if its row is among these. */
function clusterVersionIn(rows: readonly KeyValue[]): number | undefined {
  const isClusterVersion = (key: Uint8Array) => {
    return key[0] === KEY_KIND.clusterRow && key[HEAD_BYTES] === CLUSTER_ROW.level;
  };
  const row = rows.find(([key]) => isClusterVersion(key));
  return row && new ByteReader(row[1]).u16();
}

async function requireEmpty(dataDir: string): Promise<void> {
  await mkdir(dataDir, { recursive: true, mode: 0o700 });
  if ((await readdir(dataDir)).length > 0) throw new NodeError('BACKUP_TARGET_NOT_EMPTY', dataDir);
  await keepOthersOut(dataDir);
}

function nodeRow({ node }: GeneratedNode): Operation {
  return { key: nodeRowKey(node.id), payload: encodeNode(node) };
}

function keptRows(rows: Extract<BackupPart, { kind: 'rows' }>['rows']): readonly Operation[] {
  const kept = rows.filter(([key]) => {
    return key[0] !== KEY_KIND.clusterRow || KEPT_ROWS.has(key[HEAD_BYTES] ?? 0);
  });
  return kept.map(([key, payload]) => ({ key, payload }));
}

interface NewLog {
  readonly clusterId: string;
  readonly opening: OpeningCommand | undefined;
}

/** Starts an empty log after the snapshot, with the new members. */
function groupRecords(
  { group: { group, base: former }, slots: record }: Extract<BackupPart, { kind: 'groupEnd' }>,
  configuration: Configuration,
  { clusterId, opening }: NewLog,
): readonly Operation[] {
  const slots = decodeGroupSlots(record);
  if (slots === undefined) throw new Error('a verified backup has invalid slots');
  const base = { ...former, configuration };
  const entries = chained(base, openingEntries(opening, { group, slots, clusterId }, base));
  const commit = base.index + entries.length;
  const hardState = { term: base.term, vote: undefined, commit };
  return [
    { key: storeKey(KEY_KIND.slots, group), payload: record },
    { key: storeKey(KEY_KIND.logBase, group), payload: encodeLogBase(base) },
    { key: storeKey(KEY_KIND.applied, group), payload: encodeLogBase(base) },
    ...entries.map((entry) => ({
      key: entryKey(group, entry.index),
      payload: encodeLogEntries([entry]),
    })),
    { key: storeKey(KEY_KIND.hardState, group), payload: encodeHardState(hardState) },
  ];
}
