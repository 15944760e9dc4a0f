// [BKP-13] [BKP-14] What a `look` lists of one pool's backup. Streams are kept in the order of their newest change, so a page
// and a cursor are the same thing: a place in that order.

import { BACKUP_PAGE_RANGES, MAILBOX_RANGES_MAX } from '@rockpool/protocol/limits';
import { type BackupAnswer, type BackupRequest, mergeRanges } from '@rockpool/protocol/mailbox';
import { ID_END } from '../catalog/entries.ts';
import type { Facts, StreamName } from './names.ts';

export interface Item extends Facts {
  readonly stream: Stream;
  /** The order of the object that names it as deleted. */
  deletion: number | undefined;
  /** `unconfirmed`: its upload has failed, but the store may have it. */
  fault: 'damaged' | 'unconfirmed' | undefined;
  isListed: boolean;
}

export interface Stream extends StreamName {
  readonly items: Set<Item>;
  changedAt: number;
}

type Listing = Omit<BackupAnswer<'look'>, 'v' | 'switch' | 'limit'>;
/**
 * The device knows the changes up to `after`. It holds no stream that had gone by `goneAfter`, which is later while it pages
 * through everything. `check` tells whether the device's listing can be continued.
 */
type Cursor = readonly [incarnation: number, after: number, goneAfter: number, check: number];

/** The `check` of a page that is not the last. It equals no sum. */
const UNFINISHED = -1;
/** Even a small backup remembers this many erased streams. */
const ERASED_KEPT_MIN = 64;

export class Listings {
  readonly #incarnation: number;
  readonly #streams: ReadonlyMap<string, Stream>;
  /** Ascending. An entry counts only if it is the newest of its stream. */
  #changes: (readonly [at: number, Stream])[] = [];
  /** It is never behind the orders of the objects, so that a cursor still has a meaning after a restart. */
  #clock = 0;
  /** The newest change of an erased stream that `#changes` has lost. */
  #forgottenAt = 0;
  /** Of the listed items. */
  #sum = 0;

  constructor(incarnation: number, streams: ReadonlyMap<string, Stream>) {
    this.#incarnation = incarnation;
    this.#streams = streams;
  }

