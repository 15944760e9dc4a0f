// [BOX-2] Represents one pool's namespace in the mailbox, or its backup: keeps what the server has listed, and sends
// the requests that read and change the namespace. Nothing from the server is trusted.

import { SerialQueue } from '@rockpool/async/serial-queue';
import { type Bytes, equalBytes, type Ref, toHex } from '@rockpool/protocol';
import {
  BACKUP_ITEMS_MAX,
  BACKUP_PAGE_RANGES,
  BACKUP_STREAMS_MAX,
  MAILBOX_SLICES_MAX,
  MAILBOX_STREAMS_MAX,
} from '@rockpool/protocol/limits';
import {
  type BackupAnswer,
  type BackupItem,
  type BackupRequest,
  type MailboxAnswer,
  type MailboxItem,
  type MailboxRequest,
  type MailboxRequestName,
  type MailboxStream,
  mergeRanges,
  type Range,
} from '@rockpool/protocol/mailbox';
import type { Scope } from '../base/scope.ts';
import type { OpenPool } from '../pool/open-pool.ts';
import type { Place } from './cipher.ts';
import { READ_AHEAD_BYTES_MAX, READ_PAGES_MAX } from './limits.ts';
import type { MailboxService } from './service.ts';
import { NotNow } from './task.ts';

export interface Stream extends Omit<MailboxStream, 'kind'> {
  readonly kind: Place['kind'];
  /** Only a backup's listing has this field. */
  readonly writtenMs?: number;
  /** The id is unique within the namespace. */
  readonly id: string;
}

/** A slice is a range of a stream to read or drop. */
export interface Slice {
  readonly stream: Stream;
  readonly range: Range;
}

export interface Item extends Place {
  readonly data: Bytes;
}

export interface SliceAnswer<P> {
  readonly slice: P;
  readonly items: readonly Item[];
  /** This is false if further items of the slice did not fit into the answer. */
  readonly isComplete: boolean;
}

/** A backup accepts no `lifeMs`, and a mailbox accepts no `writtenMs`. */
export type NewItem = Item & Partial<Pick<MailboxItem, 'lifeMs'>> & Omit<BackupItem, 'kind'>;

type Listing = MailboxAnswer<'look'> | BackupAnswer<'look'>;

/** Collects the pages of one listing that have arrived so far. */
interface ListingInProgress {
  /** The next page begins at this cursor. */
  cursor: Bytes | undefined;
  isWhole: boolean;
  isReloaded: boolean;
  /** A stream without ranges has been deleted. */
  readonly streams: Map<string, Stream>;
  /** Counts the ranges listed so far, so that a server cannot make the listing endless. */
  ranges: number;
}

/** A stream has this version if this device has changed it and has not seen it in a listing since. */
export const UNLISTED = -1;

export class Namespace {
  streams = new Map<string, Stream>();
  switch: MailboxAnswer<'look'>['switch'];
  limit: BackupAnswer<'look'>['limit'];
  /** [BKP-19] This is the free space that the last listing reported. */
  freeBytes: number | undefined;
  /** The cursor is undefined until the first listing. */
  cursor: Bytes | undefined;
  /**
   * This is called with the id of each stream that is added to, changed in or removed from `streams`. It is not called
   * when the whole map is replaced.
   */
  onStream: (id: string) => void = () => {};
  /**
   * This is called for each answer to a `look` request, with whether the answer lists everything from scratch and with
   * the streams that were deleted.
   */
  onAnswer: (isWhole: boolean, gone: readonly Stream[]) => void = () => {};
  /** Returns the listing stored when the pool was last open. The first listing continues from its cursor. */
  loadStored: (() => Promise<{ cursor: Bytes; streams: Stream[] } | undefined>) | undefined;
  readonly #service: MailboxService;
  readonly #kinds: BackupRequest<'look'>['kinds'] | undefined;
  readonly #pool: Ref;
  readonly #account: Bytes;
  readonly #onListed: () => void;
  /** Once the scope is closed, all work fails at its next request or answer. */
  readonly #scope: Scope;
  readonly #listings = new SerialQueue();
  /** Collects the items that were uploaded during a `look` request, whose answer may not list them. */
  #putMeanwhile: NewItem[] | undefined;
  /**
   * The pages of the listing in progress. They survive a failed request, so that a long listing resumes instead of
   * starting over on a bad connection or under the rate limit.
   */
  #pages: ListingInProgress | undefined;

  /** The answers that `readAhead` has prefetched. A changed stream is a new object, which invalidates its answer. */
  #prefetched: WeakMap<Stream, SliceAnswer<Slice>> | undefined;

