// Reads the `pool.end` statements that all releases have signed. They end the logs of former members and of devices that were
// shut out, and tell who has the say on what lies beyond. Whoever holds such a device's key could go on writing with old dates,
// so they say which records count.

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
import { type End, NOTHING, type Removal } from '../../records/logs/log-ends.ts';
import { endsByName, mixedName } from './end-names.ts';

export interface ChainEndsDeps {
  /** The member or former member (hex) who owns the device (hex). */
  userOf(device: string): string | undefined;
  isMember(user: string): boolean;
  /** Whether a device (hex) may have newer keys. */
  isReplaced(device: string): boolean;
}

/** By the key of a log, or by a name (hex) of version 1. Statements of 0.2.0 give several ends one name. */
type Ends = Map<string, readonly End[]>;

/** What the statements about one device, or about a whole user, say. */
interface Ended {
  readonly firstSeq: number;
  newest: PoolEnd;
  /** Each end is from the newest statement that has it. */
  readonly logs: Ends;
  /** The names in `logs` whose ends come from the member. An owner's correction after they have left may only repeat those. */
  readonly ownNames: Set<string>;
  /** The ends that removals have taken out of `logs`. */
  readonly replaced: Ends;
  /** Seq of a removal in version 2: the newest of a user, and the first after the end of a device. */
  removedSeq?: number;
  /** The ids (hex) of the rulings that they name. */
  readonly rulings: Set<string>;
}

/** Whose logs a removal has ended. */
export interface Subject {
  /** The device or the user (hex) that the statements name. */
  readonly id: string;
  readonly user: string;
  /** Only its own person rules on a lost device. Owners rule on a member. */
  readonly isDevice: boolean;
  /** Seq of the first such statement. */
  readonly sinceSeq: number;
}

/** Version 1 names a ruling by an entry with a count of 0. */
function namedBy(statement: PoolEnd) {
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
  /** By the id of a device or user, in hex. */
  readonly #ended = new Map<string, Ended>();
  /** By former member (hex): whether they have left by their own signature. */
  readonly #hasLeft = new Map<string, boolean>();
  #chainEntriesRead = 0;

  /** `headOf`: the id of the last record that this device holds of a log. */
  constructor(deps: ChainEndsDeps, headOf: (logKey: string) => Bytes | undefined) {
    this.#deps = deps;
    this.#headOf = headOf;
  }

  /** Reads the links that are new. Returns whether one ends logs, or lets a former member write again. */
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
    const ended: Ended = this.#ended.get(id) ?? {
      ...{ firstSeq: statement.seq, newest: statement, logs: new Map(), replaced: new Map() },
      ...{ ownNames: new Set(), rulings: new Set() },
    };
    // The logs of such a device stay with the owners, also if its person has joined again.
    if (id !== user && ended.removedSeq !== undefined) return;
    ended.newest = statement;
    this.#ended.set(id, ended);
    if (id === user && !this.#hasLeft.has(user)) {
      this.#hasLeft.set(user, author === user);
      if (statement.v === 2 && author !== user) this.#replaceOwnEnds(user, statement.seq);
    }
    const { logs, rulings } = namedBy(statement);
    for (const [name, ends] of logs) {
      ended.logs.set(name, ends);
      if (author === user || this.#hasLeft.get(user)) ended.ownNames.add(name);
      else ended.ownNames.delete(name);
    }
    for (const ruling of rulings) ended.rulings.add(toHex(ruling));
  }

  /** [POOL-20] An end beyond the last record of a log would let the removed member write on. */
  #replaceOwnEnds(user: string, seq: number): void {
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

  /** Undefined unless an owner has removed the log's author in version 2. */
  removalOf(logKey: string): Removal | undefined {
    const [ofDevice, ofUser] = this.#about(logKey);
    if (ofUser?.removedSeq === undefined) return undefined;
    const end = this.#endIn(ofDevice?.replaced, logKey) ?? this.#endIn(ofUser.replaced, logKey);
    return { seq: ofUser.removedSeq, replaced: end ?? NOTHING };
  }

  /** How many records of a log would count after a removal that does not name it. */
  lastingCount(logKey: string): number {
    const [, ofUser] = this.#about(logKey);
    const lasting = [...(ofUser?.logs ?? [])].filter(([name]) => !ofUser?.ownNames.has(name));
    return this.#endIn(new Map(lasting), logKey)?.count ?? 0;
  }

  /** Whether the newest statement about a device or user (hex) had no room for another log. */
  isFull(subject: string): boolean {
    const it = this.newest(subject);
    if (it?.v !== 2) return it?.logs.length === EARLY_LOG_ENDS_MAX;
    return it.logs.length + (it.rulings?.length ?? 0) >= LOG_ENDS_MAX;
  }

  #about(logKey: string): readonly [ofDevice: Ended | undefined, ofUser: Ended | undefined] {
    const device = deviceOf(logKey);
    return [this.#ended.get(device), this.#ended.get(this.#deps.userOf(device) ?? '')];
  }

  /** Whether a statement ends the logs of this device (hex). */
  names(device: string): boolean {
    return this.#ended.has(device);
  }

  /**
   * [POOL-15] Whether a statement leaves the end of this log to the ruling with this id. That gives the ruling no more say than
   * an entry would have had, so it yields to any statement that gives the log records, or that is about its device.
   */
  leavesTo(ruling: Bytes, logKey: string): boolean {
    const { rulings } = this.#ended.get(this.subjectOf(logKey)?.id ?? '') ?? {};
    return rulings?.has(toHex(ruling)) === true && this.endOf(logKey)?.count === 0;
  }

  /** The newest statement about a device or user (hex). */
  newest(subject: string): PoolEnd | undefined {
    return this.#ended.get(subject)?.newest;
  }

  /** [POOL-15] Where a log ends. A statement about a person's lost device takes priority over a statement about the person. */
  endOf(logKey: string): End | undefined {
    if (this.#ended.size === 0) return undefined;
    const user = this.#deps.userOf(deviceOf(logKey)) ?? '';
    const [ofDevice, ofUser] = this.#about(logKey);
    const named = this.#endIn(ofDevice?.logs, logKey) ?? this.#endIn(ofUser?.logs, logKey);
    const isOut = ofDevice !== undefined || (ofUser !== undefined && !this.#deps.isMember(user));
    return named ?? (isOut ? NOTHING : undefined);
  }

  /**
   * Reads the statements of 0.2.0 too: if several ends share a name, takes the one that matches the last record held here. Until
   * then, the newest keys have the first, and a log of replaced keys may reach the longest.
   */
  #endIn(logs: Ends | undefined, logKey: string): End | undefined {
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

  /** Undefined unless a statement is about the log's device or its user. From a member's removal on, it is always the user. */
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
