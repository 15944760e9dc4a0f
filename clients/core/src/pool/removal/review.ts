// [REC-16] Asks the user to keep or disown unconfirmed records, which lie beyond the end of a removed author's log. A
// device that has such records (a witness) reports them to the devices that may rule on them, which fetch and verify
// them. The witness could be colluding with the removed author, so records are kept without asking only if they
// provably existed before the removal.

import type { SerialQueue } from '@rockpool/async/serial-queue';
import {
  type ChannelFrame,
  RECORDS_PER_FRAME_MAX,
  type SecondBodies,
  toHex,
  type WireRecord,
} from '@rockpool/protocol';
import { kindPropertiesOf, RULING_LOGS_MAX } from '@rockpool/protocol/conversation';
import type { Scope } from '../../base/scope.ts';
import type { Peer } from '../../net/mesh/peer.ts';
import {
  deviceOf,
  type LogLength,
  logIdOf,
  logKeyOf,
  type Position,
  type StoredRecord,
} from '../../records/logs/device-log.ts';
import { type End, entryOf } from '../../records/logs/log-ends.ts';
import type { PoolLogs } from '../../records/logs/pool-logs.ts';
import { firstPage } from '../../records/sync/peer-sync.ts';
import type { PersonView } from '../../view/entries.ts';
import type { UnconfirmedQuestion } from '../../view/pool.ts';
import type { ChainEnds } from './chain-ends.ts';
import { UNCONFIRMED_SHOWN_MAX, WITNESS_TIMEOUT_MS } from './limits.ts';
import { readTail, type Tail, type TailDeps, type Witness } from './read-tail.ts';
import { applyWitnessedRules } from './witnessed-rules.ts';

export interface ReviewDeps extends TailDeps {
  readonly scope: Scope;
  readonly logs: PoolLogs;
  readonly chainEnds: ChainEnds;
  /** The ids (hex) of this device and of its user. */
  readonly device: string;
  readonly user: string;
  /** Returns true if a device (hex id) may currently rule on the log. */
  hasSay(device: string, logKey: string): boolean;
  /** Returns true if the device (hex id) has been revoked by its own user. */
  isShutOut(device: string): boolean;
  /** Returns the records as they are sent to a device (hex id), without the bodies that are withheld from it. */
  sentTo(device: string, records: readonly StoredRecord[]): Promise<readonly StoredRecord[]>;
  /** Returns the positions of the unconfirmed settings that this device applies. */
  unconfirmedRules(): readonly Position[];
  /** Returns the time before which messages have expired. */
  expiredBeforeMs(): number;
  person(user: string): PersonView;
  writeRuling(body: SecondBodies['ruling']): Promise<unknown>;
  changed(): void;
  /** Called when the store could not be read or written. */
  failed(cause: unknown): void;
}

type KeptRange = Pick<Tail, 'from' | 'count' | 'id' | 'hasContent'>;

interface Neighbour extends Witness {
  /** The logs with unconfirmed records that the neighbour last reported. `told` is this device's last such report. */
  claims: readonly LogLength[];
  told: string;
  /**
   * The unconfirmed settings that the neighbour last sent. They are remembered because this device may only learn of
   * their author's removal later. `toldRules` lists the settings that this device last sent.
   */
  rules: readonly WireRecord[];
  toldRules: string;
  onPage: ((records: readonly WireRecord[]) => void) | undefined;
}

export class Review {
  readonly #deps: ReviewDeps;
  readonly #neighbours = new Map<Peer, Neighbour>();
  /** The verified records beyond each log's end. They stay when their source disconnects, for a later ruling. */
  readonly #tails = new Map<string, Tail>();
  readonly #reads: SerialQueue;
  #isReadingDue = false;

  constructor(deps: ReviewDeps) {
    this.#deps = deps;
    this.#reads = deps.scope.queue();
  }

  addPeer(peer: Peer): void {
    const read = (logKey: string, from: number) => this.#ask(peer, logKey, from);
    const neighbour = {
      user: peer.user,
      read,
      claims: [],
      told: '',
      rules: [],
      toldRules: '',
      onPage: undefined,
    };
    this.#neighbours.set(peer, neighbour);
    this.#reportUnconfirmed(peer, neighbour);
  }

  removePeer(peer: Peer): void {
    const neighbour = this.#neighbours.get(peer);
    this.#neighbours.delete(peer);
    neighbour?.onPage?.([]);
  }

