// [BKP-13] [BKP-14] Builds the answers to `look` requests for one pool's backup. Streams are ordered by their newest
// change, so a position in that order serves both for paging and as the cursor for later changes.

import { BACKUP_PAGE_RANGES, MAILBOX_RANGES_MAX } from '@rockpool/protocol/limits';
import { type BackupAnswer, type BackupRequest, mergeRanges } from '@rockpool/protocol/mailbox';
import { ID_END } from '../catalog/entries.ts';
import type { Facts, StreamName } from './names.ts';

export interface Item extends Facts {
  readonly stream: Stream;
  /** For a deleted item, this field is the `order` of the object that records the deletion. */
  deletion: number | undefined;
  /** `unconfirmed` means that the item's upload failed, but the store may have the item anyway. */
  fault: 'damaged' | 'unconfirmed' | undefined;
  isListed: boolean;
}

export interface Stream extends StreamName {
  readonly items: Set<Item>;
  changedAt: number;
}

type Listing = Omit<BackupAnswer<'look'>, 'v' | 'switch' | 'limit'>;
/**
 * A cursor says how far a device has listed the backup. The device knows all changes up to the time `after`. It needs
 * to hear only of streams that were erased after `goneAfter`, which is later than `after` while the device pages
 * through a full listing. `check` is a checksum that shows whether the listing can be continued after a restart.
 */
type Cursor = readonly [incarnation: number, after: number, goneAfter: number, check: number];

/** This value is the cursor's `check` on every page but the last. No real checksum equals it. */
const UNFINISHED = -1;
/** Even a small backup remembers this many erased streams. */
const ERASED_KEPT_MIN = 64;

export class Listings {
  readonly #incarnation: number;
  readonly #streams: ReadonlyMap<string, Stream>;
  /** The changes are in ascending order of time. Only the newest change of each stream is valid. */
  #changes: (readonly [at: number, Stream])[] = [];
  /** This logical clock is never behind any object's `order` (its storage time), so that cursors survive a restart. */
  #clock = 0;
  /** This is the time of the newest change that was dropped from `#changes` for an erased stream. */
  #forgottenAt = 0;
  /** This checksum covers the listed items. */
  #checksum = 0;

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

  /** If a stored object caused the change, `order` is that object's storage time. */
  onChanged(stream: Stream, order = 0): void {
    this.#clock = Math.max(this.#clock + 1, order);
    stream.changedAt = this.#clock;
    this.#changes.push([this.#clock, stream]);
    this.shorten();
  }

  setListed(item: Item, isListed: boolean): void {
    if (item.isListed === isListed) return;
    item.isListed = isListed;
    this.#checksum = updatedChecksum(this.#checksum, item, isListed ? 1 : -1);
    this.onChanged(item.stream, item.deletion ?? item.order);
  }

  /**
   * Removes superseded changes and the oldest erased streams from `#changes`. Once erased streams outnumber live ones,
   * a full listing is cheaper for a device than a list of the changes.
   */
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
      cursor &&
      this.#hasChangesSinceCursor(cursor) &&
      (!isReloaded || cursor[3] === this.#checksumAt(cursor[1]));
    const [, after, goneAfter] = goesOn ? cursor : [0, 0, this.#clock];
    const streams: Listing['streams'][number][] = [];
    let next: Cursor = [this.#incarnation, this.#clock, this.#clock, this.#checksum];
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

  #hasChangesSinceCursor([, after, goneAfter]: Cursor): boolean {
    return Math.max(after, goneAfter) >= this.#forgottenAt;
  }

  /**
   * Recomputes the checksum of the listing as it was at time `at`. The result differs from the checksum in a cursor of
   * that time if items have been lost, restored, hidden or erased since.
   */
  #checksumAt(at: number): number {
    let sum = 0;
    for (const { items } of this.#streams.values())
      for (const item of items)
        if (item.order <= at && (item.isListed || (item.deletion ?? 0) > at))
          sum = updatedChecksum(sum, item, 1);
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

/** A stream that names a reader is visible only to that reader and to the uploading account. */
export function isFor(viewer: string, { reader, account }: Stream): boolean {
  return !reader || viewer === reader || viewer === account;
}

function isListed({ items }: Stream): boolean {
  for (const item of items) if (item.isListed) return true;
  return false;
}

/** The CRC is mixed in because `order` values lie close together, so that their sums alone would often collide. */
function updatedChecksum(sum: number, { order, crc }: Item, sign: 1 | -1): number {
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
