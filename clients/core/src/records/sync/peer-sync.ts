// Sends one connected device the records that it lacks. The device reports how much of each log it stores, in `vector`
// frames. The remaining records are read from the store and sent once, in pages, whenever the channel has space.

import {
  type Bytes,
  decodeAnyRecord,
  RECORDS_PER_FRAME_MAX,
  recordHash,
  toHex,
  VECTOR_ENTRIES_MAX,
  type VectorEntry,
  type WireRecord,
} from '@rockpool/protocol';
import type { Clock } from '../../base/ports.ts';
import type { Peer } from '../../net/mesh/peer.ts';
import {
  CONFIRMATION_TIMEOUT_MS,
  CONTROL_BUFFER_HIGH_BYTES,
  FRAMES_UNCONFIRMED_MAX,
  MISSING_BODIES_MAX,
  PAGES_ASKED_MAX,
  RECORD_LOGS_MAX,
  RECORDS_PER_SHORT_READ,
} from '../limits.ts';
import { type LogLength, logIdOf, type Position, type StoredRecord } from '../logs/device-log.ts';
import type { LogReader } from '../logs/log-reader.ts';

/** A frame carries at most this many bytes of records. The rest of the frame's 64 KiB is for CBOR keys and lengths. */
const PAGE_BYTES_MAX = 60 * 1024;
const RECORD_OVERHEAD_BYTES = 128;

export interface SentLogs extends Pick<LogReader, 'read' | 'find'> {
  /** Returns the number of a log's confirmed records, which may be sent. */
  lengthOf(key: string): number;
  /** Returns the length of the log on this device, including its unconfirmed records. */
  storedLength(key: string): number;
  /** Returns, for each log key, the seq of the first record whose body this device awaits. */
  awaited(): ReadonlyMap<string, number>;
  looseOf(key: string): readonly StoredRecord[];
  /** Returns the records as they are sent to the peer, which may get some records without their bodies. */
  asSent(records: readonly StoredRecord[]): Promise<readonly StoredRecord[]>;
}

export class PeerSync {
  readonly peer: Peer;
  /** True once the peer's first vector has arrived. No records may be sent before that vector. */
  isReady = false;
  /** The logs for which the peer sent no valid page. The peer is not asked for pages of these logs again. */
  readonly logsWithoutPages = new Set<string>();
  /** The number of pages that the peer was asked for and has not sent. */
  pagesAsked = 0;
  /** For each log key, the log's local length at the time when the peer was last asked for the log. */
  readonly wantedAt = new Map<string, number>();
  /** The number of the peer's record frames that wait to be verified and stored. */
  framesUnstored = 0;
  readonly #logs: SentLogs;
  readonly #storedLengths = new Map<string, number>();
  /** The logs that were longer on the peer than on this device at the last comparison. */
  readonly #longerOnPeer = new Set<string>();
  readonly #sentLengths = new Map<string, number>();
  readonly #queuedLogs = new Set<string>();
  /** The logs whose loose records the peer may lack. */
  readonly #queuedLoose = new Set<string>();
  /**
   * The loose records that were sent to the peer or received from it. A record whose body arrives later is a new
   * object, and so is sent again.
   */
  readonly #sharedLoose = new WeakSet<StoredRecord>();
  readonly #askedBodies = new Set<string>();
  /** For each log key, the seq of the first record whose body the peer awaits. */
  #awaitedByPeer: ReadonlyMap<string, number> = new Map();
  /** The bodies that this device awaits, as last reported to the peer. */
  #awaitedTold: ReadonlyMap<string, number> = new Map();
  /** The pages that the peer has asked for. Each log key maps to the seq before which the page ends. */
  readonly #wantedPages = new Map<string, number>();
  readonly #wantedBodies: Bytes[] = [];
  /**
   * The ids (hex) of the records whose bodies the peer requested and this device lacks. The peer asks only once, so
   * this device forwards each body when it arrives.
   */
  readonly #bodiesOwedToPeer = new Set<string>();
  readonly #clock: Pick<Clock, 'after'>;
  #cancelTimeout: (() => void) | undefined;
  /** Only one frame is read from the store at a time. `again` means that more records may have become due meanwhile. */
  #state: 'idle' | 'sending' | 'again' | 'stopped' = 'idle';
  /**
   * For each sent frame that the peer has not acknowledged, the log and the seq after its last record. Their number is
   * limited, because the peer may verify records more slowly than the network delivers them.
   */
  #unacknowledgedFrames: { readonly key: string; readonly next: number }[] = [];

