// Tracks the records that are stored without a body which other devices may have. A log's length does not show such
// records, so a device tells its peers which bodies it still awaits (CLI-21). The awaited records are saved, so that
// they do not count as delivered after a restart.

import {
  type Bytes,
  decodeCbor,
  encodeCbor,
  fromHex,
  text,
  toHex,
  tuple,
  uint,
} from '@rockpool/protocol';
import { kindPropertiesOf } from '@rockpool/protocol/conversation';
import type { StorePort } from '../../base/ports.ts';
import { rowKeys } from '../../base/store/row-keys.ts';
import { MISSING_BODIES_MAX } from '../limits.ts';
import { type Position, positionOf, type StoredRecord } from './device-log.ts';
import type { PoolLogDeps } from './pool-log-deps.ts';

const rowSchema = tuple(text(128), uint());
const ROW_BYTES_MAX = 256;

export interface MissingBodiesDeps extends Pick<PoolLogDeps, 'writer' | 'pool'> {
  /**
   * [CHAT-7] Returns true if the record was written for the two people of a private chat, and this user is neither of
   * them. No device sends such a record's body.
   */
  isPrivate(record: StoredRecord): boolean;
  onAwaitedChanged(): void;
  onWriteFailed(cause: unknown): void;
}

export class MissingBodies {
  readonly #deps: MissingBodiesDeps;
  /** The map's keys are record ids in hex. */
  readonly #all = new Map<string, { readonly id: Bytes; readonly position: Position }>();
  /** The subset of `#all` that peers are told this device awaits. */
  readonly #awaited = new Map<string, Position>();
  #first: ReadonlyMap<string, number> | undefined;
  #firstAwaited: ReadonlyMap<string, number> | undefined;

  constructor(deps: MissingBodiesDeps) {
    this.#deps = deps;
  }

  async load(store: StorePort): Promise<void> {
    const prefix = rowKeys.awaitedBodies(this.#deps.pool);
    for (const [key, row] of await store.list(prefix)) {
      const id = fromHex(key.slice(prefix.length));
      const position = decodeCbor(row, rowSchema, ROW_BYTES_MAX);
      if (id === undefined || !position.ok) continue;
      this.#all.set(toHex(id), { id, position: position.value });
      this.#awaited.set(toHex(id), position.value);
    }
    this.#first = undefined;
    this.#firstAwaited = undefined;
  }

  ids(): readonly Bytes[] {
    return [...this.#all.values()].map(({ id }) => id);
  }

  /** Returns the seq of a log's first record whose body is missing, or Infinity if no body is missing. */
  first(logKey: string): number {
    this.#first ??= new Map(
      [...this.#all.values()].map(({ position }) => position).sort(([, a], [, b]) => b - a),
    );
    return this.#first.get(logKey) ?? Number.POSITIVE_INFINITY;
  }

  /**
   * Returns, for each log key, the seq of the first record whose body is awaited. The same map is returned until its
   * content may have changed.
   */
  firstAwaited(): ReadonlyMap<string, number> {
    this.#firstAwaited ??= new Map([...this.#awaited.values()].sort(([, a], [, b]) => b - a));
    return this.#firstAwaited;
  }

  countAwaited(isCounted: (logKey: string) => boolean): number {
    return [...this.#awaited.values()].filter(([logKey]) => isCounted(logKey)).length;
  }

  /**
   * Notes that a record's body is missing. It also counts as awaited only if the record has just arrived. For a record
   * read from the store, the author may already have been asked for the body without success.
   */
  add(record: StoredRecord, isNew: boolean): void {
    if (this.#all.size >= MISSING_BODIES_MAX) return;
    const [id, position] = [toHex(record.id), positionOf(record)];
    this.#all.set(id, { id: record.id, position });
    this.#first = undefined;
    const isPrivate = this.#deps.isPrivate(record);
    // No device sends the bodies from other people's private chat, but release 0.3.0 saved them as awaited.
    if (isPrivate) this.#stopAwaiting(id);
    if (!isNew || !kindPropertiesOf(record.header).hasReceipts || isPrivate) return;
    this.#awaited.set(id, position);
    this.#changed(this.#deps.writer.put(this.#rowKey(id), encodeCbor(position)));
  }

  delete(id: Bytes): void {
    if (this.#all.size === 0 || !this.#all.delete(toHex(id))) return;
    this.#first = undefined;
    this.#stopAwaiting(toHex(id));
  }

  /** Forgets the missing bodies of a log from seq `length` on, because those records no longer count. */
  cut(logKey: string, length: number): void {
    for (const { id, position } of this.#all.values()) {
      if (position[0] === logKey && position[1] >= length) this.delete(id);
    }
  }

  /**
   * Handles bodies that a device did not send when asked. Stops awaiting those that the device wrote itself, because
   * its later messages would otherwise never count as delivered.
   */
  giveUp(ids: readonly Bytes[], isItsLog: (logKey: string) => boolean): void {
    for (const id of ids.map(toHex)) {
      const [logKey] = this.#awaited.get(id) ?? [];
      if (logKey !== undefined && isItsLog(logKey)) this.#stopAwaiting(id);
    }
  }

  #stopAwaiting(id: string): void {
    if (this.#awaited.delete(id)) this.#changed(this.#deps.writer.put(this.#rowKey(id), undefined));
  }

  #changed(saved: Promise<void>): void {
    saved.catch(this.#deps.onWriteFailed);
    this.#firstAwaited = undefined;
    this.#deps.onAwaitedChanged();
  }

  #rowKey(id: string): string {
    return rowKeys.awaitedBodies(this.#deps.pool) + id;
  }
}