  stop(): void {
    for (const peer of [...this.#neighbours.keys()]) this.removePeer(peer);
  }

  /** Must be called once the pool is loaded, and whenever log ends or roles have changed. */
  update(): void {
    for (const [peer, neighbour] of this.#neighbours) this.#reportUnconfirmed(peer, neighbour);
    for (const [logKey, tail] of this.#tails) {
      const isDisowned = tail.count > (this.#deps.logs.ends.shownEndOf(logKey)?.count ?? Infinity);
      if (isDisowned || this.openEndOf(logKey)?.count !== tail.from) this.#tails.delete(logKey);
    }
    this.#readSoon();
  }

  /** Returns false if the frame has nothing to do with unconfirmed records. */
  onFrame(peer: Peer, frame: ChannelFrame): boolean {
    const neighbour = this.#neighbours.get(peer);
    if (frame.type === 'unconfirmed') {
      const claims = frame.logs.map(([id, log, length]): LogLength => [logKeyOf(id, log), length]);
      if (neighbour !== undefined) neighbour.claims = claims;
      this.#readSoon();
    } else if (frame.type === 'unconfirmedRules') {
      if (neighbour !== undefined) neighbour.rules = frame.records;
      this.#readSoon();
    } else if (frame.type === 'askUnconfirmed') {
      const [device, incarnation, from] = frame.log;
      this.#answer(peer, logKeyOf(device, incarnation), from).catch(this.#deps.failed);
    } else if (frame.type === 'unconfirmedRecords') neighbour?.onPage?.(frame.records);
    else return false;
    return true;
  }

  /**
   * Returns those of the given devices (hex ids) to which this device must connect, because they may rule on
   * unconfirmed records that it stores.
   */
  wantedAmong(devices: () => Iterable<string>): readonly string[] {
    const stored = this.#deps.logs.unconfirmed.awaitingRuling();
    if (stored.length === 0) return [];
    return [...devices()].filter((device) =>
      stored.some(([key]) => this.#deps.hasSay(device, key)),
    );
  }

  #reportUnconfirmed(peer: Peer, neighbour: Neighbour): void {
    const { logs, hasSay } = this.#deps;
    this.#sendUnconfirmedSettings(peer, neighbour).catch(this.#deps.failed);
    const all = logs.unconfirmed.awaitingRuling().filter(([key]) => hasSay(peer.device, key));
    const stored = all.slice(0, RULING_LOGS_MAX);
    if (stored.join() === neighbour.told) return;
    neighbour.told = stored.join();
    const entries = stored.map(([key, length]) => [...logIdOf(key), length] as const);
    if (entries.length > 0) peer.send({ type: 'unconfirmed', logs: entries });
  }

  async #sendUnconfirmedSettings(peer: Peer, neighbour: Neighbour): Promise<void> {
    const positions = this.#deps.unconfirmedRules().slice(-RECORDS_PER_FRAME_MAX);
    if (positions.join() === neighbour.toldRules) return;
    neighbour.toldRules = positions.join();
    const records = firstPage(await this.#deps.logs.reader.readAt(positions));
    if (records.length > 0) peer.send({ type: 'unconfirmedRules', records });
  }

  async #answer(peer: Peer, logKey: string, from: number): Promise<void> {
    const { logs, hasSay, sentTo } = this.#deps;
    const mayRead = hasSay(peer.device, logKey) && !this.#deps.scope.isClosed;
    const stored = mayRead
      ? await logs.reader.read(logKey, from, from + RECORDS_PER_FRAME_MAX)
      : [];
    peer.send({
      type: 'unconfirmedRecords',
      records: firstPage(await sentTo(peer.device, stored)),
    });
  }

  #ask(peer: Peer, logKey: string, from: number): Promise<readonly WireRecord[]> {
    const neighbour = this.#neighbours.get(peer);
    if (neighbour === undefined) return Promise.resolve([]);
    return new Promise((resolve) => {
      const cancelTimeout = this.#deps.scope.after(WITNESS_TIMEOUT_MS, () => peer.close());
      neighbour.onPage = (records) => {
        cancelTimeout();
        neighbour.onPage = undefined;
        resolve(records);
      };
      peer.send({ type: 'askUnconfirmed', log: [...logIdOf(logKey), from] });
    });
  }

  /** Returns the end of a log, if this user may still rule on the records beyond that end. */
  openEndOf(logKey: string): End | undefined {
    const { logs, hasSay, device } = this.#deps;
    const isOpen = hasSay(device, logKey) && !logs.ends.isDisowned(logKey);
    return isOpen ? logs.ends.removalEndOf(logKey) : undefined;
  }

  #readSoon(): void {
    if (this.#isReadingDue) return;
    this.#isReadingDue = true;
    this.#reads.run(() => this.#readAll()).catch(this.#deps.failed);
  }

  async #readAll(): Promise<void> {
    const { logs, user } = this.#deps;
    this.#isReadingDue = false;
    if (this.#deps.scope.isClosed) return;
    for (const { rules } of [...this.#neighbours.values()]) await applyWitnessedRules(logs, rules);
    await this.#keepLogsThatDidNotFit();
    const read = async (logKey: string, from: number) => {
      const records = await logs.reader.read(logKey, from, from + RECORDS_PER_FRAME_MAX);
      return records.map(({ wire }) => wire);
    };
    await this.readFrom({ user, read }, logs.unconfirmed.awaitingRuling());
    for (const neighbour of [...this.#neighbours.values()]) {
      await this.readFrom(neighbour, neighbour.claims);
    }
  }

  /**
   * Reads the unconfirmed records that a witness claims to have. The results for all logs are published together, so
   * that the user is asked only once.
   */
  async readFrom(witness: Witness, claims: readonly LogLength[]): Promise<void> {
    const found = new Map<string, Tail>();
    for (const [logKey, claimed] of claims) {
      const end = this.#deps.scope.isClosed ? undefined : this.openEndOf(logKey);
      if (end === undefined) continue;
      const length = Math.min(claimed, this.#deps.logs.ends.shownEndOf(logKey)?.count ?? Infinity);
      if (length <= end.count || !this.#isBetterWitness(witness, logKey, length)) continue;
      const tail = await readTail(this.#deps, witness, { logKey, end, length });
      if (tail.hasContent) found.set(logKey, tail);
    }
    for (const [logKey, tail] of found) {
      const isOpen = this.openEndOf(logKey)?.count === tail.from;
      if (isOpen && this.#isBetterWitness(witness, logKey, tail.count))
        this.#tails.set(logKey, tail);
    }
    if (found.size > 0) this.#deps.changed();
  }

  /**
   * Returns true if the witness has more of the log than was read so far, or has as much and is more trusted. The
   * user's own devices are trusted most, and the mailbox least.
   */
  #isBetterWitness({ user }: Witness, logKey: string, length: number): boolean {
    const before = this.#tails.get(logKey);
    const trustIn = (it: string | undefined) => (it === this.#deps.user ? 2 : it ? 1 : 0);
    if (before?.count === length) return trustIn(user) > trustIn(before.witness);
    return length > (before?.count ?? 0);
  }

  /**
   * Keeps, without asking the user, the messages that provably existed before their author's membership ended. A record
   * for which `isProof` is true also proves all earlier records of its log, because the log is hash-linked.
   */
  async keepProven(
    witness: Witness,
    claims: readonly LogLength[],
    isProof: (wire: WireRecord) => boolean,
  ): Promise<void> {
    const kept: [logKey: string, KeptRange][] = [];
    for (const [logKey, length] of claims) {
      const end = this.openEndOf(logKey);
      // A revoked device is skipped, because a thief may have had the device long before the membership ended.
      if (end === undefined || this.#deps.isShutOut(deviceOf(logKey))) continue;
      let keepable: KeptRange = { ...end, from: end.count, hasContent: false };
      let proven = keepable;
      await readTail(this.#deps, witness, { logKey, end, length }, ({ id, header, wire }) => {
        const { afterRemoval } = kindPropertiesOf(header);
        if (header.seq === keepable.count && afterRemoval !== 'asked') {
          const hasContent = keepable.hasContent || afterRemoval !== 'ignored';
          keepable = { from: end.count, count: header.seq + 1, id, hasContent };
        }
        if (isProof(wire)) proven = keepable;
      });
      if (proven.hasContent) kept.push([logKey, proven]);
    }
    const isOpen = ([logKey, { from }]: [string, KeptRange]) =>
      this.openEndOf(logKey)?.count === from;
    if (!this.#deps.scope.isClosed) await this.#writeRulings(kept.filter(isOpen), true);
  }

  /**
   * Keeps the removed author's logs that this device stores but that did not fit into the `pool.end` statement, because
   * they would otherwise count as empty. The device writes a `ruling` record for them without asking the user.
   */
  async #keepLogsThatDidNotFit(): Promise<void> {
    const { logs, chainEnds } = this.#deps;
    const unnamed = [...logs.logs()].filter(({ key, length }) => {
      const subject = logs.unconfirmed.from(key) === 0 ? chainEnds.subjectOf(key) : undefined;
      if (subject === undefined || !chainEnds.isFull(subject.id)) return false;
      // A lost device's log may contain a thief's records beyond the end that the device's own user gave it.
      const mayBeStolen =
        chainEnds.names(deviceOf(key)) && length > (chainEnds.removalOf(key)?.replaced.count ?? 0);
      return !mayBeStolen && this.openEndOf(key)?.count === 0;
    });
    const ends = unnamed.map(
      ({ key, length, head }) => [key, { count: length, id: head }] as const,
    );
    await this.#writeRulings(ends, true);
  }

  async #writeRulings(
    ends: readonly (readonly [logKey: string, End])[],
    keeps: boolean,
  ): Promise<void> {
    const all = ends.map(entryOf);
    for (let at = 0; at < all.length; at += RULING_LOGS_MAX) {
      const logs = all.slice(at, at + RULING_LOGS_MAX);
      await this.#deps.writeRuling({ v: 1, keeps: keeps ? 1 : 0, logs });
    }
  }

  /**
   * Returns the keep-or-disown questions for the user: one for each removed member, and one for each person's lost
   * devices. The user is not asked about records that only change a person's own name or picture.
   */
  questions(): readonly UnconfirmedQuestion[] {
    return [...this.#byQuestion()].flatMap(([id, tails]) => {
      const { person, chainEnds } = this.#deps;
      const [logKey = ''] = tails[0] ?? [];
      const all = tails
        .flatMap(([, { messages }]) => messages)
        .flatMap(([record, message]) => (this.#deps.logs.showsRetraction(record) ? [] : message))
        .sort((a, b) => a.timeMs - b.timeMs);
      const kept = all.filter(({ timeMs }) => timeMs >= this.#deps.expiredBeforeMs());
      const messages = kept.slice(0, UNCONFIRMED_SHOWN_MAX);
      const rules = Object.assign({}, ...tails.map(([, tail]) => tail.rules));
      const hasMailbox = tails.map(([, it]) => it.hasMailbox).findLast((it) => it !== undefined);
      const poolName = tails.map(([, it]) => it.poolName).findLast((it) => it !== undefined);
      const acts = {
        ...(Object.keys(rules).length > 0 && { rules }),
        ...(hasMailbox !== undefined && { hasMailbox }),
        ...(poolName !== undefined && { poolName }),
      };
      const more = tails.reduce((sum, [, it]) => sum + it.more, all.length - messages.length);
      const isListed = messages.length + more + Object.keys(acts).length > 0;
      const unlisted = tails.reduce((sum, [, it]) => sum + it.unlisted, 0);
      if (!isListed && unlisted === 0) return [];
      return {
        id,
        person: person(chainEnds.subjectOf(logKey)?.user ?? ''),
        ...(this.#isOfLostDevice(logKey) && { isOfLostDevice: true as const }),
        witnesses: [...new Set(tails.flatMap(([, { witness }]) => witness ?? []))].map(person),
        messages,
        more: isListed ? more : unlisted,
        ...acts,
      };
    });
  }

  /**
   * Writes the user's answer as a ruling. Returns false if the question has already been decided, or covers more
   * records than when the user saw it.
   */
  async decide(questionId: string, keeps: boolean): Promise<boolean> {
    const tails = this.#byQuestion().get(questionId);
    if (tails === undefined) return false;
    await this.#writeRulings(tails, keeps);
    await this.#deps.logs.settled();
    return true;
  }

  /**
   * The user is asked separately about the logs of lost devices, so that an owner can disown a thief's records and
   * still keep the removed member's own.
   */
  #isOfLostDevice(logKey: string): boolean {
    return this.#deps.chainEnds.names(deviceOf(logKey)) || this.#deps.isShutOut(deviceOf(logKey));
  }

  /** Groups the tails by question id. The id changes whenever the records that the question covers change. */
  #byQuestion(): ReadonlyMap<string, readonly (readonly [logKey: string, Tail])[]> {
    const groups = Map.groupBy(
      this.#tails,
      ([key]) => `${this.#deps.chainEnds.subjectOf(key)?.user}/${this.#isOfLostDevice(key)}`,
    );
    const idOf = (tails: readonly [string, Tail][]) =>
      tails.map(([, { id }]) => toHex(id.subarray(0, 8))).join('');
    return new Map([...groups.values()].map((tails) => [idOf(tails), tails]));
  }

  /**
   * Returns the log ends that rulings have extended beyond what the chain says, for the logs on which this device may
   * rule. The outer key is the device or user id (hex), and the inner key is the log key.
   */
  keptEnds(): ReadonlyMap<string, ReadonlyMap<string, End>> {
    const { logs, chainEnds, hasSay, device } = this.#deps;
    const kept = new Map<string, Map<string, End>>();
    for (const logKey of logs.ends.ruledLogs()) {
      const [subject, end] = [chainEnds.subjectOf(logKey), logs.ends.removalEndOf(logKey)];
      if (subject === undefined || end === undefined || !hasSay(device, logKey)) continue;
      if (end.count === chainEnds.endOf(logKey)?.count) continue;
      kept.set(subject.id, (kept.get(subject.id) ?? new Map<string, End>()).set(logKey, end));
    }
    return kept;
  }
}
