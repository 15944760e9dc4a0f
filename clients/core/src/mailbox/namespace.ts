// [BOX-2] One pool's box, or its backup: what the mailbox has listed, and the requests that read and change it. Nothing here is trusted.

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
import { SerialQueue } from '../base/serial-queue.ts';
import type { OpenPool } from '../pool/open-pool.ts';
import type { Place } from './cipher.ts';
import { READ_AHEAD_BYTES_MAX, READ_PAGES_MAX } from './limits.ts';
import type { MailboxService } from './service.ts';
import { NotNow } from './task.ts';

export interface Stream extends Omit<MailboxStream, 'kind'> {
  readonly kind: Place['kind'];
  /** Only a backup lists it. */
  readonly writtenMs?: number;
  /** Unique in the box. */
  readonly id: string;
}

/** A range of a stream to read or drop. */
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
  /** False if further items of the part did not fit into the answer. */
  readonly isComplete: boolean;
}

/** A backup takes no `lifeMs`, and a mailbox no `writtenMs`. */
export type NewItem = Item & Partial<Pick<MailboxItem, 'lifeMs'>> & Omit<BackupItem, 'kind'>;

type Listing = MailboxAnswer<'look'> | BackupAnswer<'look'>;

/** The pages of one listing, as far as they have come. */
interface Pages {
  /** Where the next page begins. */
  cursor: Bytes | undefined;
  isWhole: boolean;
  isReloaded: boolean;
  /** One without ranges has gone. */
  readonly streams: Map<string, Stream>;
  /** What they have cost, in ranges. */
  ranges: number;
}

/** The version of a stream that this device has changed and not seen listed since. */
export const UNLISTED = -1;

export class Namespace {
  streams = new Map<string, Stream>();
  switch: MailboxAnswer<'look'>['switch'];
  limit: BackupAnswer<'look'>['limit'];
  /** [BKP-19] As of the last look. */
  freeBytes: number | undefined;
  /** Undefined until the first look. */
  cursor: Bytes | undefined;
  /** Is told the id of each stream that enters, changes or leaves `streams`. It is not told when that map is replaced. */
  onStream: (id: string) => void = () => {};
  /** Is told of each answer to a look: whether it lists everything anew, and which streams have gone. */
  onAnswer: (isWhole: boolean, gone: readonly Stream[]) => void = () => {};
  /** Gives the listing of an earlier opening, from which the first look goes on. */
  loadStored: (() => Promise<{ cursor: Bytes; streams: Stream[] } | undefined>) | undefined;
  readonly #service: MailboxService;
  readonly #kinds: BackupRequest<'look'>['kinds'] | undefined;
  readonly #pool: Ref;
  readonly #account: Bytes;
  readonly #onListed: () => void;
  /** Once it is closed, all work fails at its next request or answer. */
  readonly #scope: Scope;
  readonly #listings = new SerialQueue();
  /** What was put while a look was under way, whose answer may not list it. */
  #putMeanwhile: NewItem[] | undefined;
  /** They outlast a failed request, so that a long listing ends also on a bad line, or under the limit on requests. */
  #pages: Pages | undefined;

  /** The whole answers that `readAhead` has got. A stream is replaced when it changes, which ends its answer. */
  #ahead: WeakMap<Stream, SliceAnswer<Slice>> | undefined;

  /** With `backupKinds` it is the pool's backup, of which it lists the streams of these kinds. */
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