  constructor(peer: Peer, clock: Pick<Clock, 'after'>, logs: SentLogs) {
    this.peer = peer;
    this.#clock = clock;
    this.#logs = logs;
  }

  /** Returns the logs that are longer on the peer than on this device. */
  longerLogs(): readonly string[] {
    for (const key of this.#longerOnPeer) this.#updateLongerOnPeer(key);
    return [...this.#longerOnPeer];
  }

  #updateLongerOnPeer(key: string): void {
    if (this.storedLength(key) > this.#logs.storedLength(key)) this.#longerOnPeer.add(key);
    else this.#longerOnPeer.delete(key);
  }

  storedLength(key: string): number {
    return this.#storedLengths.get(key) ?? 0;
  }

  storedLengths(): readonly LogLength[] {
    return [...this.#storedLengths];
  }

  /**
   * Handles the peer's report of its log lengths. By reporting a length that has not grown, the peer asks for the later
   * records to be resent. Returns the keys of such logs.
   */
  onVector(lengths: readonly LogLength[]): readonly string[] {
    this.isReady = true;
    const requestedAgain: string[] = [];
    for (const [key, next] of lengths) {
      const before = this.#storedLengths.get(key);
      if (before === undefined && this.#storedLengths.size >= RECORD_LOGS_MAX) continue;
      if (before !== undefined && next <= before) {
        this.#sentLengths.set(key, next);
        requestedAgain.push(key);
      }
      this.#storedLengths.set(key, next);
      this.#updateLongerOnPeer(key);
    }
    this.#unacknowledgedFrames = this.#unacknowledgedFrames.filter(({ key, next }) => {
      return next > this.storedLength(key) && !requestedAgain.includes(key);
    });
    return requestedAgain;
  }

  /**
   * Forgets what was sent of a log that was cut on this device, because other records may take the positions of the
   * sent records.
   */
  forgetSent(key: string): void {
    this.#sentLengths.delete(key);
    this.#updateLongerOnPeer(key);
  }

  /** Marks records as stored on the peer, because the peer sent them. */
  markStored(key: string, next: number): void {
    if (next > this.storedLength(key)) this.#storedLengths.set(key, next);
  }

  /** Sends the missing records of these logs, at once or as the channel drains. */
  sendLogs(keys: Iterable<string>): void {
    if (!this.isReady) return;
    for (const key of keys) this.#queuedLogs.add(key);
    this.pump();
  }

  /**
   * [CLI-22] Sends the loose records of these logs that the peer lacks. The records in `sentByIt` came from the peer,
   * and are not sent back.
   */
  sendLoose(keys: Iterable<string>, sentByIt: readonly StoredRecord[] = []): void {
    if (!this.isReady) return;
    for (const record of sentByIt) this.#sharedLoose.add(record);
    for (const key of keys) this.#queuedLoose.add(key);
    if (this.#queuedLoose.size > 0) this.pump();
  }

  /** Sends the queued records, as far as the channel has space. */
  pump(): void {
    if (this.#state === 'sending') this.#state = 'again';
    if (this.#state !== 'idle') return;
    this.#state = 'sending';
    void this.#sendDue()
      // A failed read is ignored, because the records that could not be read stay queued.
      .catch(() => {})
      .then(() => {
        const isDue = this.#state === 'again';
        if (this.#state !== 'stopped') this.#state = 'idle';
        if (isDue) this.pump();
      });
  }

  stop(): void {
    this.#state = 'stopped';
  }

  get #hasSpace(): boolean {
    return this.#state !== 'stopped' && this.peer.controlBufferedBytes <= CONTROL_BUFFER_HIGH_BYTES;
  }

  /** Sends one page of each log in rotation, so that short logs do not wait for long logs. */
  async #sendDue(): Promise<void> {
    await this.#sendWanted();
    for (const key of this.#queuedLogs) {
      const from = this.#nextSeq(key);
      if (from >= this.#logs.lengthOf(key)) {
        this.#queuedLogs.delete(key);
        continue;
      }
      if (this.#isSendWindowFull() || !this.#hasSpace) return;
      const records = await this.#readPage(key, from);
      if (records.length === 0) continue;
      // The position is checked again, because a vector may have arrived during the read.
      if (from === this.#nextSeq(key)) {
        if (!this.peer.send({ type: 'records', records })) return;
        this.#sentLengths.set(key, from + records.length);
        this.#unacknowledgedFrames.push({ key, next: from + records.length });
        if (!this.#storedLengths.has(key)) this.#storedLengths.set(key, 0);
      }
      // The log moves to the end of the queue, so that the loop returns to it after all other logs.
      this.#queuedLogs.delete(key);
      this.#queuedLogs.add(key);
      await this.#sendWanted();
    }
    if (this.#queuedLoose.size > 0) await this.#sendLoose();
  }

  /** Sends the newest page first, because the peer verifies an ended log's loose records backwards from its end. */
  async #sendLoose(): Promise<void> {
    for (const key of this.#queuedLoose) {
      if (!this.#hasSpace) return;
      this.#queuedLoose.delete(key);
      const isDue = (it: StoredRecord) =>
        it.header.seq >= this.storedLength(key) && !this.#sharedLoose.has(it);
      const due = this.#logs.looseOf(key).filter(isDue).slice(-RECORDS_PER_FRAME_MAX).reverse();
      const records = firstPage(await this.#logs.asSent(due)).toReversed();
      if (records.length === 0 || !this.peer.send({ type: 'loose', records })) continue;
      for (const record of due.slice(0, records.length)) this.#sharedLoose.add(record);
      this.#queuedLoose.add(key);
    }
  }

  #nextSeq(key: string): number {
    return Math.max(this.storedLength(key), this.#sentLengths.get(key) ?? 0);
  }

  /** Reads only a few records at first, because one large record can fill a frame. */
  async #readPage(key: string, from: number): Promise<readonly WireRecord[]> {
    const middle = from + RECORDS_PER_SHORT_READ;
    const first = await this.#logs.read(key, from, middle);
    const page = firstPage(first);
    if (page.length < RECORDS_PER_SHORT_READ || !this.#hasSpace) return page;
    const others = await this.#logs.read(key, middle, from + RECORDS_PER_FRAME_MAX);
    return firstPage([...first, ...others]);
  }

  /** Returns true if the peer has left so many frames unacknowledged that no more may be sent. */
  #isSendWindowFull(): boolean {
    if (this.#unacknowledgedFrames.length < FRAMES_UNCONFIRMED_MAX) return false;
    const [oldest] = this.#unacknowledgedFrames;
    this.#cancelTimeout ??= this.#clock.after(CONFIRMATION_TIMEOUT_MS, () => {
      this.#cancelTimeout = undefined;
      // The wait ends after a timeout, because refused records are never confirmed.
      if (this.#unacknowledgedFrames[0] === oldest) this.#unacknowledgedFrames = [];
      this.pump();
    });
    return true;
  }

  /** Allows asking for the same bodies again, because the peer's answer may have changed. */
  forgetAskedBodies(): void {
    this.#askedBodies.clear();
  }

  /** Asks the peer for some of these bodies that it has not been asked for yet. Returns the ids of the requested bodies. */
  askForBodies(missing: readonly Bytes[]): readonly Bytes[] {
    if (!this.isReady) return [];
    const ids = missing.filter((id) => !this.#askedBodies.has(toHex(id)));
    const next = ids.slice(0, RECORDS_PER_FRAME_MAX);
    for (const id of next) this.#askedBodies.add(toHex(id));
    this.tellAwaited();
    return next.length > 0 && this.peer.send({ type: 'bodies', ids: next }) ? next : [];
  }

  /** [CLI-21] Tells the peer which bodies this device awaits, if that has changed. */
  tellAwaited(): void {
    const [before, now] = [this.#awaitedTold, this.#logs.awaited()];
    if (now === before) return;
    this.#awaitedTold = now;
    if (now.size === before.size && [...now].every(([key, seq]) => before.get(key) === seq)) return;
    const logs = [...now].map(([key, seq]): VectorEntry => [...logIdOf(key), seq]);
    this.peer.send({ type: 'awaited', logs: logs.slice(0, VECTOR_ENTRIES_MAX) });
  }

  /** Records which bodies the peer awaits. Returns the peer's lengths of the logs in which it awaited bodies before. */
  onAwaited(firsts: readonly Position[]): readonly LogLength[] {
    const before = [...this.#awaitedByPeer.keys()];
    this.#awaitedByPeer = new Map(firsts);
    return before.map((key) => [key, this.storedLength(key)]);
  }

  /** Returns how much of these logs the peer can show: each length stops at the first record whose body it awaits. */
  readable(lengths: readonly LogLength[]): readonly LogLength[] {
    if (this.#awaitedByPeer.size === 0) return lengths;
    return lengths.map(([key, length]) => [
      key,
      Math.min(length, this.#awaitedByPeer.get(key) ?? length),
    ]);
  }

  /** Asks the peer for the records of these logs that it has and has not sent yet. */
  want(keys: readonly string[]): void {
    for (let at = 0; at < keys.length; at += VECTOR_ENTRIES_MAX) {
      this.peer.send({ type: 'want', logs: keys.slice(at, at + VECTOR_ENTRIES_MAX).map(logIdOf) });
    }
  }

  /** Asks for the newest page of a log, or for the page before a seq. Returns false if the connection is closed. */
  askForPage(key: string, page: { readonly before?: number }): boolean {
    const [device, incarnation] = logIdOf(key);
    return this.peer.send({ type: 'page', device, incarnation, ...page });
  }

  /** Queues a page that the peer has asked for. The page is sent before all other history. */
  onPageWanted(key: string, before = Number.POSITIVE_INFINITY): void {
    if (this.#wantedPages.size >= PAGES_ASKED_MAX) return;
    this.#wantedPages.set(key, before);
    this.pump();
  }

  /** Queues bodies that the peer has asked for. Requests beyond the limit are dropped, because the peer can ask other devices. */
  onBodiesWanted(ids: readonly Bytes[]): void {
    if (this.#wantedBodies.length < MISSING_BODIES_MAX) this.#wantedBodies.push(...ids);
    this.pump();
  }

  /** Must be called when these bodies may have just arrived. Forwards those that the peer has already asked for. */
  onBodiesCame(ids: readonly Bytes[]): void {
    const wanted = ids.filter((id) => this.#bodiesOwedToPeer.delete(toHex(id)));
    if (wanted.length > 0) this.onBodiesWanted(wanted);
  }

  async #sendWanted(): Promise<void> {
    for (const [key, before] of this.#wantedPages) {
      if (!this.#hasSpace) return;
      this.#wantedPages.delete(key);
      const end = Math.min(before, this.#logs.lengthOf(key));
      const records = await this.#logs.read(key, Math.max(0, end - RECORDS_PER_FRAME_MAX), end);
      const page = firstPage(records.toReversed()).toReversed();
      if (page.length > 0) this.peer.send({ type: 'early', records: page });
    }
    while (this.#wantedBodies.length > 0 && this.#hasSpace) {
      const ids = this.#wantedBodies.splice(0, RECORDS_PER_FRAME_MAX);
      const found = await Promise.all(ids.map((id) => this.#logs.find(id)));
      for (const [at, id] of ids.entries()) {
        const isLacking = found[at]?.wire.body === undefined;
        if (isLacking && this.#bodiesOwedToPeer.size < MISSING_BODIES_MAX)
          this.#bodiesOwedToPeer.add(toHex(id));
      }
      let rest = found.flatMap((record) => (record && this.#isAnswer(record) ? [record] : []));
      for (let page = firstPage(rest); page.length > 0; page = firstPage(rest)) {
        if (!this.peer.send({ type: 'records', records: page })) return;
        rest = rest.slice(page.length);
      }
    }
  }

  /**
   * [CLI-21] Returns true if the record is sent in reply to a request for its body. If the peer awaits a body that this
   * device cannot send, the bare record tells it so.
   */
  #isAnswer({ logKey, header, wire }: StoredRecord): boolean {
    return wire.body !== undefined || header.seq >= (this.#awaitedByPeer.get(logKey) ?? Infinity);
  }

  /** Returns the ids of the records whose bodies the peer was asked for, but which it has sent without their bodies. */
  refusedBodies(records: readonly WireRecord[]): readonly Bytes[] {
    if (this.#askedBodies.size === 0) return [];
    const bare = records.filter(({ body }) => body === undefined);
    return idsOf(bare).filter((id) => this.#askedBodies.has(toHex(id)));
  }

  sendVector(entries: readonly VectorEntry[]): void {
    this.tellAwaited();
    for (let at = 0; at === 0 || at < entries.length; at += VECTOR_ENTRIES_MAX) {
      this.peer.send({ type: 'vector', entries: entries.slice(at, at + VECTOR_ENTRIES_MAX) });
    }
  }
}

/** Returns the records' ids, and leaves out records that cannot be decoded. */
export function idsOf(records: readonly WireRecord[]): readonly Bytes[] {
  return records
    .map(({ record }) => decodeAnyRecord(record))
    .flatMap((signed) => (signed.ok ? [recordHash(signed.value.headerBytes)] : []));
}

/** Returns as many of the first records as fit into one frame. */
export function firstPage(records: readonly StoredRecord[]): readonly WireRecord[] {
  const page: WireRecord[] = [];
  let pageBytes = 0;
  for (const { wire } of records.slice(0, RECORDS_PER_FRAME_MAX)) {
    pageBytes += wire.record.length + (wire.body?.length ?? 0) + RECORD_OVERHEAD_BYTES;
    if (page.length > 0 && pageBytes > PAGE_BYTES_MAX) break;
    page.push(wire);
  }
  return page;
}