  /** With `backupKinds`, the instance represents the pool's backup and lists only streams of those kinds. */
  constructor(
    service: MailboxService,
    openPool: Pick<OpenPool, 'ref' | 'scope' | 'self'>,
    onListed: () => void,
    backupKinds?: BackupRequest<'look'>['kinds'],
  ) {
    this.#kinds = backupKinds;
    this.#service = service;
    this.#pool = openPool.ref;
    this.#scope = openPool.scope;
    this.#account = openPool.self.user[1];
    this.#onListed = onListed;
  }

  get isBackup(): boolean {
    return this.#kinds !== undefined;
  }

  async #ask<Name extends Exclude<MailboxRequestName, 'wait'>>(
    name: Name,
    request: object,
  ): Promise<MailboxAnswer<Name> | BackupAnswer<Name>> {
    if (this.#scope.isClosed) throw new NotNow('later');
    const answer = this.isBackup
      ? await this.#service.askBackup(this.#pool, name, request as BackupRequest<Name>)
      : await this.#service.ask(this.#pool, name, request as MailboxRequest<Name>);
    if (this.#scope.isClosed) throw new NotNow('later');
    return answer;
  }

  /** Returns this account's stream with the given kind and name. */
  own(kind: Stream['kind'], name: Bytes): Stream | undefined {
    return this.streams.get(idOf({ account: this.#account, kind, name }));
  }

  ofKind(kind: Stream['kind']): readonly Stream[] {
    return [...this.streams.values()].filter((stream) => stream.kind === kind);
  }

  list(): Promise<void> {
    return this.#listings.run(() => this.#listAll());
  }

  /**
   * [BKP-13] The listing is applied only after its last page, because code that saw a partial listing would upload the
   * rest again.
   */
  async #listAll(): Promise<void> {
    const stored = !(this.cursor || this.#pages) && this.loadStored && (await this.loadStored());
    const pages = this.#pages ?? {
      cursor: stored ? stored.cursor : this.cursor,
      isWhole: !!stored,
      isReloaded: false,
      streams: new Map(stored ? stored.streams.map((it) => [it.id, it]) : []),
      ranges: 0,
    };
    for (;;) {
      const { cursor } = pages;
      const meanwhile: NewItem[] = [];
      this.#putMeanwhile = meanwhile;
      const request = {
        v: 1,
        ...(cursor && { cursor }),
        ...(this.#kinds && { kinds: this.#kinds, paged: 1 }),
      };
      const answer = await this.#ask('look', request).finally(() => {
        this.#putMeanwhile = undefined;
      });
      this.onAnswer(answer.whole === 1, addPage(pages, answer));
      this.#pages = pages;
      if (!('more' in answer)) {
        if (!this.#mayHaveLostPuts(pages)) {
          // If this device uploaded items during the request, the cursor does not advance. The next listing then shows
          // whether the server really has those items.
          this.cursor = meanwhile.length === 0 ? answer.cursor : cursor;
          return this.#applyListing(pages, answer, meanwhile);
        }
        pages.cursor = undefined;
      }
      // No honest backup lists more than this, even counting all deleted streams.
      if (pages.ranges > 2 * BACKUP_ITEMS_MAX || pages.streams.size > 2 * BACKUP_STREAMS_MAX) {
        this.#pages = undefined;
        throw new NotNow('down');
      }
    }
  }

  /**
   * [BKP-14] After a restart or failover, the server verifies only that it still has what was listed up to the cursor.
   * What this device uploaded after that may be lost, unless the answer lists its stream as changed.
   */
  #mayHaveLostPuts({ isWhole, isReloaded, streams }: ListingInProgress): boolean {
    const isLost = ({ id, version }: Stream) => version === UNLISTED && !streams.has(id);
    return isReloaded && !isWhole && [...this.streams.values()].some(isLost);
  }

  #applyListing(
    { isWhole, streams }: ListingInProgress,
    last: Listing,
    meanwhile: readonly NewItem[],
  ): void {
    this.#pages = undefined;
    // No honest mailbox lists more than `streamsMax` streams.
    const streamsMax = this.isBackup ? BACKUP_STREAMS_MAX : MAILBOX_STREAMS_MAX;
    if (isWhole || this.streams.size > streamsMax) this.streams = new Map();
    for (const [id, stream] of streams)
      this.#set(id, stream.ranges.length > 0 ? stream : undefined);
    this.#addUploadedToListing(meanwhile);
    this.switch = last.switch;
    this.limit = 'limit' in last ? last.limit : undefined;
    this.freeBytes = 'room' in last ? last.room : undefined;
    this.#onListed();
  }

  /**
   * Adds a stream that was loaded on demand from this device's cached listing. If the server has listed the stream in
   * the meantime, that newer version is kept.
   */
  addStored(stream: Stream): void {
    if (!this.streams.has(stream.id)) this.#set(stream.id, stream);
  }

  #set(id: string, stream: Stream | undefined): void {
    if (stream) this.streams.set(id, stream);
    else this.streams.delete(id);
    this.onStream(id);
  }

  /**
   * Prefetches in one batch what a pool reads first after opening: wrapped keys, devices' statuses, the last item of
   * each record stream of this account, and the `further` slices. Items in the local cache `stored` are not requested,
   * and `read` returns them at once. Resolves with the items of all key and status streams, cached or fetched.
   */
  async readAhead(
    stored: {
      has(stream: Stream): boolean;
      itemsOf(stream: Stream): readonly Item[] | undefined;
    },
    further: readonly Slice[] = [],
  ) {
    const whole = new Map<Stream, readonly Item[]>();
    if (this.#prefetched !== undefined) return whole;
    this.#prefetched = new WeakMap();
    const ends = this.ofKind('records')
      .filter((stream) => equalBytes(stream.account, this.#account) && endOf(stream) > 0)
      .filter((stream) => !stored.has(stream))
      .map((stream): Slice => ({ stream, range: [endOf(stream) - 1, endOf(stream)] }));
    const small = [...this.ofKind('key'), ...this.ofKind('status')].map(allItemsOf);
    const known = small.flatMap((slice) => {
      const items = stored.itemsOf(slice.stream);
      return items ? [{ slice, items, isComplete: true }] : [];
    });
    const slices = [...small.filter(({ stream }) => !stored.itemsOf(stream)), ...ends, ...further];
    const keep = (answer: SliceAnswer<Slice>) => {
      const { slice, items, isComplete } = answer;
      if (isComplete) this.#prefetched?.set(slice.stream, answer);
      if (isComplete && slice.stream.kind !== 'records') whole.set(slice.stream, items);
    };
    for (const answer of known) keep(answer);
    for (const answer of await this.#firstAnswersTo(slices)) keep(answer);
    return whole;
  }

  /**
   * Returns only the first answer for each slice, up to READ_AHEAD_BYTES_MAX in total. What is left out is not cached,
   * and so is downloaded again whenever the pool opens.
   */
  async #firstAnswersTo(slices: readonly Slice[]): Promise<readonly SliceAnswer<Slice>[]> {
    const asked = new Set(slices);
    const answers: SliceAnswer<Slice>[] = [];
    let bytes = 0;
    for await (const answer of this.readSlices(slices)) {
      if (asked.has(answer.slice)) answers.push(answer);
      for (const { data } of answer.items) bytes += data.length;
      if (bytes > READ_AHEAD_BYTES_MAX) break;
    }
    return answers;
  }

  /** Returns the prefetched answers for the leading slices in `slices`. Each answer is returned only once. */
  #takePrefetched<P extends Slice>(slices: readonly P[]): readonly SliceAnswer<P>[] {
    const taken: SliceAnswer<P>[] = [];
    for (const slice of slices) {
      const answer = this.#prefetched?.get(slice.stream);
      if (answer === undefined || `${answer.slice.range}` !== `${slice.range}`) break;
      this.#prefetched?.delete(slice.stream);
      taken.push({ ...answer, slice });
    }
    return taken;
  }

  /** Makes at most one request. The result covers at least some of the first slice. */
  async read<P extends Slice>(all: readonly P[]): Promise<readonly SliceAnswer<P>[]> {
    const ahead = this.#scope.isClosed ? [] : this.#takePrefetched(all);
    if (ahead.length > 0) return ahead;
    const slices = all.slice(0, MAILBOX_SLICES_MAX);
    const { items, more } = await this.#ask('read', {
      v: 1,
      parts: slices.map(sliceOf),
    });
    const bySlice = Map.groupBy(items, ([place]) => place);
    const last = more === 1 ? (items.at(-1)?.[0] ?? 0) : slices.length;
    return slices.slice(0, last + 1).map((slice, place) => {
      const { kind, name } = slice.stream;
      const inRange = (bySlice.get(place) ?? [])
        .map(([, from, to, data]) => ({ kind, name, from, to, data }))
        .filter(({ from, to }) => from < to && from < slice.range[1] && to > slice.range[0]);
      // A slice without any item counts as complete, so that no answer can make the caller ask for ever.
      return { slice, items: inRange, isComplete: place < last || inRange.length === 0 };
    });
  }

  /** Yields all items of the given streams, which should be small. */
  async *readAll(streams: readonly Stream[]): AsyncIterable<readonly [Stream, readonly Item[]]> {
    for await (const { slice, items } of this.readSlices(streams.map(allItemsOf)))
      yield [slice.stream, items];
  }

  /** Yields the items of the given slices, using as many requests as needed. */
  async *readSlices<P extends Slice>(all: readonly P[]): AsyncIterable<SliceAnswer<P>> {
    let slices = all;
    const pagesMax = READ_PAGES_MAX + Math.floor(all.length / MAILBOX_SLICES_MAX);
    for (let page = 0; slices.length > 0 && page < pagesMax; page++) {
      const answers = await this.read(slices);
      const rest: P[] = [];
      for (const { slice, items, isComplete } of answers) {
        yield { slice, items, isComplete };
        const from = Math.max(...items.map(({ to }) => to));
        if (!isComplete && from < slice.range[1])
          rest.push({ ...slice, range: [from, slice.range[1]] });
      }
      slices = [...rest, ...slices.slice(answers.length)];
    }
  }

  async put(items: readonly NewItem[]): Promise<void> {
    const sent = items.map(({ lifeMs, writtenMs, ...item }) =>
      this.isBackup ? { ...item, ...(writtenMs && { writtenMs }) } : { ...item, lifeMs },
    );
    await this.#ask('put', { v: 1, items: sent, ...(this.isBackup && { paged: 1 }) });
    this.#putMeanwhile?.push(...items);
    this.#addUploadedToListing(items);
  }

  async drop(slices: readonly Slice[]): Promise<void> {
    await this.#drop(slices);
    // The server drops whole items, which may extend beyond the slices, so only a new listing shows what is left.
    await this.list();
  }

  /** Drops whole streams. The outcome is known, so unlike `drop` this avoids listing the namespace again. */
  async dropStreams(streams: readonly Stream[]): Promise<void> {
    await this.#drop(streams.map(allItemsOf));
    for (const { id } of streams) this.#set(id, undefined);
  }

  async #drop(slices: readonly Slice[]): Promise<void> {
    for (let at = 0; at < slices.length; at += MAILBOX_SLICES_MAX) {
      const some = slices.slice(at, at + MAILBOX_SLICES_MAX).map(sliceOf);
      await this.#ask('drop', { v: 1, parts: some });
    }
  }

  async setSwitch(request: MailboxRequest<'switch'>): Promise<void> {
    await this.#ask('switch', request);
    await this.list();
  }

  /** Adds this device's uploaded items to the local listing, so that the view can show them without another request. */
  #addUploadedToListing(items: readonly NewItem[]): void {
    for (const { kind, name, from, to } of items) {
      const stream = { account: this.#account, kind, name };
      const id = idOf(stream);
      const ranges = mergeRanges([...(this.streams.get(id)?.ranges ?? []), [from, to]]);
      this.#set(id, { ...stream, id, ranges, version: UNLISTED });
    }
  }
}

