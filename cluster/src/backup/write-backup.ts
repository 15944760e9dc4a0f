// Writes a backup of all groups as they were at one instant (docs/internals/adr/0022). The node records the last entry
// that each group has applied, waits until every group has applied all committed entries, and then takes the snapshots.
// If no group has applied a further entry, the snapshots contain exactly what was committed when the wait began.
//
// Under constant writes that never happens by chance, so the node asks the leaders to delay new commands. The delay
// only helps: whether the snapshots are consistent is decided by the check above alone.

import { createHash } from 'node:crypto';
import type { KeyValue } from '@rockpool/storage';
import type { Clock } from '../driver/clock.ts';
import { DELAY_MS_MAX } from '../format/command-delay.ts';
import { rowKey } from '../format/store-key.ts';
import { type BackupRow, ClusterError, META } from '../ports.ts';
import { chunksOf } from '../store/snapshot-chunks.ts';
import type { SnapshotHead, SnapshotRows } from '../store/snapshot-rows.ts';
import { type BackupHead, encodeChunk, encodeEnd, encodeHead } from './backup-format.ts';
import { type BackupPart, readBackup } from './read-backup.ts';

/** Tries during one delay. */
const TRIES_MAX = 500;
/** A delay is in vain only if disks or the network stall. */
const DELAYS_MAX = 3;
const EMPTY_BYTES = new Uint8Array(0);

export interface BackupPorts {
  readonly groups: readonly number[];
  readonly realm: string;
  readonly clusterId: string;
  readonly clock: Pick<Clock, 'after' | 'monotonicMs'>;
  nowMs(): number;
  appliedIndex(group: number): number;
  /**
   * Resolves once this node has applied everything in the group that was committed before the call. Rejects
   * with ClusterError.
   */
  current(group: number): Promise<void>;
  /** Asks all leaders to delay new commands. Returns what ends that early. */
  delayCommands(forMs: number): () => void;
  /** A consistent snapshot of all groups on the disk. */
  snapshotGroups(groups: readonly number[]): Promise<readonly SnapshotRows[]>;
}

interface GroupSnapshot {
  readonly group: number;
  readonly rows: SnapshotRows;
  readonly head: SnapshotHead;
}

interface GroupRows {
  readonly group: number;
  readonly slots: Uint8Array;
  readonly pages: AsyncIterable<readonly KeyValue[]>;
}

/** Rejects with ClusterError. The returned generator must be read to its end, or closed by return(). */
export async function startBackup(
  ports: BackupPorts,
  metaRow?: BackupRow,
): Promise<AsyncGenerator<Uint8Array>> {
  const { realm, clusterId, nowMs } = ports;
  const snapshots = await consistentSnapshots(ports);
  const groups = snapshots.map(({ group, head: { base } }) => ({ group, base }));
  const bytes = writeBackup({ realm, clusterId, timeMs: nowMs(), groups }, snapshots, metaRow);
  await bytes.next();
  return bytes;
}

async function consistentSnapshots(ports: BackupPorts): Promise<readonly GroupSnapshot[]> {
  const { clock } = ports;
  for (let delays = 0; delays < DELAYS_MAX; delays += 1) {
    // Commands that were delayed in vain get their turn before the next delay.
    if (delays > 0) await new Promise<void>((resolve) => clock.after(DELAY_MS_MAX, resolve));
    // A quiet cluster needs no delay, and nobody should wait while this node catches up.
    const snapshots = await snapshotsIfQuiet(ports);
    if (snapshots !== undefined) return snapshots;
    const endDelay = ports.delayCommands(DELAY_MS_MAX);
    const helped = await snapshotsDuringDelay(ports).finally(endDelay);
    if (helped !== undefined) return helped;
  }
  throw new ClusterError(
    'CLUSTER_BUSY',
    'The cluster was too busy for a consistent backup. Try again later.',
  );
}

/** It takes several tries, because commands that were accepted before the delay are still being committed. */
async function snapshotsDuringDelay(
  ports: BackupPorts,
): Promise<readonly GroupSnapshot[] | undefined> {
  const untilMs = ports.clock.monotonicMs() + DELAY_MS_MAX;
  for (let tries = 0; tries < TRIES_MAX && ports.clock.monotonicMs() < untilMs; tries += 1) {
    const snapshots = await snapshotsIfQuiet(ports);
    if (snapshots !== undefined) return snapshots;
  }
  return undefined;
}

