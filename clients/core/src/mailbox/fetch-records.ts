// [BOX-11] Fetches the records that this device lacks, and passes them to the pool, which verifies them.

import {
  decodeAnyRecord,
  equalBytes,
  isOfSecondLog,
  recordHash,
  toHex,
  type WireRecord,
} from '@rockpool/protocol';
import { mergeRanges, type Range, rangesWithout } from '@rockpool/protocol/mailbox';
import type { OpenPool } from '../pool/open-pool.ts';
import { deviceOf, logKeyOf, type StoredRecord } from '../records/logs/device-log.ts';
import { decoded, recordsSchema } from './forms.ts';
import { FreshChains } from './fresh-chains.ts';
import { RECORDS_STORED_AT_ONCE, STATUS_FAULTS_MAX } from './limits.ts';
import {
  endOf,
  type Item,
  type Namespace,
  type Slice,
  type SliceAnswer,
  type Stream,
} from './namespace.ts';
import type { Source, StreamIndex } from './stream-index.ts';
import { NotNow } from './task.ts';

export type LogSlice = Slice & Source & { readonly logKey: string };

/**
 * Records the ranges that this device has requested from one stream. A range is not requested again until the log or
 * the stream changes.
 */
interface RequestedRanges {
  /** The first seq that the log lacked when the ranges were requested. */
  readonly neededFrom: number;
  ranges: readonly Range[];
  /** Keeps the ranges that did not arrive or could not be decrypted, and the stream's version at that time. */
  failed?: { readonly version: number; readonly ranges: readonly Range[] } | undefined;
}

export class RecordFetcher {
  /**
   * This device's records that differ from the mailbox's record at the same position, by log key. They go into this
   * device's status, so that their authors notice that their logs have forked.
   */
  readonly contradicting = new Map<string, StoredRecord>();
  readonly #openPool: OpenPool;
  readonly #namespace: Namespace;
  readonly #index: StreamIndex;
  /** The map's keys are stream ids. */
  readonly #asked = new Map<string, RequestedRanges>();
  /** The set has the streams of this device's own logs that have been compared with the local logs. */
  readonly #compared = new Set<string>();
  /** The set has the streams whose records could not be verified, because a chain lacks entries. */
  readonly #unverified = new Set<string>();
  /** The first request of the next `fetch`, which is sent ahead of time. */
  #prefetchedAnswers: Promise<readonly SliceAnswer<LogSlice>[]> | undefined;

  constructor(openPool: OpenPool, namespace: Namespace, index: StreamIndex) {
    this.#openPool = openPool;
    this.#namespace = namespace;
    this.#index = index;
  }