/** Returns the streams that the page reports as deleted. */
function addPage(pages: ListingInProgress, answer: Listing): readonly Stream[] {
  if (answer.whole === 1) pages.streams.clear();
  pages.isWhole ||= answer.whole === 1;
  pages.isReloaded ||= 'reloaded' in answer;
  pages.cursor = answer.cursor;
  let ranges = 0;
  const gone: Stream[] = [];
  for (const stream of answer.streams) {
    const id = idOf(stream);
    pages.streams.set(id, { ...stream, id, ranges: mergeRanges(stream.ranges) });
    if (stream.ranges.length === 0) gone.push({ ...stream, id });
    ranges += stream.ranges.length;
  }
  // Every page counts as at least a full page, so empty pages cannot go on for ever. An honest page is full unless it
  // is the last.
  pages.ranges += Math.max(ranges, BACKUP_PAGE_RANGES);
  return gone;
}

export function allItemsOf(stream: Stream): Slice {
  return { stream, range: [0, endOf(stream)] };
}

/** Returns the number after the stream's last item, or 0 if `stream` is undefined. */
export function endOf(stream: Stream | undefined): number {
  return stream?.ranges.at(-1)?.[1] ?? 0;
}

export function idOf({ account, kind, name }: Pick<Stream, 'account' | 'kind' | 'name'>): string {
  return `${toHex(account)}/${kind}/${toHex(name)}`;
}

function sliceOf({ stream: { account, kind, name }, range: [from, to] }: Slice) {
  return { account, kind, name, from, to };
}
