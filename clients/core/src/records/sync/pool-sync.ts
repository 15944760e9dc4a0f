// Synchronizes records between the devices of one pool. An author sends new records to all connected devices. Devices
// report their log lengths in `vector` frames, so one that is not connected to the author can ask another peer.

import {
  type Bytes,
  type ChannelFrame,
  decodeAnyRecord,
  RECORDS_PER_FRAME_MAX,
  type VectorEntry,
  type WireRecord,
} from '@rockpool/protocol';
import type { Clock } from '../../base/ports.ts';
import type { Scope } from '../../base/scope.ts';
import { Soon } from '../../base/soon.ts';
import type { Peer } from '../../net/mesh/peer.ts';
import {
  BODIES_ANSWER_TIMEOUT_MS,
  BODIES_PAUSE_MS,
  CONTROL_BUFFER_HIGH_BYTES,
  INBOX_FRAMES_MAX,
  VECTOR_DELAY_MS,
} from '../limits.ts';
import {
  type DeviceLog,
  deviceOf,
  type LogLength,
  logIdOf,
  logKeyOf,
  type Position,
  positionOf,
  type StoredRecord,
  shownTime,
} from '../logs/device-log.ts';
import type { IsFromAuthor, RecordSource, RecordsResult } from '../logs/pool-log-deps.ts';
import type { PoolLogs } from '../logs/pool-logs.ts';
import { EarlyPages } from './early-pages.ts';
import { idsOf, PeerSync } from './peer-sync.ts';
import { SilenceWatch } from './silence-watch.ts';
import { WantedLogs } from './wanted-logs.ts';

export interface PoolSyncDeps {
  readonly scope: Pick<Scope, 'after' | 'isClosed'>;
  /** This clock tells the servers' time. Its timers belong to the scope. */
  readonly clock: Clock;
  readonly log: PoolLogs;
  /** Returns the records as they are sent to a device (hex id), which may get some records without their bodies. */
  sentTo(device: string, records: readonly StoredRecord[]): Promise<readonly StoredRecord[]>;
  /** Fetches new entries of the chains, so that records which depend on those entries can be validated. */
  refreshChains(): Promise<void>;
  /**
   * Returns true if the device (hex id) wrote the log, with any of its keys. If the writing device is out of use, any
   * device of the same user counts.
   */
  isAuthor(device: string, logKey: string): boolean;
  /** Called when a device has reported how much of these logs it stores, counted up to the first body that it awaits. */
  onStored(device: string, lengths: readonly LogLength[]): void;
  /** Called when a device (hex id) has sent records that contradict stored records, or that their author has not signed. */
  onSuspect?(device: string, result: RecordsResult): void;
  /** Called when a page of early records could not be handled. The normal sync delivers those records later. */
  onFailed?(cause: unknown): void;
  /** Called when received records could not be stored. */
  onStoreFailed(): void;
}

const RETRY_REFUSED_MS = 5_000;

export class PoolSync {
  readonly #deps: PoolSyncDeps;
  readonly #peers = new Map<Peer, PeerSync>();
  readonly #silenceWatches = new Map<Peer, SilenceWatch>();
  readonly #pages: EarlyPages;
  readonly #wanted: WantedLogs;
  readonly #unannounced = new Set<string>();
  readonly #announcing: Soon;
  /** Asks one device after another for missing bodies, and asks each device only once. */
  readonly #askingForBodies: Soon;
  readonly #inbox: { sync: PeerSync; records: readonly WireRecord[]; isLoose: boolean }[] = [];
  #isStoring = false;

