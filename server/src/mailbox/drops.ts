// [STBY-9] Keeps a tombstone, called a drop, for each range of items that a device has deleted, so that a mailbox that
// was offline does not bring the items back. Each drop is stored as a row without a payload.

import { createHash } from 'node:crypto';
import { MAILBOX_KEY_LIFE_MAX_MS } from '@rockpool/protocol/limits';
import type { Operation } from '@rockpool/storage';
import type { Slice } from './catalog/catalog.ts';
import { type ItemRow, type StreamName, streamKey } from './catalog/entries.ts';
import { type Drop, decodeDrop, dropKey, KEY_ONLY_PAYLOAD, WHOLE_NAMESPACE } from './rows.ts';

/**
 * These limits keep a member from filling the disk with drops. Beyond them, a drop is stored without its range. It then
 * only makes the mailbox refuse older items of that namespace or stream when a standby sends them.
 */
const DROPS_MAX = { all: 200_000, ofStream: 256 };
const NO_RANGE = { from: -1, to: -1 };

type ItemPosition = Pick<ItemRow, 'pool' | 'from' | 'to' | 'order' | 'isUnordered'> & StreamName;

export class Drops {
  /** This field is the highest `order` of any drop. */
  lastOrder = 0;
  readonly #byPool = new Map<string, Map<string, readonly Drop[]>>();
  #count = 0;

  /** Records the deletion of a slice, or without one of the whole namespace. Returns the operations to write. */
  record(pool: string, slice: Slice | undefined, order: number, nowMs: number): Operation[] {
    const when = { pool, order, endMs: nowMs + MAILBOX_KEY_LIFE_MAX_MS };
    if (slice === undefined)
      return this.add({ ...when, stream: WHOLE_NAMESPACE, from: 0, to: Infinity });
    if (this.#count >= DROPS_MAX.all)
      return this.add({ ...when, ...NO_RANGE, stream: WHOLE_NAMESPACE });
    const stream = hashOf(slice);
    const { from, to } = this.#of(pool, stream).length < DROPS_MAX.ofStream ? slice : NO_RANGE;
    return this.add({ ...when, stream, from, to });
  }

  /** Returns the database operations that store the drop and delete the earlier drops that it covers. */
  add(drop: Drop): Operation[] {
    const { pool, stream } = drop;
    const before = this.#of(pool, stream);
    const included = before.filter(
      ({ from, to, order }) => drop.from <= from && to <= drop.to && order <= drop.order,
    );
    this.#set(pool, stream, [...before.filter((it) => !included.includes(it)), drop]);
    this.lastOrder = Math.max(this.lastOrder, drop.order);
    return [...included.map(deletionOf), { key: dropKey(drop), payload: KEY_ONLY_PAYLOAD }];
  }

  /** Loads a stored drop. Returns the operations that delete the earlier drops that it covers. */
  load(key: Buffer): Operation[] {
    return this.add(decodeDrop(key)).slice(0, -1);
  }

  ends(item: ItemPosition): boolean {
    return (
      !item.isUnordered &&
      this.#dropsNewerThan(item).some(({ from, to }) => from < item.to && item.from < to)
    );
  }

  mayEnd(item: ItemPosition): boolean {
    return (
      item.isUnordered ||
      this.ends(item) ||
      this.#dropsNewerThan(item).some(({ to }) => to === NO_RANGE.to)
    );
  }

  /** Forgets the drops that are so old that all items they could cover have expired. Returns the rows to delete. */
  expire(nowMs: number): Operation[] {
    const ended: Drop[] = [];
    for (const [pool, streams] of this.#byPool)
      for (const [stream, drops] of streams) {
        const { over = [], kept = [] } = Object.groupBy(drops, ({ endMs }) =>
          endMs <= nowMs ? 'over' : 'kept',
        );
        if (over.length > 0) this.#set(pool, stream, kept);
        ended.push(...over);
      }
    return ended.map(deletionOf);
  }

  #dropsNewerThan(item: ItemPosition): readonly Drop[] {
    if (!this.#byPool.has(item.pool)) return [];
    const all = [WHOLE_NAMESPACE, hashOf(item)].flatMap((stream) => this.#of(item.pool, stream));
    return all.filter(({ order }) => item.order <= order);
  }

  #of(pool: string, stream: string): readonly Drop[] {
    return this.#byPool.get(pool)?.get(stream) ?? [];
  }

  #set(pool: string, stream: string, drops: readonly Drop[]): void {
    this.#count += drops.length - this.#of(pool, stream).length;
    const streams = this.#byPool.get(pool) ?? new Map<string, readonly Drop[]>();
    if (drops.length > 0) streams.set(stream, drops);
    else streams.delete(stream);
    if (streams.size > 0) this.#byPool.set(pool, streams);
    else this.#byPool.delete(pool);
  }
}

function deletionOf(drop: Drop): Operation {
  return { key: dropKey(drop), payload: null };
}

function hashOf(stream: StreamName): string {
  return createHash('sha256')
    .update(streamKey(stream))
    .digest('hex')
    .slice(0, WHOLE_NAMESPACE.length);
}