  /**
   * [BOX-14] Compares this device's logs with their copies on the server, to notice records lost in a restore of its
   * disk. Lengths could match by chance, so the newest record is compared. To save a round trip, the first request of
   * `fetch` is sent meanwhile. `readingEnds` resolves when the namespace has prefetched the streams' last items.
   */
  async compareOwnLogs(
    wasCompared = (_: Stream) => false,
    readingEnds?: Promise<unknown>,
  ): Promise<void> {
    this.#prefetchedAnswers = this.#readNext();
    // The rejection is ignored here, because `fetch` awaits the same promise and reports it.
    this.#prefetchedAnswers?.catch(() => {});
    await readingEnds;
    const ownIds = this.#openPool.logs.idsOf(this.#openPool.deviceId);
    let slices = this.#index
      .logKeys()
      .filter((logKey) => ownIds.includes(deviceOf(logKey)))
      .flatMap((logKey) => this.#index.ofLog(logKey).map((source) => ({ ...source, logKey })))
      .filter(({ stream }) => !this.#compared.has(stream.id) && !wasCompared(stream))
      .map((it): LogSlice => ({ ...it, range: [endOf(it.stream) - 1, endOf(it.stream)] }));
    while (slices.length > 0) {
      const answers = await this.#namespace.read(slices);
      for (const answer of answers) await this.#compare(answer);
      slices = slices.slice(answers.length);
    }
  }

  async #compare(answer: SliceAnswer<LogSlice>): Promise<void> {
    const { stream, logKey } = answer.slice;
    const newest = (await this.#open(answer)).records.at(-1);
    const signed = newest && decodeAnyRecord(newest.record);
    if (signed?.ok) {
      const [stored] = await this.#openPool.logs.reader.readAt([[logKey, signed.value.header.seq]]);
      // The whole stream is read, so that the logs are split at the first record that differs.
      if (stored === undefined || !equalBytes(stored.id, recordHash(signed.value.headerBytes))) {
        for await (const [, items] of this.#namespace.readAll([stream])) {
          await this.#receive(answer.slice, (await this.#open({ ...answer, items })).records);
        }
      }
    }
    this.#compared.add(stream.id);
  }

  /** Returns whether `fetch` has something to request. */
  get isBehind(): boolean {
    return this.#nextSlices().length > 0;
  }

  /** Resolves with false if some records cannot be verified until this device has fetched newer chain entries. */
  async fetch(): Promise<boolean> {
    for (const id of this.#asked.keys()) {
      if (this.#unverified.has(id) || !this.#namespace.streams.has(id)) this.#asked.delete(id);
    }
    this.#unverified.clear();
    const ahead = this.#prefetchedAnswers;
    this.#prefetchedAnswers = undefined;
    for (
      let reading = ahead ?? this.#readNext();
      reading !== undefined;
      reading = this.#readNext()
    ) {
      const answers = await reading;
      const opened = await Promise.all(answers.map((answer) => this.#applyAnswer(answer)));
      // Second logs go first, because their settings, deletions and edits affect how messages are shown.
      const isSecond = ([, [first]]: (typeof opened)[number]) =>
        Number(first && isOfSecondLog(first.record));
      for (const [slice, records] of opened.sort((a, b) => isSecond(b) - isSecond(a))) {
        await this.#receive(slice, records);
      }
    }
    return this.#unverified.size === 0;
  }

  /**
   * Returns true if the last `fetch` left records unverified and no node currently delivers their chains. Records that
   * stay unverified although the chains can be read do not count, because waiting would not make them valid.
   */
  async lacksChains(): Promise<boolean> {
    const { members, ref } = this.#openPool;
    const streams = [...this.#unverified].flatMap((id) => this.#namespace.streams.get(id) ?? []);
    const users = streams.flatMap((it) => members.all().get(toHex(it.account)) ?? []);
    try {
      if (streams.length > 0)
        await new FreshChains(this.#openPool).read([ref, ...users.map(({ entry }) => entry.user)]);
      return false;
    } catch (cause) {
      if (cause instanceof NotNow) return true;
      throw cause;
    }
  }

  /** Returns undefined if there is nothing to request. */
  #readNext(): Promise<readonly SliceAnswer<LogSlice>[]> | undefined {
    const slices = this.#nextSlices();
    if (slices.length === 0) return undefined;
    return Promise.all([this.#namespace.read(slices), this.#readAuthors(slices)]).then(
      ([answers]) => answers,
    );
  }

  /** Returns the logs for which the mailbox lists needed records, but has not returned them in a form that decrypts. */
  failedLogs(): readonly string[] {
    const hasFailed = ({ stream }: Source, logKey: string) => {
      const { failed } = this.#asked.get(stream.id) ?? {};
      return (
        failed?.version === stream.version &&
        failed.ranges.some(([, to]) => to > this.#neededFrom(logKey))
      );
    };
    const logKeys = this.#index.logKeys();
    return logKeys.filter((key) => this.#index.ofLog(key).some((it) => hasFailed(it, key)));
  }

  /** Returns whether the mailbox has records of a log that lie beyond a gap on this device. */
  get hasGap(): boolean {
    return this.shortLogs().length > 0;
  }

  /** Returns the logs for which the mailbox lists more records than this device has. */
  shortLogs(): readonly string[] {
    const isShort = (logKey: string) =>
      this.#index
        .ofLog(logKey)
        .some(({ stream }) => this.#lengthOf(logKey) < this.#endOf(logKey, endOf(stream)));
    return this.#index.logKeys().filter(isShort);
  }

  /** Returns the records that one request for the slice yields, by seq. The records are neither verified nor stored. */
  async read(slice: LogSlice): Promise<ReadonlyMap<number, WireRecord | undefined>> {
    const [answer] = await this.#namespace.read([slice]);
    const { records = [], ranges = [] } = answer ? await this.#open(answer) : {};
    const seqs = ranges.flatMap(([from, to]) =>
      Array.from({ length: to - from }, (_, at) => from + at),
    );
    return new Map(seqs.map((seq, at) => [seq, records[at]]));
  }

  #lengthOf(logKey: string): number {
    return this.#openPool.logs.log(logKey)?.length ?? 0;
  }

  #endOf(logKey: string, listed: number): number {
    return Math.min(listed, this.#openPool.logs.endOf(logKey)?.count ?? listed);
  }

  #neededFrom(logKey: string): number {
    if (this.#openPool.logs.unconfirmed.seeksBranchOf(logKey)) return 0;
    return Math.min(this.#lengthOf(logKey), this.#openPool.logs.missingBodies.first(logKey));
  }

  /** Returns each log's earliest range that has not been requested, so that the log grows in order. */
  #nextSlices(): readonly LogSlice[] {
    return this.#index.logKeys().flatMap((logKey) => {
      const sources = this.#index.ofLog(logKey);
      const slicesOf = (layer: Source['layer'], from: number, without: readonly Range[]) =>
        sources
          .filter((source) => source.layer === layer)
          .flatMap((it) =>
            this.#unasked(it, logKey, from, without).map((range) => ({ ...it, logKey, range })),
          );
      const whole = slicesOf('whole', this.#neededFrom(logKey), []);
      const headers = slicesOf(
        'headers',
        this.#lengthOf(logKey),
        whole.map(({ range }) => range),
      );
      return [...whole, ...headers].sort((a, b) => a.range[0] - b.range[0]).slice(0, 1);
    });
  }

  #unasked(
    { stream }: Source,
    logKey: string,
    from: number,
    without: readonly Range[],
  ): readonly Range[] {
    const to = this.#endOf(logKey, endOf(stream));
    if (to <= from) return [];
    const { ranges, failed } = this.#askedOf(stream.id, logKey);
    const skipped = [
      ...without,
      ...ranges,
      ...(failed?.version === stream.version ? failed.ranges : []),
    ];
    return stream.ranges.flatMap(([start, end]) =>
      rangesWithout([Math.max(start, from), Math.min(end, to)], skipped),
    );
  }

  #askedOf(streamId: string, logKey: string): RequestedRanges {
    const [before, neededFrom] = [this.#asked.get(streamId), this.#neededFrom(logKey)];
    const asked =
      before?.neededFrom === neededFrom
        ? before
        : { neededFrom, ranges: [], failed: before?.failed };
    this.#asked.set(streamId, asked);
    return asked;
  }

  /**
   * If a log belongs to an unknown device, refreshes the chain of the account that uploaded it. Most likely that person
   * added the device while this device was offline.
   */
  async #readAuthors(slices: readonly LogSlice[]): Promise<void> {
    const { members, deps, ref } = this.#openPool;
    const unknown = slices.filter(({ logKey }) => members.device(deviceOf(logKey)) === undefined);
    const uploaders = unknown.flatMap(
      ({ stream }) => members.all().get(toHex(stream.account)) ?? [],
    );
    await Promise.all(uploaders.map(({ entry }) => deps.refreshChains(ref, entry.user)));
  }

  /** Decrypts an answer, and records which part of the requested range needs no further request. */
  async #applyAnswer(
    answer: SliceAnswer<LogSlice>,
  ): Promise<readonly [LogSlice, readonly WireRecord[]]> {
    const { slice, items, isComplete } = answer;
    const { records, ranges } = await this.#open(answer);
    const [from, to] = slice.range;
    // If no item decrypts, the whole slice is marked as failed, so that invalid items cannot cause endless requests.
    const answered: Range = [
      from,
      isComplete || ranges.length === 0 ? to : Math.min(to, Math.max(...items.map((it) => it.to))),
    ];
    const asked = this.#askedOf(slice.stream.id, slice.logKey);
    const { version } = slice.stream;
    const failedBefore = asked.failed?.version === version ? asked.failed.ranges : [];
    asked.ranges = mergeRanges([...asked.ranges, ...ranges]);
    asked.failed = {
      version,
      ranges: mergeRanges([...failedBefore, ...rangesWithout(answered, ranges)]),
    };
    return [slice, records];
  }

  /** Returns the records and the ranges of the items that decrypt and whose content matches their position. */
  async #open({ slice, items }: SliceAnswer<LogSlice>) {
    const opened = await Promise.all(
      items.map(async (item) => {
        const records = await recordsIn(item, slice);
        return records ? [{ records, range: [item.from, item.to] as const }] : [];
      }),
    );
    const valid = opened.flat();
    return {
      records: valid.flatMap(({ records }) => records),
      ranges: valid.map(({ range }) => range),
    };
  }

  async #receive({ stream, logKey, layer }: LogSlice, all: readonly WireRecord[]): Promise<void> {
    const { peers, logs, authors } = this.#openPool;
    const isFromAuthor = (key: string) => authors.userOf(deviceOf(key)) === toHex(stream.account);
    for (let at = 0; at < all.length; at += RECORDS_STORED_AT_ONCE) {
      const result = await peers.sync.receive(
        all.slice(at, at + RECORDS_STORED_AT_ONCE),
        isFromAuthor,
      );
      if (result.needsChains) this.#unverified.add(stream.id);
      const [stored] = result.contradicting;
      if (stored && this.contradicting.size < STATUS_FAULTS_MAX)
        this.contradicting.set(stored.logKey, stored);
    }
    // [CLI-21] If the author uploaded a record without its body, the body will never arrive. Waiting for it would hold
    // up the delivery receipts for later messages.
    if (layer !== 'whole' || !isFromAuthor(logKey)) return;
    const bare = all
      .filter(({ body }) => body === undefined)
      .map(({ record }) => decodeAnyRecord(record));
    const ids = bare.flatMap((signed) => (signed.ok ? [recordHash(signed.value.headerBytes)] : []));
    logs.missingBodies.giveUp(ids, (key) => key === logKey);
  }
}

/** Returns undefined unless the item decrypts and its records match the item's position. */
export async function recordsIn(item: Item, slice: LogSlice) {
  const records = decoded(await slice.key.cipher.open(item, item.data), recordsSchema);
  const isInPlace =
    records?.length === item.to - item.from && isAt(records[0], slice.logKey, item.from);
  return isInPlace ? records : undefined;
}

function isAt(wire: WireRecord | undefined, logKey: string, seq: number): boolean {
  const signed = wire && decodeAnyRecord(wire.record);
  if (!signed?.ok) return false;
  const { header } = signed.value;
  return header.seq === seq && logKeyOf(header.device, header.incarnation) === logKey;
}
