// Reads `pool.end` statements, in the formats of all releases. A statement says where the logs of a former member or a
// revoked device end, and so which of their records count. Dates cannot decide that, because whoever has the device's
// key could backdate new records. The statements also determine who rules on records beyond an end.

import {
  type Bytes,
  EARLY_LOG_ENDS_MAX,
  equalBytes,
  LOG_ENDS_MAX,
  type PoolEnd,
  peekPoolStatement,
  type StoredChainEntry,
  toHex,
} from '@rockpool/protocol';
import { deviceOf, logKeyOf } from '../../records/logs/device-log.ts';
import { EMPTY_END, type End, type Removal } from '../../records/logs/log-ends.ts';
import { endsByName, mixedName } from './end-names.ts';

export interface ChainEndsDeps {
  /** Returns the member or former member (hex id) who owns the device (hex id). */
  userOf(device: string): string | undefined;
  isMember(user: string): boolean;
  /** Returns true if a device (hex id) may have newer keys. */
  isReplaced(device: string): boolean;
}

/**
 * Maps a log key, or a log name (hex) from version 1 of `pool.end`, to that log's end. The value is a list because
 * release 0.2.0 could give several logs the same name.
 */
type EndsByLog = Map<string, readonly End[]>;

/** Collects what the `pool.end` statements say about one device, or about a whole user. */
interface EndedLogs {
  readonly firstSeq: number;
  newest: PoolEnd;
  /** Each log's end comes from the newest statement that names the log. */
  readonly logs: EndsByLog;
  /**
   * The keys of `logs` whose ends the member chose. Ends that an owner names after the member has left are included,
   * because the owner may merely be repeating the member's ends.
   */
  readonly ownNames: Set<string>;
  /** The ends that the member chose, and that were taken out of `logs` when an owner removed the member. */
  readonly replaced: EndsByLog;
  /**
   * The chain seq at which an owner removed the user with a version 2 statement. For a user, this is the newest
   * removal. For a device, it is the first removal after the device's logs were ended.
   */
  removedSeq?: number;
  /** The ids (hex) of the rulings that the statements name. */
  readonly rulings: Set<string>;
}

/** Identifies the device or user whose logs a removal has ended. */
export interface Subject {
  /** The device or the user (hex) that the statements name. */
  readonly id: string;
  readonly user: string;
  /** True for a lost device, whose own user rules on its records. False for a removed member, for whom owners rule. */
  readonly isDevice: boolean;
  /** The seq of the first `pool.end` statement about this device or user. */
  readonly sinceSeq: number;
}

/** Returns the log ends and rulings that a statement names. Version 1 encodes a ruling as a log end with a count of 0. */
function endsAndRulingsIn(statement: PoolEnd) {
  if (statement.v === 1) {
    const rulings = statement.logs.flatMap(([, count, last]) => (count === 0 ? [last] : []));
    return { logs: endsByName(statement.logs), rulings };
  }
  const logs = statement.logs.map(
    ([device, incarnation, count, id]) => [logKeyOf(device, incarnation), [{ count, id }]] as const,
  );
  return { logs, rulings: statement.rulings ?? [] };
}

export class ChainEnds {
  readonly #deps: ChainEndsDeps;
  readonly #headOf: (logKey: string) => Bytes | undefined;
  /** The map's keys are device ids or user ids, in hex. */
  readonly #ended = new Map<string, EndedLogs>();
  /** For each former member (hex id), whether the member signed their own leaving, instead of being removed. */
  readonly #hasLeft = new Map<string, boolean>();
  #chainEntriesRead = 0;

  /** `headOf` returns the id of a log's last record that this device stores. */
  constructor(deps: ChainEndsDeps, headOf: (logKey: string) => Bytes | undefined) {
    this.#deps = deps;
    this.#headOf = headOf;
  }

  /** Reads the new chain entries. Returns true if any of them ends logs, or lets a former member write again. */
  read(chainEntries: readonly StoredChainEntry[]): boolean {
    let isChanged = false;
    for (const { envelope } of chainEntries.slice(this.#chainEntriesRead)) {
      const peeked = peekPoolStatement(envelope);
      const statement = peeked.ok ? peeked.value.statement : undefined;
      if (statement?.kind === 'pool.end') this.#add(statement);
      const isReturn =
        statement?.kind === 'pool.join' && this.#hasLeft.delete(toHex(statement.author.user[1]));
      isChanged ||= isReturn || statement?.kind === 'pool.end';
    }
    this.#chainEntriesRead = chainEntries.length;
    return isChanged;
  }

  #add(statement: PoolEnd): void {
    const [user, author] = [toHex(statement.user[1]), toHex(statement.author.user[1])];
    const id = statement.device ? toHex(statement.device) : user;
    const ended: EndedLogs = this.#ended.get(id) ?? {
      ...{ firstSeq: statement.seq, newest: statement, logs: new Map(), replaced: new Map() },
      ...{ ownNames: new Set(), rulings: new Set() },
    };
    // Once a device's user has been removed, only owners decide on the device's logs, even if the user has joined
    // again.
    if (id !== user && ended.removedSeq !== undefined) return;
    ended.newest = statement;
    this.#ended.set(id, ended);
    if (id === user && !this.#hasLeft.has(user)) {
      this.#hasLeft.set(user, author === user);
      if (statement.v === 2 && author !== user) this.#discardMembersOwnEnds(user, statement.seq);
    }
    const { logs, rulings } = endsAndRulingsIn(statement);
    for (const [name, ends] of logs) {
      ended.logs.set(name, ends);
      if (author === user || this.#hasLeft.get(user)) ended.ownNames.add(name);
      else ended.ownNames.delete(name);
    }
    for (const ruling of rulings) ended.rulings.add(toHex(ruling));
  }

