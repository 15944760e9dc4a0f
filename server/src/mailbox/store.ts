// The open data directory of a mailbox. A change goes into the catalog at once and to the disk with the next batch, and no answer shows
// it before it is durable. After a failed write the catalog is ahead of the disk, so the store must be opened anew.

import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { MAILBOX_STREAMS_MAX } from '@rockpool/protocol/limits';
import type {
  MailboxAnswer,
  MailboxItem,
  MailboxPart,
  MailboxRequest,
} from '@rockpool/protocol/mailbox';
import type { KeyRange, Operation } from '@rockpool/storage';
import { BlockFiles } from './block-files.ts';
import { Catalog, type PutPlan } from './catalog/catalog.ts';
import type { Item } from './catalog/entries.ts';
import type { Quotas } from './catalog/make-room.ts';
import { Database, DatabaseFailure } from './database.ts';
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
  partOf,
  rowOf,
} from './requests.ts';
import { dataKey, encodeItem, encodeSwitch, itemKey, poolIn, rowRange, switchKey } from './rows.ts';
import { type Block, Replica } from './standby/replica.ts';

/** Switches never expire, so their number needs a limit of its own. */
const BOXES_MAX = 100_000;
/** How often a `read` chooses anew because items were replaced or found damaged meanwhile. */
const READ_TRIES_MAX = 8;
/** LevelDB frees the space of deleted rows only in a compaction. One is asked for when this much, and a quarter of the tables, is deleted. */
const GARBAGE_BYTES_MIN = 64_000_000;
/** Deleted items are erased from LevelDB's files this often. A large database is given longer, so that it takes a twentieth of the time. */
export const ERASE_EVERY_MS = 60_000;
const PAUSES_PER_ERASING = 20;
/** About what the row of an item and its deletion take. */
const ROW_BYTES = 300;

export type Ending = 'replaced' | 'evicted' | 'dropped' | 'expired' | 'lost';

export interface StoreOptions {
  readonly dataDir: string;
  readonly quotas: Quotas;
  readonly log: Record<'info' | 'warn', (details: object, message: string) => void>;
  nowMs(): number;
  /** A change of this pool's box has become durable. The pool is in hex. */
  changed(pool: string): void;
  ended(why: Ending, items: number): void;
  /** Items are lost by damage. It is called before their rows are deleted, which no standby must repeat. */
  damaged?(): void;
}

export function databaseIn(dataDir: string): string {
  return join(dataDir, 'mailbox.leveldb');
}

export class Store {
  catalog: Catalog;
  readonly replica: Replica;
  hasFailed = false;
  /** It is a standby's, which changes only through `replica` and has no catalog. To serve, it must be opened anew. */
  isCopy = false;
  readonly #options: StoreOptions;
  readonly #database: Database;
  readonly #blocks: BlockFiles;
  /** By pool: its newest write, until that is durable. */
  readonly #writes = new Map<string, Promise<void>>();
  #lastOrder = 0;
  #garbageBytes = 0;
  /** The keys among which deleted items may still be in the files. Nothing tells what was left before the start. */
  #unerased: KeyRange | undefined = rowRange('d');
  #eraseAtMs: number;

  private constructor(
    options: StoreOptions,
    database: Database,
    blocks: BlockFiles,
    replica: Replica,
  ) {
    this.#options = options;
    this.#database = database;
    this.#eraseAtMs = options.nowMs() + ERASE_EVERY_MS;
    this.#blocks = blocks;
    this.replica = replica;
    this.catalog = new Catalog(options.quotas, newId);
  }

  /** A damaged database is replaced by an empty one: devices upload again what is missing. */
  static async open(options: StoreOptions): Promise<Store> {
    const dir = databaseIn(options.dataDir);
    try {
      return await Store.#load(options, dir);
    } catch (err) {
      if (!(err instanceof DatabaseFailure && err.code === 'STORE_DAMAGED')) throw err;
      options.log.warn({ err }, 'the database is damaged, so the mailbox starts empty');
      options.damaged?.();
      await Database.destroy(dir);
      return Store.#load(options, dir);
    }
  }