  /** Orders the streams by their newest objects, because the store has listed them by name. */
  onLoaded(): void {
    const newestOf = ({ items }: Stream) =>
      items.values().reduce((newest, it) => Math.max(newest, it.order, it.deletion ?? 0), 0);
    const changes = [...this.#streams.values()].map((it) => [newestOf(it), it] as const);
    [this.#changes, this.#clock] = [[], 0];
    for (const [order, stream] of changes.sort(([a], [b]) => a - b)) this.onChanged(stream, order);
  }

  /** `order` is that of the object that has changed it, if one has. */
  onChanged(stream: Stream, order = 0): void {
    this.#clock = Math.max(this.#clock + 1, order);
    stream.changedAt = this.#clock;
    this.#changes.push([this.#clock, stream]);
    this.shorten();
  }

  setListed(item: Item, isListed: boolean): void {
    if (item.isListed === isListed) return;
    item.isListed = isListed;
    this.#sum = sumWith(this.#sum, item, isListed ? 1 : -1);
    this.onChanged(item.stream, item.deletion ?? item.order);
  }

  /** Naming more erased streams than there are others would cost a device more than a whole listing. */
  shorten(): void {
    const keptMax = this.#streams.size + ERASED_KEPT_MIN;
    if (this.#changes.length <= 3 * keptMax) return;
    const newest = this.#changes.filter(([at, { changedAt }]) => at === changedAt);
    const erased = newest.filter(([, { items }]) => items.size === 0);
    const lastAt = erased.at(-keptMax - 1)?.[0] ?? 0;
    this.#changes = newest.filter(([at, { items }]) => items.size > 0 || at > lastAt);
    this.#forgottenAt = Math.max(this.#forgottenAt, lastAt);
  }

  list(viewer: string, request: BackupRequest<'look'>): Listing {
    const isAsked = (stream: Stream) =>
      request.kinds.includes(stream.kind) && isFor(viewer, stream);
    const cursor = decode(request.cursor);
    const isReloaded = cursor !== undefined && cursor[0] !== this.#incarnation;
    const goesOn =
      cursor && this.#remembers(cursor) && (!isReloaded || cursor[3] === this.#sumAt(cursor[1]));
    const [, after, goneAfter] = goesOn ? cursor : [0, 0, this.#clock];
    const streams: Listing['streams'][number][] = [];
    let next: Cursor = [this.#incarnation, this.#clock, this.#clock, this.#sum];
    let ranges = 0;
    for (const stream of this.#changedAfter(after).filter(isAsked)) {
      if (ranges >= BACKUP_PAGE_RANGES) {
        next = [this.#incarnation, stream.changedAt - 1, goneAfter, UNFINISHED];
        break;
      }
      if (!isListed(stream) && stream.changedAt <= goneAfter) continue;
      const listing = listingOf(stream);
      streams.push(listing);
      ranges += Math.max(1, listing.ranges.length);
    }
    return {
      ...{ cursor: encode(next), whole: goesOn ? 0 : 1, streams },
      ...(next[3] === UNFINISHED && { more: 1 }),
      ...(goesOn && isReloaded && { reloaded: 1 }),
    };
  }

  #remembers([, after, goneAfter]: Cursor): boolean {
    return Math.max(after, goneAfter) >= this.#forgottenAt;
  }

  /**
   * Recomputes the checksum of the listing as it was at `at`. It differs from the one in a cursor of that time if items have been
   * lost, restored, hidden or erased since.
   */
  #sumAt(at: number): number {
    let sum = 0;
    for (const { items } of this.#streams.values())
      for (const item of items)
        if (item.order <= at && (item.isListed || (item.deletion ?? 0) > at))
          sum = sumWith(sum, item, 1);
    return sum;
  }

  *#changedAfter(after: number): Generator<Stream> {
    let [low, high] = [0, this.#changes.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#changes[middle]?.[0] ?? 0) > after) high = middle;
      else low = middle + 1;
    }
    for (let next = this.#changes[low]; next; next = this.#changes[++low])
      if (next[0] === next[1].changedAt) yield next[1];
  }
}

/** A stream with a reader exists only for that account and its uploader. */
export function isFor(viewer: string, { reader, account }: Stream): boolean {
  return !reader || viewer === reader || viewer === account;
}

function isListed({ items }: Stream): boolean {
  for (const item of items) if (item.isListed) return true;
  return false;
}

/** Orders follow each other closely, so sums of them alone would often be equal. */
function sumWith(sum: number, { order, crc }: Item, sign: 1 | -1): number {
  const part = (order + crc) % ID_END;
  return (sum + (sign > 0 ? part : ID_END - part)) % ID_END;
}

function listingOf({ account, kind, name, items: all }: Stream): Listing['streams'][number] {
  const items = [...all].filter((item) => item.isListed);
  const writtenMs = items.reduce((latest, item) => Math.max(latest, item.writtenMs), 0);
  return {
    ...{ account: Buffer.from(account, 'hex'), kind, name: Buffer.from(name, 'hex') },
    ranges: mergeRanges(items.map(({ from, to }) => [from, to])).slice(-MAILBOX_RANGES_MAX),
    version: items.reduce((sum, { order }) => (sum + order) % ID_END, 0),
    ...(writtenMs > 0 && { writtenMs }),
  };
}

function encode(cursor: Cursor): Uint8Array {
  return Buffer.from(Float64Array.from(cursor).buffer);
}

function decode(bytes: Uint8Array | undefined): Cursor | undefined {
  if (bytes?.length !== 4 * Float64Array.BYTES_PER_ELEMENT) return undefined;
  const numbers = [...new Float64Array(new Uint8Array(bytes).buffer)];
  const [incarnation = 0, after = 0, goneAfter = 0, check = 0] = numbers;
  return numbers.every(Number.isSafeInteger) ? [incarnation, after, goneAfter, check] : undefined;
}