  /**
   * [POOL-20] Discards the ends that a removed member set, because an end beyond the last record of a log would let the
   * member go on writing.
   */
  #discardMembersOwnEnds(user: string, seq: number): void {
    for (const [id, ended] of this.#ended) {
      if (toHex(ended.newest.user[1]) !== user) continue;
      if (id === user || ended.removedSeq === undefined) ended.removedSeq = seq;
      for (const name of ended.ownNames) {
        ended.replaced.set(name, ended.logs.get(name) ?? []);
        ended.logs.delete(name);
      }
      ended.ownNames.clear();
    }
  }

  /** Returns undefined unless an owner has removed the log's author with a version 2 statement. */
  removalOf(logKey: string): Removal | undefined {
    const [ofDevice, ofUser] = this.#endedLogsFor(logKey);
    if (ofUser?.removedSeq === undefined) return undefined;
    const end = this.#endIn(ofDevice?.replaced, logKey) ?? this.#endIn(ofUser.replaced, logKey);
    return { seq: ofUser.removedSeq, replaced: end ?? EMPTY_END };
  }

  /** Returns how many records of a log would count after a removal that does not name the log. */
  lastingCount(logKey: string): number {
    const [, ofUser] = this.#endedLogsFor(logKey);
    const lasting = [...(ofUser?.logs ?? [])].filter(([name]) => !ofUser?.ownNames.has(name));
    return this.#endIn(new Map(lasting), logKey)?.count ?? 0;
  }

  /** Returns true if the newest statement about a device or user (hex id) had no space for another log. */
  isFull(subject: string): boolean {
    const it = this.newest(subject);
    if (it?.v !== 2) return it?.logs.length === EARLY_LOG_ENDS_MAX;
    return it.logs.length + (it.rulings?.length ?? 0) >= LOG_ENDS_MAX;
  }

  #endedLogsFor(
    logKey: string,
  ): readonly [ofDevice: EndedLogs | undefined, ofUser: EndedLogs | undefined] {
    const device = deviceOf(logKey);
    return [this.#ended.get(device), this.#ended.get(this.#deps.userOf(device) ?? '')];
  }

  /** Returns true if a statement ends the logs of this device (hex id). */
  names(device: string): boolean {
    return this.#ended.has(device);
  }

  /**
   * [POOL-15] Returns true if a statement names this ruling instead of listing the log's end. The ruling must have no
   * more authority than a listed end, so it is ignored if any statement gives the log a non-empty end, or is about the
   * log's device.
   */
  leavesTo(ruling: Bytes, logKey: string): boolean {
    const { rulings } = this.#ended.get(this.subjectOf(logKey)?.id ?? '') ?? {};
    return rulings?.has(toHex(ruling)) === true && this.endOf(logKey)?.count === 0;
  }

  /** Returns the newest statement about a device or user (hex id). */
  newest(subject: string): PoolEnd | undefined {
    return this.#ended.get(subject)?.newest;
  }

  /**
   * [POOL-15] Returns where a log ends. A statement about a person's lost device takes priority over a statement about
   * the person.
   */
  endOf(logKey: string): End | undefined {
    if (this.#ended.size === 0) return undefined;
    const user = this.#deps.userOf(deviceOf(logKey)) ?? '';
    const [ofDevice, ofUser] = this.#endedLogsFor(logKey);
    const named = this.#endIn(ofDevice?.logs, logKey) ?? this.#endIn(ofUser?.logs, logKey);
    const isOut = ofDevice !== undefined || (ofUser !== undefined && !this.#deps.isMember(user));
    return named ?? (isOut ? EMPTY_END : undefined);
  }

  /**
   * Looks up a log's end. Statements of release 0.2.0 may list several ends under one name; the end that matches the
   * last record stored here is then chosen. If none matches, the first end is used, or the longest end if the log's
   * device may have newer keys.
   */
  #endIn(logs: EndsByLog | undefined, logKey: string): End | undefined {
    if (logs === undefined || logs.size === 0) return undefined;
    const [, incarnation = ''] = logKey.split('/');
    const ends =
      logs.get(logKey) ?? logs.get(toHex(mixedName(logKey))) ?? logs.get(incarnation) ?? [];
    const head = ends.length > 1 ? this.#headOf(logKey) : undefined;
    const stored = ends.find(({ id }) => head !== undefined && equalBytes(id, head));
    if (stored || ends.length < 2 || !this.#deps.isReplaced(deviceOf(logKey)))
      return stored ?? ends[0];
    const among = ends.flatMap(({ count, id }) => (count > 0 ? [id] : []));
    return { ...ends.reduce((a, b) => (b.count > a.count ? b : a)), among };
  }

  /**
   * Returns undefined unless a statement is about the log's device or its user. From a member's removal on, the subject
   * is always the user.
   */
  subjectOf(logKey: string, atSeq = Number.MAX_SAFE_INTEGER): Subject | undefined {
    const device = deviceOf(logKey);
    const user = this.#deps.userOf(device);
    const ofDevice = this.#ended.get(device);
    const id = ofDevice && atSeq < (ofDevice.removedSeq ?? Infinity) ? device : user;
    const ended = id === undefined ? undefined : this.#ended.get(id);
    if (user === undefined || id === undefined || ended === undefined) return undefined;
    return { id, user, isDevice: id === device, sinceSeq: ended.firstSeq };
  }
}
