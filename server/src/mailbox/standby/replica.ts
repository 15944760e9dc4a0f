// [STBY-4] Gives replication access to a mailbox's rows and block files. The active mailbox commits all its changes
// through this class, and a standby uses it to compare its copy and to apply those changes.

import { createHash } from 'node:crypto';
import type { Operation } from '@rockpool/storage';
import { NO_POSITION, type Position } from '../../node-messages/mailbox-heartbeat.ts';
import type { BlockFiles } from '../block-files.ts';
import type { Database } from '../database.ts';
import {
  asBuffer,
  dataKeyIn,
  decodeItem,
  decodePosition,
  encodePosition,
  erasureKey,
  idIn,
  KEY_ONLY_PAYLOAD,
  POSITION_KEY,
  rowRange,
  tableOf,
} from '../rows.ts';
import {
  ANSWER_BYTES,
  bytesOf,
  type Change,
  KEYS_PER_PAGE,
  type Page,
  type StoredRow,
} from './changes.ts';

/** The tombstone of an erased backup object lasts at least this long, and at most twice as long. */
export const ERASURES_KEPT_MS = 30 * 24 * 3600_000;
/**
 * A standby and the active mailbox compare the keys in this range. The rows with the items' bytes lie outside it,
 * because they are sent together with their items.
 */
export const COMPARED_KEY_RANGE = { from: rowRange('e').from, to: rowRange('s').to };

export interface Block {
  readonly id: number;
  readonly data: Uint8Array;
}

export interface Disk {
  readonly rows: Pick<Database, 'get' | 'keys' | 'write'>;
  readonly blocks: Pick<BlockFiles, 'read' | 'remove' | 'write'>;
  /** Is called when a standby has deleted the row with an item's bytes. */
  deleted(key: Buffer): void;
  /** Is called when the row, or the bytes of its item, cannot be read. */
  discard(key: Buffer): Promise<void>;
}

export class Replica {
  /** This is the position of the last durable change that was applied to a complete copy. */
  position: Position;
  /**
   * Only the active mailbox has a listener. The listener gets each change once the change is durable, so no standby is
   * ever ahead.
   */
  listener: ((change: Change) => void) | undefined;
  readonly #disk: Disk;
  #written: Position;
  #period: number | undefined;

  private constructor(disk: Disk, position: Position) {
    this.#disk = disk;
    this.position = position;
    this.#written = position;
  }

  static async open(disk: Disk): Promise<Replica> {
    const [stored] = await disk.rows.get([POSITION_KEY]);
    return new Replica(disk, stored ? decodePosition(asBuffer(stored)) : NO_POSITION);
  }

