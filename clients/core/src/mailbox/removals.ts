// [BOX-20] A removal ends the removed author's logs at the lengths that the remover had. This finds later records of
// those logs in the mailbox, and has them kept or put to the person for a ruling.

import {
  array,
  bytes,
  encodeCbor,
  isOfSecondLog,
  map,
  oneOf,
  toHex,
  type WireRecord,
} from '@rockpool/protocol';
import { MAILBOX_ITEM_LIFE_MAX_MS, MAILBOX_STREAMS_MAX } from '@rockpool/protocol/limits';
import type { OpenPool } from '../pool/open-pool.ts';
import { UNCONFIRMED_RECORDS_MAX } from '../pool/removal/limits.ts';
import { applyWitnessedRules } from '../pool/removal/witnessed-rules.ts';
import { deviceOf, type LogLength } from '../records/logs/device-log.ts';
import type { RecordFetcher } from './fetch-records.ts';
import { decoded, TAG_BYTES } from './forms.ts';
import { endOf, type Namespace, type Stream } from './namespace.ts';
import { tagOf } from './statuses.ts';
import type { Source, StreamIndex } from './stream-index.ts';

const rowSchema = map({ v: oneOf(1), streams: array(bytes(TAG_BYTES), MAILBOX_STREAMS_MAX) });

export class Removals {
  readonly #openPool: OpenPool;
  readonly #namespace: Namespace;
  readonly #index: StreamIndex;
  readonly #fetcher: RecordFetcher;
  /** A fingerprint of the logs and streams at the last `review`, which is skipped while they stay the same. */
  #lastReviewKey = '';
  /**
   * Maps a log key to the seq up to which the mailbox's copy of the log was searched for changes of the pool's
   * settings, so that no record is searched twice.
   */
  readonly #searched = new Map<string, number>();

  constructor(
    openPool: OpenPool,
    namespace: Namespace,
    index: StreamIndex,
    fetcher: RecordFetcher,
  ) {
    this.#openPool = openPool;
    this.#namespace = namespace;
    this.#index = index;
    this.#fetcher = fetcher;
  }

  /**
   * Stores the namespace's listing before the member `user` (hex) is removed, to tell later which records were already
   * there. It covers everybody's streams, because this device may lack the key that reveals whose log a stream has.
   */
  saveListing(user: string): void {
    const streams = this.#namespace
      .ofKind('records')
      .slice(0, MAILBOX_STREAMS_MAX)
      .map(streamFingerprint);
    if (streams.length === 0) return;
    this.#openPool.deps.writer.putUnawaited(this.#rowKey(user), encodeCbor({ v: 1, streams }));
  }

  /** Deletes the listings whose items have all expired. */
  async forgetOldListings(): Promise<void> {
    const { deps, ref, members } = this.#openPool;
    const prefix = this.#rowKey('');
    for (const [key] of await deps.platform.store.list(prefix)) {
      const user = key.slice(prefix.length);
      const ended = members.state.former?.findLast((it) => toHex(it.user[1]) === user);
      const endedMs = ended && deps.chains.pool(ref)?.entries[ended.endedSeq]?.time;
      const isOld = deps.session.nowMs() > (endedMs ?? Infinity) + MAILBOX_ITEM_LIFE_MAX_MS;
      // A current member's listing is kept, because it may belong to a removal that is in progress.
      if (isOld && !members.all().has(user)) deps.writer.putUnawaited(key, undefined);
    }
  }

