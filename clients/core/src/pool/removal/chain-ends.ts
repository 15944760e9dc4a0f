// Where the pool's chain ends the logs of former members and of devices that were shut out, and who has the say on what lies
// beyond. Whoever holds such a device's key could go on writing with old dates, so `pool.end` says which records count.

import { type PoolEnd, peekPoolStatement, type StoredLink, toHex } from '@rockpool/protocol';
import { deviceOf } from '../../records/logs/device-log.ts';
import { type End, NOTHING } from '../../records/logs/log-ends.ts';

export interface ChainEndsHost {
  /** The member or former member (hex) who owns the device (hex). */
  userOf(device: string): string | undefined;
  isMember(user: string): boolean;
}

/** What the statements about one device, or about a whole user, say. */
interface Ended {
  readonly firstSeq: number;
  newest: PoolEnd;
  /** By incarnation (hex), from the newest statement that names it. */
  readonly logs: Map<string, End>;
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
  /** By the id of a device or user, in hex. */
  readonly #ended = new Map<string, Ended>();
  #linksRead = 0;

  constructor(host: ChainEndsHost) {
    this.#host = host;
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
    const first = { firstSeq: statement.seq, newest: statement, logs: new Map<string, End>() };
    const ended = this.#ended.get(id) ?? first;
    ended.newest = statement;
    for (const [log, count, last] of statement.logs)
      ended.logs.set(toHex(log), { count, id: last });
    this.#ended.set(id, ended);
  }

  /** Whether a statement ends the logs of this device (hex). */
  names(device: string): boolean {
    return this.#ended.has(device);
  }

  /** The newest statement about a device or user (hex). */
  newest(subject: string): PoolEnd | undefined {
    return this.#ended.get(subject)?.newest;
  }

  /** [POOL-15] Where a log ends. A statement about a person's lost device takes priority over a statement about the person. */
  endOf(logKey: string): End | undefined {
    if (this.#ended.size === 0) return undefined;
    const [device = '', incarnation = ''] = logKey.split('/');
    const user = this.#host.userOf(device) ?? '';
    const [ofDevice, ofUser] = [this.#ended.get(device), this.#ended.get(user)];
    const named = ofDevice?.logs.get(incarnation) ?? ofUser?.logs.get(incarnation);
    const isOut = ofDevice !== undefined || (ofUser !== undefined && !this.#host.isMember(user));
    return named ?? (isOut ? NOTHING : undefined);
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
