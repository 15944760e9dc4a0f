// Everything that a node stores: the Raft state and the state machine rows of every group. Reads see staged
// rows before they are durable, so that a command can be answered as soon as it is applied; a majority has
// its entry by then, and its rows are written with the next batch.

import {
  type After,
  BatchWriter,
  type KeyRange,
  type KeyValue,
  type KeyValueStore,
  type LastBatch,
  type Operation,
  readLastBatch,
  type SyncFigures,
  type Urgency,
} from '@rockpool/storage';
import { encodeSide, type Side } from '../format/group-records.ts';
import { encodeIdentity, type StoreIdentity, type StoreState } from '../format/identity.ts';
import {
  groupOfKey,
  HEAD_BYTES,
  KEY_KIND,
  prefixEnd,
  prefixRange,
  ROW_KINDS,
  rowHeadBytes,
  rowKey,
  slotOfRowKey,
  storeKey,
} from '../format/store-key.ts';
import { type NodeError, storeFailure } from '../node-error.ts';
import type { GroupScanOptions } from '../ports.ts';
import { GroupedReads, type RowSource } from './grouped-reads.ts';
import { KeyIndex } from './key-index.ts';
import { PendingPeerStates, peerOperation } from './pending-peer-states.ts';
import { fromSide, onSide, otherSide, RowSides } from './row-sides.ts';
import { scanSlots } from './scan-slots.ts';
import { SnapshotRows } from './snapshot-rows.ts';
import { firstOf, mergeRows, type NamedRow, StagedRows } from './staged-rows.ts';
import {
  type GroupState,
  kindRange,
  payloadOf,
  readGroup,
  readIdentity,
  readRange,
  readSides,
} from './verify-store.ts';

/** Limit of rows in one scan. */
const SCAN_ROWS_MAX = 10_000;
/**
 * How long rows may wait to be written together with entries. After a crash the commands of that time are
 * applied again.
 */
const DEFAULT_LAZY_MS = 50;
/** Rows read at once to fill the key index; few, because rows may be large. */
const INDEXED_ROWS = 64;
/** Rows deleted in one batch. */
const CLEARED_ROWS = 1_000;

export interface LogStoreOptions {
  readonly onPoison: (error: NodeError) => void;
  readonly lazyMs?: number;
  readonly after?: After;
  /** The file with the number of the newest batch. */
  readonly last?: LastBatch;
  /** Prefixes of row keys that scanGroup looks for often; their keys are kept in memory. */
  readonly indexedPrefixes?: readonly Uint8Array[];
}

interface StoreDeps extends Pick<LogStoreOptions, 'indexedPrefixes'> {
  readonly store: KeyValueStore;
  readonly writer: BatchWriter<NodeError>;
  readonly peerStates: PendingPeerStates;
}

type HeldKind = typeof KEY_KIND.peer | typeof KEY_KIND.clusterRow | typeof KEY_KIND.session;

export class LogStore {
  readonly #store: KeyValueStore;
  readonly #writer: BatchWriter<NodeError>;
  readonly #peerStates: PendingPeerStates;
  readonly #reads: GroupedReads;
  readonly #staged = new StagedRows();
  readonly #index: KeyIndex;
  /** The active side of each group: the one that reads use, and the one that is recorded on the disk. */
  readonly #sides: RowSides;
  readonly #durableSides: RowSides;
  readonly #clearing = new Map<number, Promise<void>>();
  #isClosing = false;
  readonly identity: StoreIdentity;
  /** The batch that recorded this boot. */
  readonly bootBatch: number;

  private constructor(
    { store, writer, peerStates, indexedPrefixes = [] }: StoreDeps,
    identity: StoreIdentity,
    sides: ReadonlyMap<number, Side>,
  ) {
    this.#store = store;
    this.#reads = new GroupedReads(store);
    this.#writer = writer;
    this.#peerStates = peerStates;
    this.#index = new KeyIndex(indexedPrefixes, (group, prefix) => this.#keysOf(group, prefix));
    this.identity = identity;
    this.bootBatch = writer.durableBatch;
    this.#sides = new RowSides(sides);
    this.#durableSides = new RowSides(sides);
  }