/** undefined if a group has applied an entry meanwhile. */
async function snapshotsIfQuiet(ports: BackupPorts): Promise<readonly GroupSnapshot[] | undefined> {
  const before = ports.groups.map((group) => ports.appliedIndex(group));
  await Promise.all(ports.groups.map((group) => ports.current(group)));
  // This saves the write to the disk that snapshots need.
  if (ports.groups.some((group, at) => ports.appliedIndex(group) !== before[at])) return undefined;
  const snapshots = await snapshotAll(ports);
  if (snapshots.every(({ head }, at) => head.base.index === before[at])) return snapshots;
  await closeAll(snapshots);
  return undefined;
}

async function snapshotAll({
  groups,
  snapshotGroups,
}: BackupPorts): Promise<readonly GroupSnapshot[]> {
  const snapshots = await snapshotGroups(groups);
  try {
    return await Promise.all(
      snapshots.map(async (rows, at) => ({
        group: groups[at] ?? 0,
        rows,
        head: await rows.head(),
      })),
    );
  } catch (error) {
    await Promise.all(snapshots.map((rows) => rows.close()));
    throw error;
  }
}

/** Yields once first: the `finally` block of a generator runs only if the generator has started. */
async function* writeBackup(
  head: BackupHead,
  snapshots: readonly GroupSnapshot[],
  metaRow: BackupRow | undefined,
): AsyncGenerator<Uint8Array> {
  try {
    yield EMPTY_BYTES;
    const groups = snapshots.map(({ group, rows, head: { slots } }) => ({
      group,
      slots,
      pages: rows.pages(),
    }));
    yield* encodeBackup(head, groups, metaRow);
  } finally {
    await closeAll(snapshots);
  }
}

/** The same backup, except for one row. Rejects as readBackup does, before the copy is complete. */
export async function* copyBackup(
  source: AsyncIterable<Uint8Array>,
  metaRow: BackupRow,
): AsyncGenerator<Uint8Array> {
  const parts = readBackup(source);
  const next = async (): Promise<BackupPart | undefined> => (await parts.next()).value;
  async function* pagesFrom(first: readonly KeyValue[]) {
    yield first;
    for (let part = await next(); part?.kind === 'rows'; part = await next()) yield part.rows;
  }
  async function* groups(): AsyncGenerator<GroupRows> {
    for (let part = await next(); part !== undefined; part = await next())
      if (part.kind === 'rows' && part.slots !== undefined)
        yield { group: part.group, slots: part.slots, pages: pagesFrom(part.rows) };
  }
  const first = await next();
  if (first?.kind !== 'head') throw new Error('a backup begins with its head');
  yield* encodeBackup(first.head, groups(), metaRow);
}

async function* encodeBackup(
  head: BackupHead,
  groups: Iterable<GroupRows> | AsyncIterable<GroupRows>,
  metaRow: BackupRow | undefined,
): AsyncGenerator<Uint8Array> {
  const hash = createHash('sha256');
  const hashed = (bytes: Uint8Array) => {
    hash.update(bytes);
    return bytes;
  };
  let chunks = 0;
  yield hashed(encodeHead(head));
  for await (const { group, slots, pages } of groups) {
    const written = group === 0 && metaRow ? withMetaRow(pages, metaRow) : pages;
    for await (const { bytes, isLast } of chunksOf(slots, { pages: () => written })) {
      yield hashed(encodeChunk({ group, isLast, bytes }));
      chunks += 1;
    }
  }
  yield encodeEnd(chunks, hash.digest());
}

/** Keeps the order of keys. The cluster's own rows always follow those of the application. */
async function* withMetaRow(pages: GroupRows['pages'], [name, value]: BackupRow) {
  const key = rowKey(0, META, name);
  let due: KeyValue | undefined = value === null ? undefined : [key, value];
  for await (const page of pages) {
    const others = page.filter(([other]) => Buffer.compare(other, key) !== 0);
    const next = others.findIndex(([other]) => Buffer.compare(other, key) > 0);
    if (due !== undefined && next >= 0) {
      others.splice(next, 0, due);
      due = undefined;
    }
    yield others;
  }
}

async function closeAll(snapshots: readonly GroupSnapshot[]): Promise<void> {
  await Promise.all(snapshots.map(({ rows }) => rows.close()));
}
