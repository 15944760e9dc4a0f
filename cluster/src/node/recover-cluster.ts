// Recovery after a majority of a cluster's disks is lost for good: the data of one remaining node becomes a
// new cluster with a new id, so that the former nodes are refused if they return. Entries that a majority
// acknowledged but this node never received are lost. The change is one batch in the store, followed by
// node.json.

import { randomBytes } from 'node:crypto';
import type { KeyValueStore, LastBatch, Operation } from '@rockpool/storage';
import { isVoter } from '../core/configuration.ts';
import type { Configuration } from '../core/entry.ts';
import { toHex } from '../format/bytes.ts';
import { encodeIdentity } from '../format/identity.ts';
import { KEY_KIND, storeKey } from '../format/store-key.ts';
import { CLUSTER_ROW, clusterRowKey } from '../meta/meta-records.ts';
import { MetaState } from '../meta/meta-state.ts';
import { NodeList } from '../meta/node-list.ts';
import { NodeError } from '../node-error.ts';
import { LogStore } from '../store/log-store.ts';
import type { GroupState } from '../store/verify-store.ts';
import {
  finishNodeFile,
  type NodeFile,
  readNextNodeFile,
  readNodeFiles,
  stageNodeFile,
} from './node-files.ts';
import { openOnDisk } from './open-on-disk.ts';
import { knownCommitIndex, type RecoveryOpening, recoveredLog } from './recovered-log.ts';

/** The state of one group on a stopped node. */
export interface GroupFigures {
  readonly group: number;
  /** The newest term that the node knows. */
  readonly term: number;
  /** The log with the higher last term is newer; with equal terms, the longer one. */
  readonly lastTerm: number;
  readonly lastIndex: number;
  /** The node knows that a majority had the entries up to this index. */
  readonly commitIndex: number;
  readonly votes: boolean;
}

export interface NodeFigures {
  readonly dataDir: string;
  readonly clusterId: string;
  readonly name: string;
  /** The cluster version. */
  readonly level: number;
  readonly groups: readonly GroupFigures[];
}

interface OpenedNode {
  readonly file: NodeFile;
  readonly store: LogStore;
  readonly level: number;
  readonly groups: readonly GroupState[];
}

/** Reads and verifies the data of a stopped node, as a start does. Rejects with NodeError. */
export function inspectNode(dataDir: string): Promise<NodeFigures> {
  return withStore(dataDir, async (opened) => figuresOf(dataDir, opened));
}

type ComparedNode = Partial<NodeFigures> & Pick<NodeFigures, 'groups'>;

/** Groups of which `other` has a newer log than `chosen`. */
export function groupsNewerIn(other: ComparedNode, chosen: ComparedNode): readonly number[] {
  const isNewer = (group: GroupFigures) => {
    const own = chosen.groups.find((each) => each.group === group.group);
    if (own === undefined || group.lastTerm !== own.lastTerm) {
      return group.lastTerm > (own?.lastTerm ?? -1);
    }
    return group.lastIndex > own.lastIndex;
  };
  return other.groups.filter(isNewer).map(({ group }) => group);
}

/**
 * Makes the stopped node of a directory the only node of a new cluster. An interrupted run is completed by
 * the next one. Rejects with NodeError, in which case nothing was changed.
 */
export async function recoverCluster(
  dataDir: string,
  opening?: RecoveryOpening,
): Promise<{ readonly clusterId: string }> {
  const clusterId = await withStore(dataDir, async (opened) => {
    const { file, store } = opened;
    // The previous run was interrupted after writing the batch and before renaming node.json.
    if (store.identity.clusterId !== file.clusterId) return store.identity.clusterId;
    // A learner will do: it gets the same log, and the votes of a machine may be spread over its nodes.
    const without = opened.groups.findIndex(({ log }) => {
      const members = newestConfiguration(log);
      return !isVoter(members, file.nodeId) && !members.learners.includes(file.nodeId);
    });
    if (without !== -1)
      throw new NodeError('RECOVER_NO_VOTE', `This node is no member of group ${without}.`);
    const next = toHex(randomBytes(16));
    await stageNodeFile(dataDir, { ...file, clusterId: next });
    store.stage(await recoveredRecords(opened, next, opening), 'urgent');
    await store.settle();
    return next;
  });
  await finishNodeFile(dataDir);
  return { clusterId };
}

async function withStore<T>(dataDir: string, use: (opened: OpenedNode) => Promise<T>): Promise<T> {
  const { file } = await readNodeFiles(dataDir);
  const { database, last } = await openOnDisk({ dataDir });
  try {
    const store = await openStore(database, last);
    await requireSameNode(dataDir, file, store);
    const rows = await store.loadAll(KEY_KIND.clusterRow);
    const { slotTable, clusterVersion } = new MetaState(rows, Number.POSITIVE_INFINITY);
    const groups: GroupState[] = [];
    for (let group = 0; group <= slotTable.shardGroups; group += 1) {
      groups.push(await store.loadGroup(group));
    }
    return await use({ file, store, level: clusterVersion, groups });
  } finally {
    await database.close();
    await last.close();
  }
}

function openStore(database: KeyValueStore, last: LastBatch): Promise<LogStore> {
  return LogStore.open(database, { onPoison: () => {}, last });
}

async function requireSameNode(
  dataDir: string,
  file: NodeFile,
  { identity }: LogStore,
): Promise<void> {
  const isSame = identity.nodeId === file.nodeId && identity.clusterId === file.clusterId;
  if (isSame) return;
  const next = await readNextNodeFile(dataDir);
  const isHalfDone = next?.nodeId === identity.nodeId && next.clusterId === identity.clusterId;
  if (!isHalfDone) throw new NodeError('STORE_FOREIGN', dataDir);
}

function figuresOf(
  dataDir: string,
  { file, store, level: clusterVersion, groups }: OpenedNode,
): NodeFigures {
  const { nodeId, clusterId } = store.identity;
  const figures = groups.map((state, group) => {
    const { hardState, log } = state;
    const last = log.entries.at(-1) ?? log.base;
    return {
      group,
      term: hardState?.term ?? 0,
      lastTerm: last.term,
      lastIndex: last.index,
      commitIndex: knownCommitIndex(state),
      votes: isVoter(newestConfiguration(log), nodeId),
    };
  });
  return { dataDir, clusterId, name: file.name, level: clusterVersion, groups: figures };
}

function newestConfiguration({ base, entries }: GroupState['log']): Configuration {
  const changed = entries.findLast(({ configuration }) => configuration !== undefined);
  return changed?.configuration ?? base.configuration;
}

async function recoveredRecords(
  { store, groups }: OpenedNode,
  clusterId: string,
  opening: RecoveryOpening | undefined,
): Promise<readonly Operation[]> {
  const { identity } = store;
  const self = identity.nodeId;
  const rows = await store.loadAll(KEY_KIND.clusterRow);
  const fullDisks = rows.filter(([key]) => key[0] === CLUSTER_ROW.fullDisk);
  const peers = await store.loadAll(KEY_KIND.peer);
  return [
    { key: storeKey(KEY_KIND.identity), payload: encodeIdentity({ ...identity, clusterId }) },
    ...new NodeList(rows).keepOnly(self),
    // Removed nodes cannot report that their disk has space again.
    ...fullDisks.map(([key]) => ({
      key: clusterRowKey(CLUSTER_ROW.fullDisk, key.subarray(1)),
      payload: null,
    })),
    ...peers.map(([id]) => ({ key: storeKey(KEY_KIND.peer, 0, id), payload: null })),
    ...groups.flatMap((state, group) => recoveredLog(state, { group, self, clusterId, opening })),
  ];
}