  /** Starts a new term when this mailbox becomes the active one. */
  async begin(term: number): Promise<void> {
    await this.repeat([], { term, index: this.#written.index + 1 });
  }

  /** The `added` blocks must be on disk already. The caller removes the `gone` blocks afterwards. */
  async commit(
    operations: readonly Operation[],
    added: readonly Block[] = [],
    gone: readonly number[] = [],
  ): Promise<void> {
    const { listener } = this;
    if (listener === undefined) return this.#disk.rows.write(operations);
    const position = { term: this.#written.term, index: this.#written.index + 1 };
    await this.#write(operations, position);
    for (const { id, data } of added) listener({ type: 'block', id, data });
    const rows = operations.map(({ key, payload }) => ({ key, ...(payload && { data: payload }) }));
    listener({ type: 'rows', rows, position });
    for (const id of gone) listener({ type: 'block', id });
  }

  /** Applies changes by writing new blocks, then writing rows, then removing blocks, so that no row ever lacks its block. */
  async repeat(changes: readonly Change[], position?: Position): Promise<void> {
    const { blocks, deleted } = this.#disk;
    const [added, gone]: [Block[], number[]] = [[], []];
    const operations: Operation[] = [];
    for (const change of changes) {
      if (change.type === 'rows')
        for (const { key, data = null } of change.rows) operations.push({ key, payload: data });
      else if (change.type !== 'block') continue;
      else if (change.data === undefined) gone.push(change.id);
      else if (!(await blocks.read(change.id, change.data.length)))
        added.push({ id: change.id, data: change.data });
    }
    if (added.length > 0) {
      const once = new Map(added.map((block) => [block.id, block]));
      // A failed write may have left a partial file.
      await blocks.remove(once.keys());
      await blocks.write([...once.values()]);
    }
    if (position) await this.#write(operations, position);
    else await this.#disk.rows.write(operations);
    for (const { key, payload } of operations)
      if (payload === null && tableOf(key) === 'd') deleted(asBuffer(key));
    await blocks.remove(gone);
  }

  /** Deletes rows, together with the bytes of any items among them. The deletion is not replicated to standbys. */
  prune(keys: readonly Uint8Array[]): Promise<void> {
    const items = keys.filter((key) => tableOf(key) === 'i').map(asBuffer);
    const rows = [...keys, ...items.map(dataKeyIn)].map((key) => ({ key }));
    const blocks = items.map((key) => ({ type: 'block', id: idIn(key) }) as const);
    return this.repeat([{ type: 'rows', rows }, ...blocks]);
  }

  async filesAmong(items: readonly Uint8Array[]): Promise<readonly Uint8Array[]> {
    const rows = await this.#disk.rows.get(items);
    return items.filter((key, at) => {
      const row = rows[at];
      return (
        row && tableOf(key) === 'i' && decodeItem(asBuffer(key), asBuffer(row))?.kind === 'file'
      );
    });
  }

  async page(
    from: Uint8Array,
    to: Uint8Array = COMPARED_KEY_RANGE.to,
    max = KEYS_PER_PAGE,
  ): Promise<Page> {
    const found = await this.#disk.rows.keys({ from, to }, max + 1);
    const keys = found.slice(0, max).filter((key) => tableOf(key) !== undefined);
    return { from, to: found[max] ?? to, keys };
  }

  /** Resolves with the rows that can be read, without the bytes of their items. */
  async rowsOf(keys: readonly Uint8Array[]): Promise<readonly StoredRow[]> {
    const payloads = await this.#disk.rows.get(keys);
    return keys.flatMap((key, place) => (payloads[place] ? { key, payload: payloads[place] } : []));
  }

  /** Resolves with undefined if the row has been deleted meanwhile or is damaged. A damaged row is discarded. */
  async read(key: Buffer): Promise<StoredRow | undefined> {
    const row = await this.#read(key);
    if (row !== undefined) return row;
    const only = { from: key, to: Buffer.concat([key, Buffer.of(0)]) };
    // The row may have been deleted and written again during the first read.
    const isListed = async () => (await this.#disk.rows.keys(only, 1)).length > 0;
    const again = (await isListed()) ? await this.#read(key) : undefined;
    if (again === undefined && (await isListed())) await this.#disk.discard(key);
    return again;
  }

  /**
   * Compares a page of a standby's keys with this mailbox's, and works out what the standby lacks. Rows may safely
   * change meanwhile, because the standby receives those changes afterwards.
   */
  async compare(theirs: Page) {
    const textOf = (key: Uint8Array) => asBuffer(key).toString('latin1');
    const others = new Map(theirs.keys.map((key) => [textOf(key), key]));
    const own = await this.page(theirs.from, theirs.to);
    const changes: Change[] = [];
    let [next, items, bytes] = [own.to, 0, 0];
    for (const key of own.keys) {
      if (bytes >= ANSWER_BYTES) {
        next = key;
        break;
      }
      items += Number(tableOf(key) === 'i');
      // Only a switch row can change while keeping its key, so switch rows are always sent.
      if (others.delete(textOf(key)) && tableOf(key) !== 's') continue;
      for (const change of changesOf(await this.read(asBuffer(key)))) {
        changes.push(change);
        bytes += bytesOf(change);
      }
    }
    const lacking = [...others.values()].filter((key) => Buffer.compare(key, next) < 0);
    const { adopted = [], surplus = [] } = Object.groupBy(lacking, (key) =>
      tableOf(key) === 'e' ? 'adopted' : 'surplus',
    );
    // [STBY-5] The standby erased these backup objects while it served alone, so this mailbox stores their tombstones.
    if (adopted.length > 0)
      await this.commit(adopted.map((key) => ({ key, payload: KEY_ONLY_PAYLOAD })));
    return { changes, compared: { next, items, surplus } };
  }

  /** [STBY-5] Stores the tombstone of a backup object. It must be durable before the object is removed. */
  async trackErasure(name: string, dateMs: number): Promise<void> {
    const period = Math.floor(dateMs / ERASURES_KEPT_MS);
    await this.commit([{ key: erasureKey(period, hashOf(name)), payload: KEY_ONLY_PAYLOAD }]);
    if (period === this.#period) return;
    this.#period = period;
    const end = erasureKey(Math.max(0, period - 1), Buffer.of());
    for (;;) {
      const { keys } = await this.page(COMPARED_KEY_RANGE.from, end);
      if (keys.length === 0) return;
      await this.commit(keys.map((key) => ({ key, payload: null })));
    }
  }

  async isErased(name: string, dateMs: number): Promise<boolean> {
    const [period, hash] = [Math.floor(dateMs / ERASURES_KEPT_MS), hashOf(name)];
    // The next period is checked too, because the clock of the machine that erased the object may be ahead.
    const keys = [period - 1, period, period + 1].map((it) => erasureKey(Math.max(0, it), hash));
    return (await this.#disk.rows.get(keys)).some((found) => found !== undefined);
  }

  async #write(operations: readonly Operation[], position: Position): Promise<void> {
    this.#written = position;
    const row = { key: POSITION_KEY, payload: encodePosition(position) };
    await this.#disk.rows.write([...operations, row]);
    this.position = position;
  }

  async #read(key: Buffer): Promise<StoredRow | undefined> {
    const { rows, blocks } = this.#disk;
    const [payload] = await rows.get([key]);
    if (payload === undefined || tableOf(key) !== 'i') return payload && { key, payload };
    const item = decodeItem(key, asBuffer(payload));
    const [data] =
      item?.kind === 'file'
        ? [await blocks.read(item.id, item.bytes)]
        : await rows.get([dataKeyIn(key)]);
    return item && data && { key, payload, data };
  }
}

function changesOf(stored: StoredRow | undefined): readonly Change[] {
  if (stored === undefined) return [];
  const [key, { payload, data }] = [asBuffer(stored.key), stored];
  const row = { key, data: payload };
  if (data === undefined) return [{ type: 'rows', rows: [row] }];
  if (decodeItem(key, asBuffer(payload))?.kind !== 'file')
    return [{ type: 'rows', rows: [row, { key: dataKeyIn(key), data }] }];
  return [
    { type: 'block', id: idIn(key), data },
    { type: 'rows', rows: [row] },
  ];
}

function hashOf(name: string): Buffer {
  return createHash('sha256').update(name).digest().subarray(0, 16);
}