  /** The stream of this account with that name. */
  own(kind: Stream['kind'], name: Bytes): Stream | undefined {
    return this.streams.get(idOf({ account: this.#account, kind, name }));
  }

  ofKind(kind: Stream['kind']): readonly Stream[] {
    return [...this.streams.values()].filter((stream) => stream.kind === kind);
  }

  list(): Promise<void> {
    return this.#listings.run(() => this.#listAll());
  }

  /** [BKP-13] Nothing changes before the last page, because whoever saw a part of the listing would upload the rest again. */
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
          // With the earlier cursor, the next look says what has really become of the items that were put meanwhile.
          this.cursor = meanwhile.length === 0 ? answer.cursor : cursor;
          return this.#applyListing(pages, answer, meanwhile);
        }
        pages.cursor = undefined;
      }
      // No honest backup lists more, even with all the streams that have gone.
      if (pages.ranges > 2 * BACKUP_ITEMS_MAX || pages.streams.size > 2 * BACKUP_STREAMS_MAX) {
        this.#pages = undefined;
        throw new NotNow('down');
      }
    }
  }

  /**
   * [BKP-14] A server that has reloaded the backup checks the cursor only against what it had listed. So a stream that this device
   * has uploaded since may be lost, unless the answer lists it as changed.
   */
  #mayHaveLostPuts({ isWhole, isReloaded, streams }: Pages): boolean {
    const isLost = ({ id, version }: Stream) => version === UNLISTED && !streams.has(id);
    return isReloaded && !isWhole && [...this.streams.values()].some(isLost);
  }

  #applyListing({ isWhole, streams }: Pages, last: Listing, meanwhile: readonly NewItem[]): void {
    this.#pages = undefined;
    // No honest mailbox lists more streams than that.
    const streamsMax = this.isBackup ? BACKUP_STREAMS_MAX : MAILBOX_STREAMS_MAX;
    if (isWhole || this.streams.size > streamsMax) this.streams = new Map();
    for (const [id, stream] of streams)
      this.#set(id, stream.ranges.length > 0 ? stream : undefined);
    this.#list(meanwhile);
    this.switch = last.switch;
    this.limit = 'limit' in last ? last.limit : undefined;
    this.freeBytes = 'room' in last ? last.room : undefined;
    this.#onListed();
  }

  /** Adds a stream from a part of the stored listing that the first look did not get. What has been listed since is newer. */
  addStored(stream: Stream): void {
    if (!this.streams.has(stream.id)) this.#set(stream.id, stream);
  }

  #set(id: string, stream: Stream | undefined): void {
    if (stream) this.streams.set(id, stream);
    else this.streams.delete(id);
    this.onStream(id);
  }

  /**
   * Asks together for what a room reads first: grants, statuses, the ends of this account's logs, and `further` parts. Resolves with the items
   * of the grants and statuses, including those that were stored. `read` has the stored ones at once.
   */
  async readAhead(
    stored: {
      has(stream: Stream): boolean;
      itemsOf(stream: Stream): readonly Item[] | undefined;
    },
    further: readonly Slice[] = [],
  ) {
    const whole = new Map<Stream, readonly Item[]>();
    if (this.#ahead !== undefined) return whole;
    this.#ahead = new WeakMap();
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
      if (isComplete) this.#ahead?.set(slice.stream, answer);
      if (isComplete && slice.stream.kind !== 'records') whole.set(slice.stream, items);
    };
    for (const answer of known) keep(answer);
    for (const answer of await this.#firstAnswersTo(slices)) keep(answer);
    return whole;
  }

  /** Leaves out the continuations of parts. What is not read here is not stored, and so is read again at each opening. */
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

  /** The answers that were read ahead for the first of these parts. Each is given once. */
  #takeAhead<P extends Slice>(slices: readonly P[]): readonly SliceAnswer<P>[] {
    const taken: SliceAnswer<P>[] = [];
    for (const slice of slices) {
      const answer = this.#ahead?.get(slice.stream);
      if (answer === undefined || `${answer.slice.range}` !== `${slice.range}`) break;
      this.#ahead?.delete(slice.stream);
      taken.push({ ...answer, slice });
    }
    return taken;
  }

  /** At most one request. It answers at least the first part, or some of it. */
  async read<P extends Slice>(all: readonly P[]): Promise<readonly SliceAnswer<P>[]> {
    const ahead = this.#scope.isClosed ? [] : this.#takeAhead(all);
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
      // Without an item the part counts as whole, so that no answer can make its reader ask for ever.
      return { slice, items: inRange, isComplete: place < last || inRange.length === 0 };
    });
  }

  /** Yields all items of these streams. It is meant for small ones. */
  async *readAll(streams: readonly Stream[]): AsyncIterable<readonly [Stream, readonly Item[]]> {
    for await (const { slice, items } of this.readSlices(streams.map(allItemsOf)))
      yield [slice.stream, items];
  }

  /** Yields the items of these parts, with as many requests as that takes. */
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
    this.#list(items);
  }

  async drop(slices: readonly Slice[]): Promise<void> {
    await this.#drop(slices);
    // Only the mailbox knows how far the dropped items reached.
    await this.list();
  }

  /** Needs no look, which would list the whole box. */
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

  /** Lists what this device has put, so that the view can say so without another request. */
  #list(items: readonly NewItem[]): void {
    for (const { kind, name, from, to } of items) {
      const stream = { account: this.#account, kind, name };
      const id = idOf(stream);
      const ranges = mergeRanges([...(this.streams.get(id)?.ranges ?? []), [from, to]]);
      this.#set(id, { ...stream, id, ranges, version: UNLISTED });
    }
  }
}

/** Returns the streams that have gone. */
function addPage(pages: Pages, answer: Listing): readonly Stream[] {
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
  // An honest page is full unless it is the last, so empty pages cannot go on for ever.
  pages.ranges += Math.max(ranges, BACKUP_PAGE_RANGES);
  return gone;
}

export function allItemsOf(stream: Stream): Slice {
  return { stream, range: [0, endOf(stream)] };
}

/** The number after the stream's last item; 0 without a stream. */
export function endOf(stream: Stream | undefined): number {
  return stream?.ranges.at(-1)?.[1] ?? 0;
}

export function idOf({ account, kind, name }: Pick<Stream, 'account' | 'kind' | 'name'>): string {
  return `${toHex(account)}/${kind}/${toHex(name)}`;
}

function sliceOf({ stream: { account, kind, name }, range: [from, to] }: Slice) {
  return { account, kind, name, from, to };
}
