// The store is the open data directory of a mailbox. A change enters the catalog at once and reaches the disk with the
// next batch, and no answer reflects a change before it is durable. After a failed write the catalog is ahead of the
// disk, so the store must be reopened.

import { randomBytes } from 'node:crypto';
import { SerialQueue } from '@rockpool/async/serial-queue';
import { MAILBOX_STREAMS_MAX } from '@rockpool/protocol/limits';
import type {
  MailboxAnswer,
  MailboxItem,
  MailboxRequest,
  MailboxSlice,
} from '@rockpool/protocol/mailbox';
import type { KeyRange, Operation } from '@rockpool/storage';
import type { BlockFiles } from './block-files.ts';
import { Catalog, type PutPlan } from './catalog/catalog.ts';
import type { Item, ItemRow, Switch } from './catalog/entries.ts';
import type { Quotas } from './catalog/make-space.ts';
import type { Database } from './database.ts';
import { Drops } from './drops.ts';
import { loadCatalog } from './load-catalog.ts';
import { Refusal } from './refusal.ts';
import {
  type Asker,
  answerOf,
  chooseToRead,
  decodeCursor,
  encodeCursor,
  hex,
  type NewRow,
  rowOf,
  sliceOf,
} from './requests.ts';
import {
  asBuffer,
  dataKey,
  dataKeyIn,
  decodeDrop,
  decodeItem,
  decodeSwitch,
  encodeItem,
  encodeSwitch,
  idIn,
  itemKey,
  poolIn,
  rowRange,
  switchKey,
  tableOf,
} from './rows.ts';
import type { OfferAnswer, StoredRow } from './standby/changes.ts';
import { type Block, Replica } from './standby/replica.ts';

/** Namespaces need a limit of their own, because one that only holds a pool's on/off switch never expires. */
const NAMESPACES_MAX = 100_000;
/** A `read` is tried at most this many times if the items that it has chosen are replaced or turn out damaged. */
const READ_TRIES_MAX = 8;
/**
 * LevelDB frees the space of deleted rows only in a compaction. A compaction is requested when the deleted rows reach
 * this size and a quarter of the tables.
 */
const GARBAGE_BYTES_MIN = 64_000_000;
/**
 * Deleted items are erased from LevelDB's files this often. A large database gets a longer interval, so that erasing
 * takes a twentieth of the time.
 */
export const ERASE_EVERY_MS = 60_000;
const ERASE_PAUSE_FACTOR = 20;
const EXPIRE_DROPS_EVERY_MS = 3600_000;
/** An item's row and its deletion take about this many bytes. */
const ROW_BYTES = 300;
/** [STBY-9] Each term (period of one active mailbox) has its own range of this many `order` values. */
const ORDERS_PER_TERM = 2 ** 36;
const MS_PER_ORDER = 100;

export type RemovalReason = 'replaced' | 'evicted' | 'dropped' | 'expired' | 'lost';

export interface StoreOptions {
  readonly quotas: Quotas;
  readonly log: Record<'info' | 'warn', (details: object, message: string) => void>;
  nowMs(): number;
  /** Is called when a change to a pool's namespace has become durable. `pool` is the pool id in hex. */
  changed(pool: string): void;
  ended(why: RemovalReason, items: number): void;
  /** Is called when damaged rows have been deleted locally. Standbys do not apply such deletions. */
  discarded(keys: readonly Buffer[]): void;
}

export interface StoreDisk {
  readonly rows: Pick<Database, keyof Database>;
  readonly blocks: Pick<BlockFiles, keyof BlockFiles>;
}

export class Store {
  catalog: Catalog;
  readonly replica: Replica;
  hasFailed = false;
  /**
   * Is true for a standby's store, which changes only through `replica` and has no catalog. The store must be reopened
   * before it can serve.
   */
  isCopy = false;
  readonly #options: StoreOptions;
  readonly #database: StoreDisk['rows'];
  readonly #blocks: StoreDisk['blocks'];
  /** Rows from standbys are stored one request at a time, because two standbys may send the same item at once. */
  readonly #standbyUploads = new SerialQueue();
  #drops = new Drops();
  /** Maps a pool id to the pool's newest write, until that write is durable. */
  readonly #writes = new Map<string, Promise<void>>();
  #lastOrder = 0;
  #garbageBytes = 0;
  /**
   * Deleted items in this key range may still be in LevelDB's files. At start-up the range covers all items, because
   * nothing records what the previous run left unerased.
   */
  #unerased: KeyRange | undefined = rowRange('d');
  #eraseAtMs: number;
  #expireDropsAtMs = 0;