  constructor(deps: PoolSyncDeps) {
    this.#deps = deps;
    this.#announcing = new Soon(deps.clock, VECTOR_DELAY_MS, () => {
      const logs = [...this.#unannounced].flatMap((key) => deps.log.log(key) ?? []);
      this.#unannounced.clear();
      this.#sendLengths(logs);
    });
    this.#askingForBodies = new Soon(deps.clock, BODIES_PAUSE_MS, () => {
      if ([...this.#peers.values()].some((sync) => this.#askForBodies(sync)))
        this.#askingForBodies.request();
    });
    this.#pages = new EarlyPages({
      scope: deps.scope,
      early: deps.log.early,
      peers: () => this.#peers.values(),
      refreshChains: () => deps.refreshChains(),
    });
    this.#wanted = new WantedLogs({
      scope: deps.scope,
      lengthOf: (key) => this.#neededFrom(key),
      peers: () => this.#peers.values(),
    });
  }

  /** Returns the next seq that this device needs of a log, or Infinity if it has all up to the log's end. */
  #neededFrom(key: string): number {
    const length = this.#deps.log.log(key)?.length ?? 0;
    const end = this.#deps.log.endOf(key)?.count ?? Number.POSITIVE_INFINITY;
    return length < end ? length : Number.POSITIVE_INFINITY;
  }

  addPeer(peer: Peer): void {
    const { log: logs, clock, sentTo } = this.#deps;
    const sync = new PeerSync(peer, clock, {
      lengthOf: (key) => logs.confirmedLength(key),
      storedLength: (key) => logs.log(key)?.length ?? 0,
      awaited: () => logs.missingBodies.firstAwaited(),
      looseOf: (key) => logs.confirmedLooseOf(key),
      asSent: (records) => sentTo(peer.device, records),
      read: async (key, from, to) => {
        const records = await logs.reader.read(key, from, Math.min(to, logs.confirmedLength(key)));
        return sentTo(peer.device, records);
      },
      find: async (id) => {
        const found = await logs.reader.find(id);
        if (found === undefined) return undefined;
        const [key, seq] = positionOf(found);
        const verified = logs.looseAt([key, seq])
          ? [found]
          : await logs.reader.read(key, seq, seq + 1);
        return (await sentTo(peer.device, verified))[0];
      },
    });
    this.#peers.set(peer, sync);
    this.#silenceWatches.set(peer, this.#watchSilence(sync));
    sync.sendVector(this.#entriesOf(this.#newestFirst()));
  }

  #watchSilence(sync: PeerSync): SilenceWatch {
    const missing = () => {
      const needed = sync.longerLogs().map((key): LogLength => [key, this.#neededFrom(key)]);
      return new Map(needed.filter(([key, from]) => from < sync.storedLength(key)));
    };
    return new SilenceWatch({
      clock: this.#deps.clock,
      missing,
      isBusyHere: () => sync.framesUnstored > 0 || sync.peer.controlBufferedBytes > 0,
      askAgain: (entries) => sync.sendVector(entries),
      strike: () => sync.peer.score?.strike('neighbour'),
    });
  }

  /**
   * Returns all logs, the most recently active first, because a device asks for pages in the order of the vector that
   * it receives.
   */
  #newestFirst(): readonly DeviceLog[] {
    const timeOf = ({ newest }: DeviceLog) => (newest === undefined ? 0 : shownTime(newest).ms);
    return [...this.#deps.log.logs()].sort((a, b) => timeOf(b) - timeOf(a));
  }

  /** Returns false if the frame has nothing to do with records. */
  onFrame(peer: Peer, frame: ChannelFrame): boolean {
    const sync = this.#peers.get(peer);
    if (frame.type === 'vector') this.#onVector(peer, frame.entries);
    else if (frame.type === 'want') {
      const keys = frame.logs.map(([device, incarnation]) => logKeyOf(device, incarnation));
      sync?.sendLogs(keys.filter((key) => this.#deps.log.log(key) !== undefined));
    } else if (frame.type === 'bodies') sync?.onBodiesWanted(frame.ids);
    else if (frame.type === 'awaited') this.#onAwaited(peer, frame.logs);
    else if (frame.type === 'page') {
      sync?.onPageWanted(logKeyOf(frame.device, frame.incarnation), frame.before);
    } else if (frame.type === 'early') {
      if (sync !== undefined)
        void this.#pages.onPage(sync, frame.records).catch((cause) => this.#deps.onFailed?.(cause));
    } else if (frame.type === 'records' || frame.type === 'loose') {
      if (!this.#onRecords(peer, frame.records, frame.type === 'loose')) peer.close();
    } else return false;
    return true;
  }

  /** Returns false if there are no bodies to ask this peer for. */
  #askForBodies(sync: PeerSync): boolean {
    const { clock, log } = this.#deps;
    const ids = sync.askForBodies(log.missingBodies.ids());
    if (ids.length === 0) return false;
    clock.after(BODIES_ANSWER_TIMEOUT_MS, () => {
      if (this.#peers.get(sync.peer) === sync) this.#stopAwaitingBodies(sync, ids);
    });
    return true;
  }

  #stopAwaitingBodies({ peer }: PeerSync, ids: readonly Bytes[]): void {
    this.#deps.log.missingBodies.giveUp(ids, (key) => this.#deps.isAuthor(peer.device, key));
  }

  onAwaitedChanged(): void {
    if (this.#peers.size > 0) this.#announceSoon([]);
  }

  #onAwaited(peer: Peer, logs: readonly VectorEntry[]): void {
    const sync = this.#peers.get(peer);
    const firsts = logs.map(([device, id, seq]): Position => [logKeyOf(device, id), seq]);
    if (sync !== undefined) this.#onStored(sync, sync.onAwaited(firsts));
  }

  /** Calls `onStored` again with all lengths that a device (hex id) has reported on its present connection. */
  repeatStored(device: string): void {
    for (const sync of this.#peers.values()) {
      if (sync.peer.device === device) this.#onStored(sync, sync.storedLengths());
    }
  }

  #onStored(sync: PeerSync, lengths: readonly LogLength[]): void {
    this.#deps.onStored(sync.peer.device, sync.readable(lengths));
  }

  removePeer(peer: Peer): void {
    const sync = this.#peers.get(peer);
    this.#peers.delete(peer);
    if (sync === undefined) return;
    sync.stop();
    this.#silenceWatches.get(peer)?.stop();
    this.#silenceWatches.delete(peer);
    this.#pages.removePeer(sync);
    this.#wanted.removePeer(sync);
  }

  /** Drops the received records that are not stored yet. Peers send those records again at the next start. */
  stop(): void {
    this.#inbox.length = 0;
    for (const sync of this.#peers.values()) sync.stop();
  }

  onDrained(peer: Peer): void {
    this.#peers.get(peer)?.pump();
  }

  /** Must be called after older records were read from the store, because their bodies may be missing. */
  onOlderRead(): void {
    if (this.#peers.size > 0) this.#askingForBodies.request();
  }

  /** Returns true if a connected device has reported records that this device lacks. */
  get isBehind(): boolean {
    return [...this.#peers.values()].some((sync) => this.#neededLogs(sync).length > 0);
  }

  #neededLogs(sync: PeerSync): readonly string[] {
    return sync.longerLogs().filter((key) => this.#neededFrom(key) < sync.storedLength(key));
  }

  /** Called when logs' ends have changed. Sends peers the new lengths, and asks again for records that were refused. */
  onEndsChanged(): void {
    if (this.#deps.scope.isClosed) return;
    const { log: logs } = this.#deps;
    const ended = [...logs.logs()].filter(
      ({ key }) => logs.ends.removalEndOf(key) !== undefined || logs.ends.isReopened(key),
    );
    this.#sendLengths(ended);
    for (const sync of this.#peers.values()) {
      const needed = this.#neededLogs(sync);
      const absent = needed.filter((key) => logs.log(key) === undefined);
      if (absent.length > 0) sync.sendVector(absent.map((key) => [...logIdOf(key), 0]));
      for (const key of needed) sync.wantedAt.delete(key);
      this.#wanted.ask(needed);
      sync.sendLoose(logs.logsWithLoose());
    }
    this.onOlderRead();
  }

  /** Allows asking for missing bodies again, because an owner may have opened the history that peers withheld. */
  onRulesChanged(): void {
    for (const sync of this.#peers.values()) sync.forgetAskedBodies();
  }

  /** Asks all devices for the records after the end of a log that has become shorter. */
  requestLost(log: DeviceLog): void {
    for (const sync of this.#peers.values()) sync.forgetSent(log.key);
    this.#sendLengths([log]);
  }

  #sendLengths(logs: readonly DeviceLog[]): void {
    const entries = this.#entriesOf(logs);
    for (const sync of this.#peers.values()) {
      if (entries.length > 0) sync.sendVector(entries);
      else sync.tellAwaited();
    }
  }

  #entriesOf(logs: readonly DeviceLog[]): readonly VectorEntry[] {
    return logs.map(({ key, device, incarnation }) => {
      return [device, incarnation, this.#deps.log.confirmedLength(key)];
    });
  }

  /** Sends a new record of this device to all devices at once. */
  onWritten(keys: readonly string[]): void {
    for (const sync of this.#peers.values()) sync.sendLogs(keys);
    this.#announceSoon(keys);
  }

  #onVector(peer: Peer, entries: readonly VectorEntry[]): void {
    const sync = this.#peers.get(peer);
    if (sync === undefined) return;
    const first = !sync.isReady;
    if (first) this.#askingForBodies.request();
    const lengths = entries.map(([device, incarnation, length]): LogLength => {
      const key = logKeyOf(device, incarnation);
      // The log's own key string is reused to save memory, because every neighbour names every log.
      return [this.#deps.log.log(key)?.key ?? key, length];
    });
    const requestedAgain = sync.onVector(lengths);
    const keys = lengths.map(([key]) => key);
    this.#onStored(sync, lengths);
    const ahead = keys.filter(
      (key) => sync.storedLength(key) > (this.#deps.log.log(key)?.length ?? 0),
    );
    this.#pages.ask(ahead);
    this.#wanted.ask(ahead);
    if (ahead.length > 0) this.#silenceWatches.get(peer)?.onAnnounced();
    sync.sendLogs(first ? this.#newestFirst().map((log) => log.key) : requestedAgain);
    if (!first) return;
    sync.sendLoose(this.#deps.log.logsWithLoose());
    this.#sendAuthorItsNewestRecords(sync);
  }

  /**
   * Sends a device the newest stored record of each of its own logs, so that the device can notice a rollback. Lengths
   * alone do not show a rollback if the device has written as many new records as it lost, or has closed its logs too
   * early.
   */
  #sendAuthorItsNewestRecords(sync: PeerSync): void {
    const { peer } = sync;
    const { log: logs } = this.#deps;
    const ids = logs.idsOf(peer.device);
    const records = [...logs.logs()].flatMap(({ key, length, newest }) => {
      if (newest === undefined || !ids.includes(deviceOf(key))) return [];
      const stored = sync.storedLength(key);
      return logs.confirmedLength(key) <= stored && stored <= length
        ? [{ record: newest.wire.record }]
        : [];
    });
    if (records.length === 0) return;
    peer.send({ type: 'records', records: records.slice(0, RECORDS_PER_FRAME_MAX) });
  }

  /** Returns false if the peer sends too much and should be disconnected. */
  #onRecords(peer: Peer, records: readonly WireRecord[], isLoose: boolean): boolean {
    const sync = this.#peers.get(peer);
    if (sync === undefined || this.#deps.scope.isClosed) return true;
    if (this.#inbox.length >= INBOX_FRAMES_MAX) return false;
    this.#inbox.push({ sync, records, isLoose });
    sync.framesUnstored++;
    if (!this.#isStoring) void this.#storeAll();
    return true;
  }

  async #storeAll(): Promise<void> {
    this.#isStoring = true;
    for (let next = this.#inbox.shift(); next !== undefined; next = this.#inbox.shift()) {
      const { sync, records, isLoose } = next;
      const storing = isLoose ? this.#receive(records, sync) : this.#storeRecords(sync, records);
      await storing.catch(() => {
        if (this.#deps.scope.isClosed) return;
        this.#silenceWatches.get(sync.peer)?.onRecords();
        this.#deps.onStoreFailed();
        this.#requestLater(sync, records);
      });
      sync.framesUnstored--;
    }
    this.#isStoring = false;
  }

  /** Adds records from an export. They are verified like records from a peer, and passed on to all peers. */
  async import(records: readonly WireRecord[]): Promise<RecordsResult> {
    const result = await this.#add(records, 'export');
    this.#announceStored(result.stored);
    return result;
  }

  /**
   * Adds records that came without a connection: from the mailbox, or in a push. They are verified like records from a
   * peer, count as unread, and are passed on. Records beyond a gap become loose (CLI-22). Resolves once the records are
   * durable.
   */
  receive(wires: readonly WireRecord[], isFromAuthor?: IsFromAuthor): Promise<RecordsResult> {
    return this.#receive(wires, undefined, isFromAuthor);
  }

  /**
   * A peer's loose records are handled like records from the mailbox, because they say nothing about the length of the
   * peer's logs.
   */
  async #receive(
    wires: readonly WireRecord[],
    from?: PeerSync,
    isFromAuthor?: IsFromAuthor,
  ): Promise<RecordsResult> {
    // A closed pool must not write, because after a key renewal a new instance of the pool uses the same store rows.
    const result = await this.#add(
      this.#deps.scope.isClosed ? [] : wires,
      'unconnected',
      isFromAuthor,
    );
    this.#announceStored(result.stored);
    if (result.missigned.length > 0) from?.peer.score?.strike('neighbour');
    const keys = result.loose.map(({ logKey }) => logKey);
    for (const sync of this.#peers.values())
      sync.sendLoose(keys, sync === from ? result.loose : []);
    return result;
  }

  async #add(
    records: readonly WireRecord[],
    from: RecordSource,
    isFromAuthor?: IsFromAuthor,
  ): Promise<RecordsResult> {
    const { log } = this.#deps;
    const { filledBodies } = log;
    let result = await log.addFromPeer(records, from, isFromAuthor);
    if (result.needsChains) {
      await this.#deps.refreshChains();
      if (this.#deps.scope.isClosed) return result;
      const again = await log.addFromPeer(records, from, isFromAuthor);
      const rolledBack = [...result.rolledBack, ...again.rolledBack];
      const loose = [...result.loose, ...again.loose];
      result = { ...again, rolledBack, loose, stored: [...result.stored, ...again.stored] };
    }
    if (log.filledBodies > filledBodies) {
      const ids = idsOf(records.filter(({ body }) => body !== undefined));
      for (const sync of this.#peers.values()) sync.onBodiesCame(ids);
    }
    if (result.rolledBack.length > 0) this.onWritten(log.ownKeys);
    for (const lost of result.rolledBack) this.requestLost(lost);
    return result;
  }

  async #storeRecords(sync: PeerSync, records: readonly WireRecord[]): Promise<void> {
    const result = await this.#add(records, 'peer', (key) =>
      this.#deps.isAuthor(sync.peer.device, key),
    );
    if (this.#deps.scope.isClosed) return;
    if (!result.refused.includes('RECORD_SIGNATURE'))
      this.#silenceWatches.get(sync.peer)?.onRecords();
    if (result.needsChains) this.#requestLater(sync, records);
    this.#stopAwaitingBodies(sync, sync.refusedBodies(records));
    this.#sendContradicting(sync, result.contradicting);
    if (result.missigned.length > 0) sync.peer.score?.strike('neighbour');
    if (result.missigned.length + result.conflicts.length > 0)
      this.#deps.onSuspect?.(sync.peer.device, result);
    if (result.stored.length === 0) return;
    const stored = result.stored.map(({ header, logKey }): LogLength => {
      sync.markStored(logKey, header.seq + 1);
      return [logKey, header.seq + 1];
    });
    this.#onStored(sync, stored);
    this.#announceStored(result.stored);
  }

  #announceStored(stored: readonly StoredRecord[]): void {
    if (this.#deps.scope.isClosed || stored.length === 0) return;
    const keys = new Set(stored.map((record) => record.logKey));
    this.#askingForBodies.request();
    this.#announceSoon(keys);
    this.#pages.ask(keys);
    this.#wanted.ask(keys);
  }

  /**
   * Sends an author the stored record that conflicts with the author's new record. The stored record proves to the
   * author that its store was rolled back.
   */
  #sendContradicting(sync: PeerSync, stored: readonly StoredRecord[]): void {
    const { peer } = sync;
    const ids = this.#deps.log.idsOf(peer.device);
    const record = stored.find(({ logKey }) => ids.includes(deviceOf(logKey)));
    if (record === undefined || peer.controlBufferedBytes > CONTROL_BUFFER_HIGH_BYTES) return;
    peer.send({ type: 'records', records: [record.wire] });
  }

  /** Sends all devices the new log lengths, batched for VECTOR_DELAY_MS. */
  #announceSoon(keys: Iterable<string>): void {
    for (const key of keys) this.#unannounced.add(key);
    this.#announcing.request();
  }

  /** After a delay, reports the unchanged lengths of these records' logs, which makes the peer resend the records. */
  #requestLater(sync: PeerSync, records: readonly WireRecord[]): void {
    const entries = new Map<string, VectorEntry>();
    for (const { record } of records) {
      const signed = decodeAnyRecord(record);
      if (!signed.ok) continue;
      const { device, incarnation } = signed.value.header;
      const key = logKeyOf(device, incarnation);
      entries.set(key, [device, incarnation, this.#deps.log.log(key)?.length ?? 0]);
    }
    this.#deps.clock.after(RETRY_REFUSED_MS, () => {
      if (this.#peers.get(sync.peer) === sync) sync.sendVector([...entries.values()]);
    });
  }
}