  /** Fills an empty store with the first rows, in one batch. */
  static async create(
    store: KeyValueStore,
    identity: StoreIdentity,
    operations: readonly Operation[],
  ): Promise<void> {
    await LogStore.fill(store, identity)(operations);
  }

  /** Fills an empty store batch by batch; the first batch includes the identity. */
  static fill(
    store: KeyValueStore,
    identity: StoreIdentity,
  ): (operations: readonly Operation[]) => Promise<void> {
    const writer = new BatchWriter(store, {
      lastBatch: 0,
      lazyMs: 0,
      failWith: storeFailure,
      onPoison: () => {},
    });
    const key = storeKey(KEY_KIND.identity);
    writer.stage([{ key, payload: encodeIdentity(identity) }], 'lazy');
    return async (operations) => {
      writer.stage(operations, 'urgent');
      await writer.settle();
    };
  }

  /** Verifies the store and durably increases the boot number. Rejects with NodeError. */
  static async open(store: KeyValueStore, options: LogStoreOptions): Promise<LogStore> {
    await store.verify();
    const found = await readIdentity(store);
    const lastBatch = await readLastBatch(store, storeFailure);
    const { last } = options;
    last?.requireNotBehind(lastBatch, storeFailure);
    const peerStates = new PendingPeerStates();
    const sides = await readSides(store);
    const writer = new BatchWriter(store, {
      lazyMs: DEFAULT_LAZY_MS,
      ...options,
      lastBatch,
      failWith: storeFailure,
      track: async (batch) => last?.track(batch),
      company: () => peerStates.take(),
    });
    const identity = { ...found, bootNumber: found.bootNumber + 1 };
    const key = storeKey(KEY_KIND.identity);
    writer.stage([{ key, payload: encodeIdentity(identity) }], 'urgent');
    await writer.settle();
    const { indexedPrefixes } = options;
    const indexed = indexedPrefixes && { indexedPrefixes };
    return new LogStore({ store, writer, peerStates, ...indexed }, identity, sides);
  }