  private constructor(options: StoreOptions, { rows, blocks }: StoreDisk, replica: Replica) {
    this.#options = options;
    this.#database = rows;
    this.#eraseAtMs = options.nowMs() + ERASE_EVERY_MS;
    this.#blocks = blocks;
    this.replica = replica;
    this.catalog = new Catalog(options.quotas, newId);
  }

  /** In the result, `lost` has the keys of the rows that could not be loaded. */
  static async load(options: StoreOptions, disk: StoreDisk) {
    const deleted = (key: Buffer) => {
      store.#garbageBytes += ROW_BYTES;
      store.#eraseLater(rowRange('d', poolIn(key)));
    };
    const replica = await Replica.open({ ...disk, deleted, discard: (key) => store.#discard(key) });
    const store: Store = new Store(options, disk, replica);
    const { catalog } = store;
    const { lastOrder, lost, orphans } = await loadCatalog(
      catalog,
      store.#drops,
      disk.rows,
      disk.blocks,
    );
    store.#lastOrder = lastOrder;
    options.ended('lost', lost.length);
    options.log.info({ ...catalog.all.total, lost: lost.length, orphans }, 'the items are loaded');
    return { store, lost };
  }

  becomeCopy(): void {
    this.isCopy = true;
    this.catalog = new Catalog(this.#options.quotas, newId);
    this.#drops = new Drops();
  }

  async list(asker: Asker, cursor?: Uint8Array): Promise<MailboxAnswer<'look'>> {
    const pool = this.#expireAndGetPool(asker);
    const answer = answerOf(this.catalog.list(pool, hex(asker.user), decodeCursor(cursor)));
    await this.#writes.get(pool);
    return answer;
  }

  hasChanged(asker: Asker, cursor?: Uint8Array): boolean {
    const pool = this.#expireAndGetPool(asker);
    if (cursor === undefined) return this.catalog.namespaces.has(pool);
    return !encodeCursor(this.catalog.cursor(pool)).equals(cursor);
  }

  /** Calls `reserve` with the size of the answer before reading any item. `reserve` may throw. */
  async read(
    asker: Asker,
    parts: readonly MailboxSlice[],
    reserve: (bytes: number) => void = () => {},
  ): Promise<MailboxAnswer<'read'>> {
    for (let tries = 1; ; tries += 1) {
      const pool = this.#expireAndGetPool(asker);
      const { chosen, bytes, more } = chooseToRead(parts, MAILBOX_STREAMS_MAX, (part) =>
        this.catalog.find(pool, hex(asker.user), sliceOf(part)),
      );
      reserve(bytes);
      await this.#writes.get(pool);
      const data = await this.#dataOf(chosen.map(([, item]) => item));
      const items = chosen.flatMap(([place, item]) => {
        const found = data.get(item);
        return found === undefined ? [] : [[place, item.from, item.to, found] as const];
      });
      if (items.length === chosen.length) return { v: 1, items, more };
      // One damaged table fails the read of all items, so each item is read on its own before it is discarded.
      for (const [item, found] of data)
        if (!found && this.catalog.has(item)) await this.replica.read(itemKey(pool, item));
      if (tries === READ_TRIES_MAX) return { v: 1, items, more: 1 };
    }
  }

  async put(asker: Asker, items: readonly MailboxItem[]): Promise<void> {
    const rows = items.map((item) => rowOf(asker, item, newId(), this.#options.nowMs()));
    const plan = () => {
      const planned = this.catalog.planPut(this.#expireAndGetPool(asker), hex(asker.user), rows);
      if (typeof planned === 'string') throw new Refusal(planned);
      return planned;
    };
    let planned = plan();
    const files = planned.rows.filter(({ kind }) => kind === 'file');
    if (files.length > 0) {
      try {
        await this.#blocks.write(files);
        // Other requests may have changed the namespace meanwhile.
        planned = plan();
      } catch (error) {
        await this.#blocks.remove(files.map(({ id }) => id));
        throw error;
      }
    }
    const ordered = planned.rows.map((row) => ({ ...row, order: this.#nextOrder() }));
    await this.#apply(hex(asker.pool), { ...planned, rows: ordered });
  }

  async drop(asker: Asker, parts: readonly MailboxSlice[]): Promise<void> {
    const [pool, user, named] = [
      this.#expireAndGetPool(asker),
      hex(asker.user),
      parts.map(sliceOf),
    ];
    if (!asker.owner && named.some(({ account }) => account !== user))
      throw new Refusal('forbidden');
    const [order, nowMs] = [this.#nextOrder(), this.#options.nowMs()];
    const records = named
      .filter((slice) => this.catalog.isOpenTo(pool, user, slice))
      .flatMap((slice) => this.#drops.record(pool, slice, order, nowMs));
    await this.#drop(pool, [...this.catalog.findAll(pool, user, named)], records);
  }

  async switch(asker: Asker, { on, setting }: MailboxRequest<'switch'>): Promise<void> {
    const pool = this.#expireAndGetPool(asker);
    const { namespaces } = this.catalog;
    if (!asker.owner) throw new Refusal('forbidden');
    if (!namespaces.has(pool) && namespaces.size >= NAMESPACES_MAX) throw new Refusal('full');
    await this.#switch(pool, { on, setting: new Uint8Array(setting) });
  }

  /** [STBY-9] Accepts the rows that only a standby has. `wasLost` tells whether this mailbox has discarded a row as damaged. */
  adopt(rows: readonly StoredRow[], wasLost: (key: Buffer) => boolean): Promise<OfferAnswer> {
    return this.#standbyUploads.run(() => this.#adopt(rows, wasLost));
  }

  async #adopt(rows: readonly StoredRow[], wasLost: (key: Buffer) => boolean) {
    const answer = { wanted: [] as Uint8Array[], unwanted: [] as Uint8Array[] };
    for (const row of rows) {
      if (this.isCopy) throw new Refusal('noActive');
      const [key, payload] = [asBuffer(row.key), asBuffer(row.payload)];
      if (tableOf(key) === 'g') await this.#adoptDrop(key);
      else if (tableOf(key) === 's') {
        const [pool, theirs] = decodeSwitch(key, payload);
        await this.#switch(pool, this.catalog.namespaces.get(pool)?.switch ?? theirs);
      } else {
        const item = tableOf(key) === 'i' ? decodeItem(key, payload) : undefined;
        const verdict = item ? await this.#adoptItem(item, row.data, wasLost(key)) : 'unwanted';
        if (verdict !== 'known') answer[verdict].push(key);
      }
    }
    return answer;
  }

  /** Deletes expired items in namespaces that get no requests, and frees the space of deleted rows. */
  async sweep(): Promise<void> {
    for (const pool of [...this.catalog.namespaces.keys()]) this.#expire(pool);
    if (this.#options.nowMs() >= this.#expireDropsAtMs) {
      this.#expireDropsAtMs = this.#options.nowMs() + EXPIRE_DROPS_EVERY_MS;
      const ended = this.#drops.expire(this.#options.nowMs());
      if (ended.length > 0) await this.#commit([], ended);
    }
    // A standby's writes bypass this class, so their failures are picked up from the database.
    this.hasFailed ||= this.#database.hasFailed;
    await this.#eraseIfDue();
    if (this.#garbageBytes < GARBAGE_BYTES_MIN) return;
    if (this.#garbageBytes < (await this.#database.tableBytes(rowRange('d'))) / 4) return;
    this.#garbageBytes = 0;
    for (const table of ['d', 'i'] as const) await this.#erase(rowRange(table));
  }

  /**
   * [BOX-3] Compacts LevelDB so that deleted items leave its files. Devices keep the encryption keys for weeks, so
   * whoever got hold of this disk and of a device could otherwise read those items.
   */
  async #eraseIfDue(): Promise<void> {
    const { nowMs } = this.#options;
    const [range, startMs] = [this.#unerased, nowMs()];
    if (range === undefined || startMs < this.#eraseAtMs) return;
    this.#unerased = undefined;
    await this.#erase(range);
    const pauseMs = Math.max(ERASE_EVERY_MS, ERASE_PAUSE_FACTOR * (nowMs() - startMs));
    this.#eraseAtMs = nowMs() + pauseMs;
  }

  #eraseLater(range: KeyRange): void {
    const { from, to } = this.#unerased ?? range;
    this.#unerased = {
      from: Buffer.compare(range.from, from) < 0 ? range.from : from,
      to: Buffer.compare(range.to, to) > 0 ? range.to : to,
    };
  }

  /** Erasing writes to the database, and a failed write makes this store unusable. */
  #erase(range: KeyRange): Promise<void> {
    return this.#database.erase(range).catch((error: unknown) => {
      this.hasFailed = true;
      throw error;
    });
  }

  isGone(): Promise<boolean> {
    return this.#database.isGone();
  }

  /** Rejects if a table of the database is damaged. */
  verify(): Promise<void> {
    return this.#database.verify();
  }

  /** Rejects unless block files can be written. */
  probe(): Promise<void> {
    return this.#blocks.probe();
  }

  close(): Promise<void> {
    return this.#database.close();
  }

  /** Removes the expired items from the namespace of the asker's pool, and returns the pool id in hex. */
  #expireAndGetPool(asker: Asker): string {
    if (this.isCopy) throw new Refusal('noActive');
    const pool = hex(asker.pool);
    this.#expire(pool);
    return pool;
  }

  #expire(pool: string): void {
    const ended = this.catalog.expire(pool, this.#options.nowMs());
    if (ended.length === 0) return;
    this.#options.ended('expired', ended.length);
    this.#inBackground(this.#commit(ended));
  }

  async #dataOf(items: readonly Item[]): Promise<Map<Item, Uint8Array | undefined>> {
    const inRows = items.filter(({ stream }) => stream.kind !== 'file');
    const inFiles = new Set(items.filter(({ stream }) => stream.kind === 'file'));
    const keys = inRows.map(({ stream, id }) => dataKey(stream.namespace.pool, id));
    const [rows, files] = await Promise.all([
      this.#database.get(keys),
      Promise.all([...inFiles].map(({ id, bytes }) => this.#blocks.read(id, bytes))),
    ]);
    const found = [...rows, ...files];
    return new Map([...inRows, ...inFiles].map((item, place) => [item, found[place]]));
  }

  #apply(pool: string, plan: PutPlan<NewRow>): Promise<void> {
    const operations: Operation[] = [];
    for (const row of plan.rows) {
      this.catalog.add(row);
      operations.push({ key: itemKey(pool, row), payload: encodeItem(row) });
      if (row.kind !== 'file') operations.push({ key: dataKey(pool, row.id), payload: row.data });
    }
    // The new items were added first, so that a stream whose only item is replaced does not count as removed.
    const gone = [...plan.replaced, ...plan.evicted];
    this.catalog.remove(gone);
    this.#options.ended('replaced', plan.replaced.size);
    this.#options.ended('evicted', plan.evicted.length);
    const blocks = plan.rows.filter(({ kind }) => kind === 'file');
    return this.#commit(gone, operations, pool, blocks);
  }

  async #drop(pool: string, items: readonly Item[], operations: Operation[]): Promise<void> {
    this.catalog.remove(items);
    this.#options.ended('dropped', items.length);
    await this.#commit(items, operations, pool);
  }

  async #switch(pool: string, value: Switch): Promise<void> {
    this.catalog.setSwitch(pool, value);
    const row = { key: switchKey(pool), payload: encodeSwitch(value) };
    if (value.on) return this.#commit([], [row], pool);
    const gone = this.catalog.itemsOf(pool);
    const records = this.#drops.record(pool, undefined, this.#nextOrder(), this.#options.nowMs());
    await this.#drop(pool, gone, [row, ...records]);
    if (gone.length > 0) this.#inBackground(this.#erase(rowRange('d', pool)));
  }

  #adoptDrop(key: Buffer): Promise<void> {
    const drop = decodeDrop(key);
    const { pool } = drop;
    const records = this.#drops.add(drop);
    this.#lastOrder = Math.max(this.#lastOrder, drop.order);
    const gone = this.catalog
      .itemsOf(pool)
      .filter(
        (item) => item.order <= drop.order && this.#drops.ends({ ...item.stream, ...item, pool }),
      );
    return this.#drop(pool, gone, records);
  }

  async #adoptItem(item: ItemRow, data: Uint8Array | undefined, wasLost: boolean) {
    const isOver = () =>
      // An outdated `status` item would take back a device's delivery receipts.
      item.kind === 'status' ||
      item.expiryMs <= this.#options.nowMs() ||
      (wasLost ? this.#drops.ends(item) : this.#drops.mayEnd(item));
    const plan = () => {
      const planned = this.catalog.planAdoption(item);
      return planned !== 'known' && (this.isCopy || isOver()) ? 'unwanted' : planned;
    };
    let replaced = plan();
    if (typeof replaced === 'string') return replaced;
    if (data === undefined) return 'wanted';
    if (item.kind === 'file') {
      await this.#blocks.remove([item.id]);
      await this.#blocks.write([{ id: item.id, data }]);
      // Devices may have changed the namespace meanwhile.
      replaced = plan();
      if (this.isCopy) throw new Refusal('noActive');
      if (replaced === 'unwanted') await this.#blocks.remove([item.id]);
      if (typeof replaced === 'string') return replaced;
    }
    this.#lastOrder = Math.max(this.#lastOrder, item.order);
    await this.#apply(item.pool, { rows: [{ ...item, data }], replaced, evicted: [] });
    return 'known';
  }

  async #discard(key: Buffer): Promise<void> {
    const pool = tableOf(key) === 'i' ? poolIn(dataKeyIn(key)) : undefined;
    const items = pool ? this.catalog.itemsOf(pool).filter(({ id }) => id === idIn(key)) : [];
    this.catalog.remove(items);
    this.#options.ended('lost', 1);
    await this.replica.prune([key]);
    // If no item matches, the key itself is damaged. The catalog then has an item that the disk lacks, so the store
    // must be reopened.
    this.hasFailed ||= pool !== undefined && items.length === 0 && !this.isCopy;
    this.#options.discarded([key]);
  }

  /** Mixing in the clock keeps `order` rising even if the newest rows were lost here while a standby still has them. */
  #nextOrder(): number {
    const ofClock = Math.floor(this.#options.nowMs() / MS_PER_ORDER);
    const first = this.replica.position.term * ORDERS_PER_TERM + ofClock;
    this.#lastOrder = Math.max(this.#lastOrder + 1, first);
    return this.#lastOrder;
  }

  /**
   * Writes a change that the catalog has just applied. `gone` are the removed items. `operations` and `blocks` belong
   * to the namespace of `pool`.
   */
  async #commit(
    gone: readonly Item[],
    operations: Operation[] = [],
    pool?: string,
    blocks: readonly Block[] = [],
  ): Promise<void> {
    const pools = new Set(pool === undefined ? [] : [pool]);
    const files: number[] = [];
    const withContent = new Set<string>();
    for (const item of gone) {
      const { stream, id, bytes } = item;
      const { kind, namespace } = stream;
      pools.add(namespace.pool);
      operations.push({ key: itemKey(namespace.pool, item), payload: null });
      if (kind === 'file') files.push(id);
      else operations.push({ key: dataKey(namespace.pool, id), payload: null });
      // A deleted `status` item needs no erasing: every sync run replaces one, and it contains nothing that a person
      // wrote.
      if (kind === 'records' || kind === 'key') withContent.add(namespace.pool);
      this.#garbageBytes += ROW_BYTES + (kind === 'file' ? 0 : bytes);
    }
    const written = this.replica.commit(operations, blocks, files);
    for (const changed of withContent) this.#eraseLater(rowRange('d', changed));
    for (const changed of pools) this.#writes.set(changed, written);
    await written.catch((error: unknown) => {
      this.hasFailed = true;
      throw error;
    });
    for (const changed of pools) {
      if (this.#writes.get(changed) === written) this.#writes.delete(changed);
      this.#options.changed(changed);
    }
    // If a crash prevents this removal, the files are removed at the next start.
    await this.#blocks.remove(files);
  }

  #inBackground(work: Promise<void>): void {
    work.catch((err: unknown) => this.#options.log.warn({ err }, 'items could not be deleted'));
  }
}

/** Returns 52 random bits. */
function newId(): number {
  return Number(randomBytes(8).readBigUInt64BE() >> 12n);
}
