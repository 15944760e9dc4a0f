// [BOX-2] The catalog tracks the namespaces, streams and items of a mailbox, and works out how each request changes
// them. The catalog does no I/O: the store keeps the disk in sync with it.

import { MAILBOX_ITEM_SPAN_MAX, MAILBOX_RANGES_MAX } from '@rockpool/protocol/limits';
import { mergeRanges, type Range } from '@rockpool/protocol/mailbox';
import {
  count,
  ID_END,
  type Item,
  type ItemRow,
  type Namespace,
  noAmounts,
  placeOf,
  type Scope,
  type Stream,
  type StreamName,
  type Switch,
  streamKey,
} from './entries.ts';
import { makeSpace, type Quotas } from './make-space.ts';

export type Cursor = readonly [incarnation: number, changes: number];

export interface Slice extends StreamName {
  readonly from: number;
  readonly to: number;
}

export interface PutPlan<Row> {
  /** Rows that a later row of the same `put` replaces are left out. */
  readonly rows: readonly Row[];
  readonly replaced: ReadonlySet<Item>;
  readonly evicted: readonly Item[];
}

export interface Listing {
  readonly cursor: Cursor;
  readonly isWhole: boolean;
  readonly streams: readonly Stream[];
  readonly switch: Switch | undefined;
}

export class Catalog {
  readonly all: Scope = { total: noAmounts(), holdings: new Map() };
  readonly namespaces = new Map<string, Namespace>();
  readonly #quotas: Quotas;
  readonly #newId: () => number;
  readonly #emptyNamespaceCursor: Cursor;

  constructor(quotas: Quotas, newId: () => number) {
    this.#quotas = quotas;
    this.#newId = newId;
    this.#emptyNamespaceCursor = [newId(), 0];
  }

  cursor(pool: string): Cursor {
    const namespace = this.namespaces.get(pool);
    return namespace === undefined
      ? this.#emptyNamespaceCursor
      : [namespace.incarnation, namespace.changes];
  }

  list(pool: string, viewer: string, [incarnation, changes]: Cursor = [-1, 0]): Listing {
    const namespace = this.namespaces.get(pool);
    const isWhole =
      namespace?.incarnation !== incarnation ||
      changes < namespace.goneAt ||
      changes > namespace.changes;
    const streams = [...(namespace?.streams.values() ?? [])].filter(
      (stream) => (isWhole || stream.changedAt > changes) && isVisibleTo(viewer, stream),
    );
    return { cursor: this.cursor(pool), isWhole, streams, switch: namespace?.switch };
  }

  /** Yields the items that overlap a slice, in ascending order. */
  *find(pool: string, viewer: string, slice: Slice): Generator<Item> {
    const stream = this.namespaces.get(pool)?.streams.get(streamKey(slice));
    if (stream === undefined || !isVisibleTo(viewer, stream) || slice.to <= slice.from) return;
    for (const item of beginningIn(stream, [slice.from - MAILBOX_ITEM_SPAN_MAX, slice.to])) {
      if (item.to > slice.from) yield item;
    }
  }

  /**
   * Returns the items that overlap any of the slices. Overlapping slices are merged first, so repeating a slice costs
   * no further work.
   */
  findAll(pool: string, viewer: string, slices: readonly Slice[]): ReadonlySet<Item> {
    const found = new Set<Item>();
    for (const same of Map.groupBy(slices, streamKey).values()) {
      const [first] = same;
      if (first === undefined) continue;
      for (const [from, to] of mergeRanges(same.map((slice) => [slice.from, slice.to]))) {
        for (const item of this.find(pool, viewer, { ...first, from, to })) found.add(item);
      }
    }
    return found;
  }

  /** Returns whether the slice is non-empty and the viewer may see its stream. */
  isOpenTo(pool: string, viewer: string, slice: Slice): boolean {
    const stream = this.namespaces.get(pool)?.streams.get(streamKey(slice));
    return slice.from < slice.to && (stream === undefined || isVisibleTo(viewer, stream));
  }