  loadGroup(group: number): Promise<GroupState> {
    return readGroup(this.#store, group);
  }

  /** All records of a kind that is also held in memory, keyed without kind and group. Called at the start. */
  async loadAll(kind: HeldKind, group = 0): Promise<KeyValue[]> {
    const rows: KeyValue[] = [];
    const { from } = kindRange(kind, group);
    const range = prefixRange(this.#sides.toActiveSide(from));
    for await (const [key, payload] of readRange(this.#store, range)) {
      rows.push([key.subarray(HEAD_BYTES), payload]);
    }
    return rows;
  }

  /** Stores the state of a peer: at once if the peer has restarted, otherwise with the next batch. */
  rememberPeer(nodeId: string, state: StoreState, isNewBoot: boolean): void {
    this.#peerStates.track(nodeId, state);
    if (isNewBoot) this.#writer.stage([peerOperation(nodeId, state)], 'urgent');
  }

  /** The number of the newest durable batch. */
  get durableBatch(): number {
    return this.#writer.durableBatch;
  }

  /** How long the disk takes to confirm a batch. */
  get syncs(): SyncFigures {
    return this.#writer.times.figures();
  }

  stage(operations: readonly Operation[], urgency: Urgency, durable?: () => void): void {
    const rows: NamedRow[] = [];
    const placed = operations.map((operation) => {
      if ((operation.key[0] ?? 0) < KEY_KIND.row) return operation;
      const key = this.#sides.toActiveSide(operation.key);
      const row = key === operation.key ? operation : { ...operation, key };
      rows.push(this.#staged.set(row));
      this.#index.track(operation.key, operation.payload !== null);
      return row;
    });
    this.#writer.stage(placed, urgency, () => {
      for (const row of rows) this.#staged.release(row);
      durable?.();
    });
  }

  /** Rows by their store keys, each as of now or a moment later; every checksum is verified. */
  getMany(asked: readonly Uint8Array[]): Promise<(Uint8Array | undefined)[]> {
    return this.#getFrom(this.#reads, asked);
  }

  async #getFrom(
    source: RowSource,
    asked: readonly Uint8Array[],
  ): Promise<(Uint8Array | undefined)[]> {
    const keys = asked.map((key) => this.#sides.toActiveSide(key));
    const found = keys.map((key) => this.#staged.get(key));
    const missing = keys.filter((_, at) => found[at] === undefined);
    const values = missing.length === 0 ? [] : await source.getMany(missing);
    let next = 0;
    return keys.map((key, at) => {
      const staged = found[at];
      if (staged !== undefined) return staged.payload ?? undefined;
      const value = values[next++];
      return value === undefined ? undefined : payloadOf(key, value);
    });
  }

  /** The first rows of a range within one slot, or of rows without a slot, as of now. */
  async scan(range: KeyRange, limit: number): Promise<KeyValue[]> {
    if (limit > SCAN_ROWS_MAX)
      throw new RangeError(`the limit of a scan must be at most ${SCAN_ROWS_MAX} rows`);
    const side = this.#sides.of(groupOfKey(range.from));
    // The staged rows and the cursor's snapshot are taken in the same turn, so they belong to the same state.
    const placed = { from: onSide(range.from, side), to: onSide(range.to, side) };
    const staged = this.#staged.within(placed);
    const cursor = this.#store.cursor(placed);
    try {
      const rows = mergeRows(await firstOf(cursor, limit + staged.size), staged, limit);
      return rows.map(([key, payload]) => [fromSide(key, side), payload]);
    } finally {
      await cursor.close();
    }
  }

  /** Rows of all slots of a group whose own key has the prefix, as of now. */
  async scanSlots(group: number, options: GroupScanOptions): Promise<KeyValue[]> {
    const { prefix, after, limit } = options;
    if (limit > SCAN_ROWS_MAX)
      throw new RangeError(`the limit of a scan must be at most ${SCAN_ROWS_MAX} rows`);
    let list = this.#index.of(group, prefix);
    while (list !== undefined && !list.isFilled) {
      await list.filled;
      list = this.#index.of(group, prefix);
    }
    if (list === undefined) return this.#seekSlots(group, options);
    const keys = list.first(limit, after && rowKey(group, after.slot, after.key));
    // The rows are read at once, so that they belong to the same state as the index.
    const payloads = await this.#getFrom(this.#store, keys);
    return keys.map((key, at) => {
      const payload = payloads[at];
      if (payload === undefined) throw new Error('the key index has a key without a row');
      return [key, payload];
    });
  }

  /** Stores rows of a snapshot on the inactive side; resolves once they are durable. */
  stageReceived(group: number, rows: readonly KeyValue[]): Promise<void> {
    const side = otherSide(this.#sides.of(group));
    const operations = rows.map(([key, payload]) => ({ key: onSide(key, side), payload }));
    return new Promise((resolve) => this.#writer.stage(operations, 'urgent', resolve));
  }

  /** Writes the operations and activates the received side in one batch. */
  stageSideSwitch(group: number, operations: readonly Operation[], durable: () => void): void {
    if (this.#clearing.has(group)) throw new Error('the side to activate is being cleared');
    const side = otherSide(this.#sides.of(group));
    const record = { key: storeKey(KEY_KIND.side, group), payload: encodeSide(side) };
    this.#sides.set(group, side);
    this.#index.forget(group);
    this.#writer.stage([...operations, record], 'urgent', () => {
      this.#durableSides.set(group, side);
      durable();
    });
  }

  /** Deletes the rows on the inactive side. */
  clearInactiveSide(group: number): Promise<void> {
    const running = this.#clearing.get(group) ?? this.#clearInactiveSide(group);
    this.#clearing.set(group, running);
    const forget = () => this.#clearing.delete(group);
    running.then(forget, forget);
    return running;
  }

  /** A consistent snapshot of the group's rows on the disk, including everything staged so far. */
  snapshotRows(group: number): Promise<SnapshotRows> {
    return this.#whileIdle(() => this.#rowsOf(group));
  }

  /** A consistent snapshot of several groups. */
  snapshotGroups(groups: readonly number[]): Promise<readonly SnapshotRows[]> {
    return this.#whileIdle(() => groups.map((group) => this.#rowsOf(group)));
  }

  waitForCapacity(): Promise<void> {
    return this.#writer.space();
  }

  /** Writes everything that is staged. Rejects if a write failed. */
  settle(): Promise<void> {
    return this.#writer.settle();
  }

  /** Finishes the deletions that have begun; their callers are told of failures. */
  async close(): Promise<void> {
    this.#isClosing = true;
    try {
      await this.#writer.settle();
      await Promise.allSettled(this.#clearing.values());
    } finally {
      await this.#store.close();
    }
  }

  /** Runs `take` while nothing is being written, so that all cursors that it opens see the same state. */
  #whileIdle<T>(take: () => T): Promise<T> {
    return new Promise((resolve) => {
      this.#writer.stage([], 'urgent', () => resolve(take()));
    });
  }

  #rowsOf(group: number): SnapshotRows {
    return new SnapshotRows(this.#store, group, this.#durableSides.of(group));
  }

  async #clearInactiveSide(group: number): Promise<void> {
    // Rows staged before the switch are still being written to the side that is now cleared.
    await this.#writeLazily([]);
    const side = otherSide(this.#sides.of(group));
    for (const kind of ROW_KINDS) {
      const cursor = this.#store.cursor(prefixRange(onSide(storeKey(kind, group), side)));
      try {
        for (;;) {
          const page = await cursor.next(CLEARED_ROWS);
          if (page.length === 0) break;
          const deleted = page.map(([key]) => ({ key, payload: null }));
          await this.#writeLazily(deleted);
        }
      } finally {
        await cursor.close();
      }
    }
  }

  /** Resolves when the operations are durable. A store that is closing writes them at once. */
  #writeLazily(operations: readonly Operation[]): Promise<void> {
    const durable = new Promise<void>((resolve) => this.#writer.stage(operations, 'lazy', resolve));
    return this.#isClosing ? this.#writer.settle() : durable;
  }

  #seekSlots(group: number, options: GroupScanOptions): Promise<KeyValue[]> {
    const side = this.#sides.of(group);
    return scanSlots({ store: this.#store, staged: this.#staged, group, side }, options);
  }

  async *#keysOf(group: number, prefix: Uint8Array): AsyncGenerator<readonly Uint8Array[]> {
    let after: GroupScanOptions['after'];
    for (;;) {
      const page = { prefix, limit: INDEXED_ROWS, ...(after && { after }) };
      const keys = (await this.#seekSlots(group, page)).map(([key]) => key);
      yield keys;
      const last = keys.at(-1);
      if (last === undefined || keys.length < INDEXED_ROWS) return;
      after = { slot: slotOfRowKey(last), key: last.subarray(rowHeadBytes(0)) };
    }
  }
}

/** The store keys of one slot's rows with a prefix, after a given key of the application. */
export function rowRange(
  group: number,
  slot: number,
  prefix: Uint8Array,
  after?: Uint8Array,
): KeyRange {
  const from = rowKey(group, slot, prefix);
  const to = prefixEnd(from);
  if (after === undefined) return { from, to };
  const next = new Uint8Array([...rowKey(group, slot, after), 0]);
  return { from: Buffer.compare(next, from) > 0 ? next : from, to };
}