  static async #load(options: StoreOptions, dir: string): Promise<Store> {
    const [rows, blocks] = [
      await Database.open(dir),
      new BlockFiles(join(options.dataDir, 'blocks')),
    ];
    try {
      const deleted = (key: Buffer) => {
        store.#garbageBytes += ROW_BYTES;
        store.#eraseLater(rowRange('d', poolIn(key)));
      };
      const store: Store = new Store(
        options,
        rows,
        blocks,
        await Replica.open({ rows, blocks, deleted }),
      );
      const { catalog } = store;
      const { lastOrder, ...removed } = await loadCatalog(catalog, rows, blocks);
      store.#lastOrder = lastOrder;
      if (removed.lost > 0) options.damaged?.();
      options.ended('lost', removed.lost);
      options.log.info({ ...catalog.all.total, ...removed }, 'the items are loaded');
      return store;
    } catch (error) {
      await rows.close();
      throw error;
    }
  }

  becomeCopy(): void {
    this.isCopy = true;
    this.catalog = new Catalog(this.#options.quotas, newId);
  }

  async look(asker: Asker, cursor?: Uint8Array): Promise<MailboxAnswer<'look'>> {
    const pool = this.#current(asker);
    const answer = answerOf(this.catalog.look(pool, hex(asker.user), decodeCursor(cursor)));
    await this.#writes.get(pool);
    return answer;
  }

  hasChanged(asker: Asker, cursor?: Uint8Array): boolean {
    const pool = this.#current(asker);
    if (cursor === undefined) return this.catalog.boxes.has(pool);
    return !encodeCursor(this.catalog.cursor(pool)).equals(cursor);
  }

  /** `reserve` is told the size of the answer before it is read, and may throw. */
  async read(
    asker: Asker,
    parts: readonly MailboxPart[],
    reserve: (bytes: number) => void = () => {},
  ): Promise<MailboxAnswer<'read'>> {
    for (let tries = 1; ; tries += 1) {
      const pool = this.#current(asker);
      const { chosen, bytes, more } = chooseToRead(parts, MAILBOX_STREAMS_MAX, (part) =>
        this.catalog.find(pool, hex(asker.user), partOf(part)),
      );
      reserve(bytes);
      await this.#writes.get(pool);
      const data = await this.#dataOf(chosen.map(([, item]) => item));
      const items = chosen.flatMap(([place, item]) => {
        const found = data.get(item);
        return found === undefined ? [] : [[place, item.from, item.to, found] as const];
      });
      if (items.length === chosen.length) return { v: 1, items, more };
      const lost = [...data.keys()].filter((item) => !data.get(item) && this.catalog.has(item));
      if (lost.length > 0) {
        this.#options.log.warn({ items: lost.length }, 'items were damaged');
        this.#options.damaged?.();
      }
      await this.#remove('lost', lost);
      if (tries === READ_TRIES_MAX) return { v: 1, items, more: 1 };
    }
  }

  async put(asker: Asker, items: readonly MailboxItem[]): Promise<void> {
    const rows = items.map((item) => rowOf(asker, item, newId(), this.#options.nowMs()));
    const plan = () => {
      const planned = this.catalog.planPut(this.#current(asker), hex(asker.user), rows);
      if (typeof planned === 'string') throw new Refusal(planned);
      return planned;
    };
    let planned = plan();
    const files = planned.rows.filter(({ kind }) => kind === 'file');
    if (files.length > 0) {
      try {
        await this.#blocks.write(files);
        // Other requests may have changed the box meanwhile.
        planned = plan();
      } catch (error) {
        await this.#blocks.remove(files.map(({ id }) => id));
        throw error;
      }
    }
    await this.#apply(hex(asker.pool), planned);
  }

  async drop(asker: Asker, parts: readonly MailboxPart[]): Promise<void> {
    const [pool, user, named] = [this.#current(asker), hex(asker.user), parts.map(partOf)];
    if (!asker.owner && named.some(({ account }) => account !== user))
      throw new Refusal('forbidden');
    await this.#remove('dropped', [...this.catalog.findAll(pool, user, named)]);
    // Another request may have dropped the same items a moment ago.
    await this.#writes.get(pool);
  }

  async switch(asker: Asker, { on, setting }: MailboxRequest<'switch'>): Promise<void> {
    const pool = this.#current(asker);
    const { boxes } = this.catalog;
    if (!asker.owner) throw new Refusal('forbidden');
    if (!boxes.has(pool) && boxes.size >= BOXES_MAX) throw new Refusal('full');
    const value = { on, setting: new Uint8Array(setting) };
    this.catalog.setSwitch(pool, value);
    const gone = on ? [] : this.catalog.itemsOf(pool);
    this.catalog.remove(gone);
    this.#options.ended('dropped', gone.length);
    await this.#commit(gone, [{ key: switchKey(pool), payload: encodeSwitch(value) }], pool);
    if (gone.length > 0) this.#inBackground(this.#erase(rowRange('d', pool)));
  }

  /** Deletes what has expired in boxes that nobody asks for, and frees the space of deleted rows. */
  async sweep(): Promise<void> {
    for (const pool of [...this.catalog.boxes.keys()]) this.#expire(pool);
    // The writes of a copy do not pass here.
    this.hasFailed ||= this.#database.hasFailed;
    await this.#eraseIfDue();
    if (this.#garbageBytes < GARBAGE_BYTES_MIN) return;
    if (this.#garbageBytes < (await this.#database.level.tableBytes(rowRange('d'))) / 4) return;
    this.#garbageBytes = 0;
    for (const table of ['d', 'i'] as const) await this.#erase(rowRange(table));
  }

  /** [BOX-3] Members keep the keys for weeks, so whoever gets the disk and a device could read what was deleted. */
  async #eraseIfDue(): Promise<void> {
    const { nowMs } = this.#options;
    const [range, startMs] = [this.#unerased, nowMs()];
    if (range === undefined || startMs < this.#eraseAtMs) return;
    this.#unerased = undefined;
    await this.#erase(range);
    const pauseMs = Math.max(ERASE_EVERY_MS, PAUSES_PER_ERASING * (nowMs() - startMs));
    this.#eraseAtMs = nowMs() + pauseMs;
  }

  #eraseLater(range: KeyRange): void {
    const { from, to } = this.#unerased ?? range;
    this.#unerased = {
      from: Buffer.compare(range.from, from) < 0 ? range.from : from,
      to: Buffer.compare(range.to, to) > 0 ? range.to : to,
    };
  }

  /** It writes, and a failed write ends the use of this store. */
  #erase(range: KeyRange): Promise<void> {
    return this.#database.erase(range).catch((error: unknown) => {
      this.hasFailed = true;
      throw error;
    });
  }

  isGone(): Promise<boolean> {
    return this.#database.isGone();
  }

  close(): Promise<void> {
    return this.#database.close();
  }

  /** The asker's pool in hex. No item that has ended is left in its box. */
  #current(asker: Asker): string {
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
    const keys = inRows.map(({ stream, id }) => dataKey(stream.box.pool, id));
    const [rows, files] = await Promise.all([
      this.#database.get(keys),
      Promise.all([...inFiles].map(({ id, bytes }) => this.#blocks.read(id, bytes))),
    ]);
    const found = [...rows, ...files];
    return new Map([...inRows, ...inFiles].map((item, place) => [item, found[place]]));
  }

  #apply(pool: string, plan: PutPlan<NewRow>): Promise<void> {
    const operations: Operation[] = [];
    for (const given of plan.rows) {
      this.#lastOrder += 1;
      const row = { ...given, order: this.#lastOrder };
      this.catalog.add(row);
      operations.push({ key: itemKey(pool, row), payload: encodeItem(row) });
      if (row.kind !== 'file') operations.push({ key: dataKey(pool, row.id), payload: row.data });
    }
    // The new items come first, so that a stream whose only item is replaced does not count as gone.
    const gone = [...plan.replaced, ...plan.evicted];
    this.catalog.remove(gone);
    this.#options.ended('replaced', plan.replaced.size);
    this.#options.ended('evicted', plan.evicted.length);
    const blocks = plan.rows.filter(({ kind }) => kind === 'file');
    return this.#commit(gone, operations, pool, blocks);
  }

  async #remove(why: Ending, items: readonly Item[]): Promise<void> {
    if (items.length === 0) return;
    this.catalog.remove(items);
    this.#options.ended(why, items.length);
    await this.#commit(items);
  }

  /** Writes what the catalog has just been told: `gone` was removed, and the `operations` and `blocks` are of the box of `pool`. */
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
      const { kind, box } = stream;
      pools.add(box.pool);
      operations.push({ key: itemKey(box.pool, item), payload: null });
      if (kind === 'file') files.push(id);
      else operations.push({ key: dataKey(box.pool, id), payload: null });
      // Each visit replaces a status, which has nothing that a person wrote.
      if (kind === 'records' || kind === 'key') withContent.add(box.pool);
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
    // Files that a crash leaves here are removed at the next start.
    await this.#blocks.remove(files);
  }

  #inBackground(work: Promise<void>): void {
    work.catch((err: unknown) => this.#options.log.warn({ err }, 'items could not be deleted'));
  }
}

/** 52 random bits. */
function newId(): number {
  return Number(randomBytes(8).readBigUInt64BE() >> 12n);
}