  /** All rows must belong to the given pool and account. */
  planPut<Row extends ItemRow>(
    pool: string,
    account: string,
    given: readonly Row[],
  ): PutPlan<Row> | 'off' | 'otherReader' | 'full' {
    const namespace = this.namespaces.get(pool) ?? this.#newNamespace(pool);
    if (namespace.switch?.on === 0) return 'off';
    const replaced = new Set<Item>();
    const superseded = new Set<ItemRow>();
    for (const [key, same] of Map.groupBy(given, streamKey)) {
      const stream = namespace.streams.get(key);
      for (const [place, row] of same.entries()) {
        if (row.reader !== (stream ?? same[0])?.reader) return 'otherReader';
        const covers = ({ from, to }: ItemRow) => from <= row.from && row.to <= to;
        if (same.slice(place + 1).some(covers)) superseded.add(row);
        for (const item of stream ? beginningIn(stream, [row.from, row.to]) : []) {
          if (item.to <= row.to) replaced.add(item);
        }
      }
    }
    const rows = given.filter((row) => !superseded.has(row));
    const evicted = makeSpace({ all: this.all, namespace, account, rows, replaced }, this.#quotas);
    return evicted === undefined ? 'full' : { rows, replaced, evicted };
  }

  /**
   * [STBY-9] Plans storing an item that so far only a standby has. Returns the items that it would replace, or
   * 'unwanted' if a later item has already replaced it or if storing it would evict other items.
   */
  planAdoption(row: ItemRow): ReadonlySet<Item> | 'known' | 'unwanted' {
    const overlapping = [...this.find(row.pool, row.account, row)];
    if (overlapping.some(({ id }) => id === row.id)) return 'known';
    const covers = ({ from, to, order }: Item) =>
      from <= row.from && row.to <= to && order > row.order;
    const plan = this.planPut(row.pool, row.account, [row]);
    if (overlapping.some(covers) || typeof plan === 'string' || plan.evicted.length > 0)
      return 'unwanted';
    return new Set([...plan.replaced].filter(({ order }) => order < row.order));
  }

  /** Items are evicted in the order in which they are added. */
  add(row: ItemRow): void {
    const { pool, account, kind, name, reader, id, from, to, bytes, expiryMs, order } = row;
    const namespace = this.#open(pool);
    const key = streamKey(row);
    let stream = namespace.streams.get(key);
    if (stream === undefined) {
      const empty = { items: [], version: 0, changedAt: 0, ranges: undefined };
      stream = { namespace, account, kind, name, reader, ...empty };
      namespace.streams.set(key, stream);
    }
    const item = { id, from, to, bytes, expiryMs, order, stream };
    stream.items.splice(placeOf(stream.items, from, to), 0, item);
    namespace.nextExpiryMs = Math.min(namespace.nextExpiryMs, expiryMs);
    this.#count(item, 1, stream.items.length === 1);
  }

  remove(items: Iterable<Item>): void {
    for (const [stream, list] of Map.groupBy(items, (item) => item.stream)) {
      const { namespace } = stream;
      const gone = new Set(list);
      stream.items = stream.items.filter((item) => !gone.has(item));
      const isEmpty = stream.items.length === 0;
      for (const item of gone) this.#count(item, -1, isEmpty && item === list[0]);
      if (!isEmpty) continue;
      namespace.streams.delete(streamKey(stream));
      namespace.goneAt = namespace.changes;
      if (namespace.streams.size === 0 && namespace.switch === undefined)
        this.namespaces.delete(namespace.pool);
    }
  }

  has(item: Item): boolean {
    const { items } = item.stream;
    return items.includes(item, placeOf(items, item.from, item.to));
  }

  setSwitch(pool: string, value: Switch): void {
    const namespace = this.#open(pool);
    namespace.switch = value;
    namespace.changes += 1;
  }

  itemsOf(pool: string): readonly Item[] {
    return [...(this.namespaces.get(pool)?.streams.values() ?? [])].flatMap(({ items }) => items);
  }

  /** Removes the expired items of a namespace, and returns them. */
  expire(pool: string, nowMs: number): readonly Item[] {
    const namespace = this.namespaces.get(pool);
    if (namespace === undefined || nowMs < namespace.nextExpiryMs) return [];
    const ended: Item[] = [];
    namespace.nextExpiryMs = Number.POSITIVE_INFINITY;
    for (const { items } of namespace.streams.values()) {
      for (const item of items) {
        if (item.expiryMs <= nowMs) ended.push(item);
        else namespace.nextExpiryMs = Math.min(namespace.nextExpiryMs, item.expiryMs);
      }
    }
    this.remove(ended);
    return ended;
  }

  #count(item: Item, sign: 1 | -1, isOnly: boolean): void {
    const { stream } = item;
    const { namespace } = stream;
    count(namespace, item, sign, isOnly);
    count(this.all, item, sign, isOnly);
    namespace.changes += 1;
    stream.changedAt = namespace.changes;
    stream.version = (stream.version + (sign === 1 ? item.id : ID_END - item.id)) % ID_END;
    stream.ranges = undefined;
  }

  #open(pool: string): Namespace {
    const namespace = this.namespaces.get(pool) ?? this.#newNamespace(pool);
    this.namespaces.set(pool, namespace);
    return namespace;
  }

  #newNamespace(pool: string): Namespace {
    return {
      pool,
      incarnation: this.#newId(),
      total: noAmounts(),
      holdings: new Map(),
      streams: new Map(),
      switch: undefined,
      changes: 0,
      goneAt: 0,
      nextExpiryMs: Number.POSITIVE_INFINITY,
    };
  }
}

/** Returns the ranges of a stream that the answer to a `look` request lists. */
export function rangesOf(stream: Stream): readonly Range[] {
  stream.ranges ??= mergeRanges(stream.items.map(({ from, to }) => [from, to])).slice(
    -MAILBOX_RANGES_MAX,
  );
  return stream.ranges;
}

function isVisibleTo(viewer: string, { reader, account }: Stream): boolean {
  return reader === undefined || viewer === reader || viewer === account;
}

function* beginningIn({ items }: Stream, [from, to]: Range): Generator<Item> {
  for (let place = placeOf(items, from, 0); place < items.length; place += 1) {
    const item = items[place];
    if (item === undefined || item.from >= to) return;
    yield item;
  }
}
