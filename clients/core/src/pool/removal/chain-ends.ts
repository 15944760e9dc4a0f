// Reads the `pool.end` statements that all releases have signed. They end the logs of former members and of devices that were
// shut out, and tell who has the say on what lies beyond. Whoever holds such a device's key could go on writing with old dates,
// so they say which records count.

import {
  type Bytes,
  equalBytes,
  type PoolEnd,
  peekPoolStatement,
  type StoredLink,
  toHex,
} from '@rockpool/protocol';
import { deviceOf } from '../../records/logs/device-log.ts';
import { type End, NOTHING } from '../../records/logs/log-ends.ts';
import { endsByName, mixedName } from './end-names.ts';

export interface ChainEndsHost {
  /** The member or former member (hex) who owns the device (hex). */
  userOf(device: string): string | undefined;
  isMember(user: string): boolean;
  /** Whether a device (hex) may have newer keys. */
  isReplaced(device: string): boolean;
}

/** What the statements about one device, or about a whole user, say. */
interface Ended {
  readonly firstSeq: number;
  newest: PoolEnd;
  /** By name (hex), from the newest statement that has it. Statements of 0.2.0 give several ends one name. */
  readonly logs: Map<string, readonly End[]>;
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

export class ChainEnds {
  readonly #host: ChainEndsHost;
  readonly #headOf: (logKey: string) => Bytes | undefined;
  /** By the id of a device or user, in hex. */
  readonly #ended = new Map<string, Ended>();
  #linksRead = 0;

  /** `headOf`: the id of the last record that this device holds of a log. */
  constructor(host: ChainEndsHost, headOf: (logKey: string) => Bytes | undefined) {
    this.#host = host;
    this.#headOf = headOf;
  }

  /** Reads the links that are new. Returns whether one ends logs, or lets a former member write again. */
  read(links: readonly StoredLink[]): boolean {
    let isChanged = false;
    for (const { envelope } of links.slice(this.#linksRead)) {
      const peeked = peekPoolStatement(envelope);
      const statement = peeked.ok ? peeked.value.statement : undefined;
      if (statement?.kind === 'pool.end') this.#add(statement);
      const isReturn =
        statement?.kind === 'pool.join' && this.#ended.has(toHex(statement.author.user[1]));
      isChanged ||= isReturn || statement?.kind === 'pool.end';
    }
    this.#linksRead = links.length;
    return isChanged;
  }

  #add(statement: PoolEnd): void {
    const id = toHex(statement.device ?? statement.user[1]);
    const first = { firstSeq: statement.seq, newest: statement };
    const ended: Ended = this.#ended.get(id) ?? { ...first, logs: new Map(), rulings: new Set() };
    ended.newest = statement;
    for (const [name, ends] of endsByName(statement.logs)) ended.logs.set(name, ends);
    for (const [, count, last] of statement.logs) if (count === 0) ended.rulings.add(toHex(last));
    this.#ended.set(id, ended);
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
    const device = deviceOf(logKey);
    const user = this.#host.userOf(device) ?? '';
    const [ofDevice, ofUser] = [this.#ended.get(device), this.#ended.get(user)];
    const named = this.#endIn(ofDevice, logKey) ?? this.#endIn(ofUser, logKey);
    const isOut = ofDevice !== undefined || (ofUser !== undefined && !this.#host.isMember(user));
    return named ?? (isOut ? NOTHING : undefined);
  }

  /**
   * Reads the statements of 0.2.0 too: if several ends share a name, takes the one that matches the last record held here. Until
   * then, the newest keys have the first, and a log of replaced keys may reach the longest.
   */
  #endIn(ended: Ended | undefined, logKey: string): End | undefined {
    if (ended === undefined) return undefined;
    const [, incarnation = ''] = logKey.split('/');
    const ends = ended.logs.get(toHex(mixedName(logKey))) ?? ended.logs.get(incarnation) ?? [];
    const head = ends.length > 1 ? this.#headOf(logKey) : undefined;
    const held = ends.find(({ id }) => head !== undefined && equalBytes(id, head));
    if (held || ends.length < 2 || !this.#host.isReplaced(deviceOf(logKey))) return held ?? ends[0];
    const among = ends.flatMap(({ count, id }) => (count > 0 ? [id] : []));
    return { ...ends.reduce((a, b) => (b.count > a.count ? b : a)), among };
  }

  /** Undefined unless a statement is about the log's device or its user. */
  subjectOf(logKey: string): Subject | undefined {
    const device = deviceOf(logKey);
    const user = this.#host.userOf(device);
    const id = this.#ended.has(device) ? device : user;
    const ended = id === undefined ? undefined : this.#ended.get(id);
    if (user === undefined || id === undefined || ended === undefined) return undefined;
    return { id, user, isDevice: id === device, sinceSeq: ended.firstSeq };
  }
}