  #rowKey(user: string): string {
    return `mailboxListed/${this.#openPool.id}/${user}`;
  }

  /**
   * Handles the mailbox's records beyond the end of a removed author's log. Those uploaded before the removal are
   * accepted, and the person is asked about the others.
   */
  async review(): Promise<void> {
    const { review } = this.#openPool;
    for (const logKey of this.#index.logKeys()) await this.#downloadRules(logKey);
    const endOfLog = (logKey: string) => review.openEndOf(logKey)?.count ?? Infinity;
    const all = (logKey: string) => this.#index.ofLog(logKey);
    const logKeys = this.#index.logKeys().filter((key) => lengthIn(all(key)) > endOfLog(key));
    const state = logKeys
      .flatMap((key) => [
        endOfLog(key),
        ...all(key).map(({ stream }) => toHex(streamFingerprint(stream))),
      ])
      .join();
    if (state === this.#lastReviewKey) return;
    const listed = new Map<string, readonly Source[]>();
    for (const logKey of logKeys) listed.set(logKey, await this.#listedBefore(logKey));
    await this.#keepListed(listed);
    const read = (logKey: string, from: number) => this.#read(logKey, all(logKey), from);
    const claims = logKeys.map((key): LogLength => [key, lengthIn(all(key))]);
    await review.readFrom({ user: undefined, read }, claims);
    this.#lastReviewKey = state;
  }

  /**
   * Accepts the records in the streams that predate the removal. Those streams can have gaps, because only records that
   * somebody lacked are uploaded. Gaps are filled from any stream, even one that was uploaded later.
   */
  #keepListed(listed: ReadonlyMap<string, readonly Source[]>): Promise<void> {
    const proofs = new WeakSet<WireRecord>();
    const read = async (logKey: string, from: number) => {
      const sources = listed.get(logKey) ?? [];
      const page = await this.#read(logKey, sources, from);
      for (const wire of page) proofs.add(wire);
      if (page.length > 0) return page;
      const next = Math.min(...startsIn(sources).filter((start) => start > from));
      return (await this.#read(logKey, this.#index.ofLog(logKey), from)).slice(0, next - from);
    };
    const claims = [...listed].map(([key, sources]): LogLength => [key, lengthIn(sources)]);
    return this.#openPool.review.keepProven({ user: undefined, read }, claims, (it) =>
      proofs.has(it),
    );
  }

  /** [REC-18] Applies settings beyond the log's end that hide the history or set a retention limit. */
  async #downloadRules(logKey: string): Promise<void> {
    const { logs } = this.#openPool;
    const end = logs.ends.removalEndOf(logKey)?.count;
    if (end === undefined || logs.ends.isDisowned(logKey)) return;
    const sources = this.#index.ofLog(logKey);
    const upTo = Math.min(lengthIn(sources), end + UNCONFIRMED_RECORDS_MAX);
    for (let at = Math.max(end, this.#searched.get(logKey) ?? 0); at < upTo; ) {
      const page = await this.#read(logKey, sources, at);
      if (page[0] === undefined) return;
      await applyWitnessedRules(logs, page);
      at = isOfSecondLog(page[0].record) ? at + page.length : Infinity;
      this.#searched.set(logKey, at);
    }
  }

  /** Returns the streams of a log that have not changed since this device removed the log's author. */
  async #listedBefore(logKey: string): Promise<readonly Source[]> {
    const { deps, authors } = this.#openPool;
    const row = await deps.platform.store.get(this.#rowKey(authors.userOf(deviceOf(logKey)) ?? ''));
    const listed = new Set(decoded(row, rowSchema)?.streams.map(toHex));
    return this.#index
      .ofLog(logKey)
      .filter(({ stream }) => listed.has(toHex(streamFingerprint(stream))));
  }

  /**
   * Reads consecutive records from seq `from`. Copies without bodies (the `headers` layer) only fill gaps, because the
   * person must see the messages in order to rule on them.
   */
  async #read(logKey: string, sources: readonly Source[], from: number) {
    const whole = sources.filter(({ layer }) => layer === 'whole');
    const starts = startsIn(whole);
    for (const source of new Set([...whole, ...sources])) {
      const range = source.stream.ranges.find(([start, end]) => start <= from && from < end);
      if (range === undefined) continue;
      const to = Math.min(range[1], ...starts.filter((start) => start > from));
      const bySeq = await this.#fetcher.read({ ...source, logKey, range: [from, to] });
      const page: WireRecord[] = [];
      for (let next = bySeq.get(from); next && from + page.length < to; ) {
        page.push(next);
        next = bySeq.get(from + page.length);
      }
      if (page.length > 0) return page;
    }
    return [];
  }
}

function startsIn(sources: readonly Source[]): readonly number[] {
  return sources.flatMap(({ stream }) => stream.ranges.map(([start]) => start));
}

function lengthIn(sources: readonly Source[]): number {
  return Math.max(0, ...sources.map(({ stream }) => endOf(stream)));
}

/** The result changes whenever an item of the stream is added or replaced. */
function streamFingerprint({ id, version, ranges }: Stream) {
  return tagOf(`${id}/${version}/${ranges.join()}`);
}
