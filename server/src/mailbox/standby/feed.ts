// [STBY-4] Implements the active mailbox's side of replication, for one period of serving. The feed queues each change
// for each standby, and tracks when all standbys that are in sync have the change.

import { randomInt } from 'node:crypto';
import type { Position } from '../../node-messages/mailbox-heartbeat.ts';
import { Refusal } from '../refusal.ts';
import {
  ANSWER_BYTES,
  bytesOf,
  type Change,
  FOLLOW_WAIT_MS,
  type FollowAnswer,
  type FollowRequest,
} from './changes.ts';
import { type Clock, Waiters } from './clock.ts';
import type { Replica } from './replica.ts';

/** A standby's session is ended if its acknowledgement is overdue by this long. */
const SILENCE_MAX_MS = 4_000;
/** A standby gets extra time for a large answer, as if its connection had 2 Mbit/s. */
const SLOW_LINK = { bytesPerMs: 250, maxMs: 12_000 };
/** After a takeover or a start, answers to devices wait this long for the first standby. */
const FIRST_STANDBY_WAIT_MS = 3_000;
/**
 * Limits the queued changes for a standby that is still catching up, since devices' requests do not wait for such a
 * standby. Beyond the limit its session ends: it keeps what it has received, and starts a new comparison.
 */
const QUEUE_BYTES_MAX = 32 * 1024 * 1024;

interface Standby {
  readonly id: string;
  readonly session: number;
  readonly queue: Change[];
  bytes: number;
  position: Position;
  /** `sent`, `acknowledged` and `wholeAt` are counts of changes. */
  sent: number;
  acknowledged: number;
  /**
   * This is the count of changes when the standby's copy became complete. From then on answers to devices wait for the
   * standby, which is in sync once it has acknowledged this count.
   */
  wholeAt: number | undefined;
  /**
   * The last answer should have reached the standby by this time. The value is Infinity while the standby's request is
   * still open.
   */
  answeredMs: number;
  mustCompare: boolean;
}

export interface FeedDeps {
  readonly id: string;
  readonly term: number;
  readonly replica: Replica;
  readonly clock: Clock;
  readonly expectsStandbys: boolean;
  /** Returns how many mail items and replicated backup objects this mailbox has, for its answers to standbys. */
  count(): number;
  /** Is called when the result of `report` has changed, so that the nodes hear of it soon. */
  hasUpdates(): void;
  /** Is called when a standby is ahead of this mailbox, whose disk must then have been rolled back. */
  isBehind(): void;
}

export class Feed {
  readonly #deps: FeedDeps;
  readonly #standbys = new Map<string, Standby>();
  readonly #answers: Waiters;
  readonly #requests: Waiters;
  readonly #firstStandbyDeadlineMs: number;
  readonly #since: Position;
  #count = 0;
  #reports = 0;
  /**
   * Counts how often a standby has fallen out of sync. The count starts at 1, which forces a first report to the nodes:
   * they may still believe that the standbys from an earlier period of serving are in sync.
   */
  #syncLosses = 1;
  #announcedSyncLosses = 0;
  #isClosed = false;

  constructor(deps: FeedDeps) {
    const { clock, replica, expectsStandbys } = deps;
    this.#deps = deps;
    [this.#answers, this.#requests] = [new Waiters(clock), new Waiters(clock)];
    this.#firstStandbyDeadlineMs = clock.nowMs() + (expectsStandbys ? FIRST_STANDBY_WAIT_MS : 0);
    this.#since = replica.position;
    replica.listener = this.push;
  }

  get inStep(): readonly string[] {
    return [...this.#standbys.values()].filter(isInSync).map(({ id }) => id);
  }

  /** Devices get no answer until the nodes know which standbys are no longer in sync. */
  get isAnnounced(): boolean {
    return this.#announcedSyncLosses === this.#syncLosses;
  }

  /**
   * Returns the list of standbys in sync for a heartbeat. The caller must call `heard` once the nodes have confirmed
   * that heartbeat.
   */
  report() {
    const [{ inStep }, losses] = [this, this.#syncLosses];
    if (this.#isClosed) return undefined;
    if (inStep.length === 0 && this.#deps.clock.nowMs() < this.#firstStandbyDeadlineMs)
      return undefined;
    const heard = () => {
      this.#announcedSyncLosses = losses;
      this.#answers.wake();
    };
    const ids = [this.#deps.id, ...inStep];
    return { holders: { since: this.#since, count: ++this.#reports, ids }, heard };
  }

  readonly push = (change: Change): void => {
    this.#count += 1;
    for (const standby of this.#standbys.values()) {
      standby.queue.push(change);
      standby.bytes += bytesOf(change);
      if (standby.wholeAt === undefined && standby.bytes > QUEUE_BYTES_MAX)
        this.#endSession(standby);
    }
    this.#requests.wake();
  };

  compareAgain(): void {
    for (const standby of this.#standbys.values()) standby.mustCompare = true;
    this.#requests.wake();
  }

  /** Resolves once every standby that is in sync has all changes so far. Rejects with a Refusal after `endMs` or `close`. */
  async copied(endMs: number): Promise<void> {
    const [{ clock }, count] = [this.#deps, this.#count];
    const owes = (it: Standby) => it.wholeAt !== undefined && it.acknowledged < count;
    while (!this.#isClosed) {
      for (const standby of this.#standbys.values())
        if (owes(standby) && clock.nowMs() - standby.answeredMs > SILENCE_MAX_MS)
          this.#endSession(standby);
      if (this.isAnnounced && !this.#standbys.values().some(owes)) return;
      if (!this.isAnnounced && clock.nowMs() > endMs) break;
      await this.#answers.wait(SILENCE_MAX_MS / 8);
    }
    throw new Refusal('noActive');
  }

  /** `whenGone` registers a callback that runs if the standby closes the connection before the answer is sent. */
  async follow(
    request: FollowRequest,
    whenGone: (then: () => void) => void,
  ): Promise<FollowAnswer> {
    const standby = this.#admit(request);
    whenGone(() => this.#endSession(standby));
    const { clock, replica, count } = this.#deps;
    const wasInStep = isInSync(standby);
    standby.answeredMs = Infinity;
    standby.acknowledged = standby.sent;
    if (request.isWhole) standby.wholeAt ??= this.#count;
    this.#answers.wake();
    if (isInSync(standby) && !wasInStep) this.#deps.hasUpdates();
    const endMs = clock.nowMs() + (wasInStep && !request.isComparing ? FOLLOW_WAIT_MS : 0);
    while (
      standby.queue.length === 0 &&
      !standby.mustCompare &&
      this.#has(standby) &&
      clock.nowMs() < endMs
    )
      await this.#requests.wait(endMs - clock.nowMs());
    const { changes = [], compared } = request.page ? await replica.compare(request.page) : {};
    if (!this.#has(standby)) throw new Refusal('noActive');
    const { mustCompare } = standby;
    standby.mustCompare = false;
    return {
      changes: [...changes, ...takeQueuedChanges(standby, clock.nowMs())],
      ...{ session: standby.session, position: standby.position, count: count() },
      hasMore: standby.queue.length > 0 ? 1 : 0,
      isInStep: isInSync(standby) ? 1 : 0,
      ...(compared && { compared }),
      ...(mustCompare && { compareAgain: 1 }),
    };
  }

  close(): void {
    this.#isClosed = true;
    this.#deps.replica.listener = undefined;
    this.#standbys.clear();
    this.#answers.wake();
    this.#requests.wake();
  }

  #admit({ id, term, position, session, isWhole }: FollowRequest): Standby {
    const own = this.#deps.replica.position;
    if (position.term === own.term && position.index > own.index) this.#deps.isBehind();
    if (this.#isClosed || term !== this.#deps.term) throw new Refusal('noActive');
    const known = this.#standbys.get(id);
    // A standby whose copy is no longer complete has failed to store the last answer, so its session ends.
    if (known && known.session === session && (isWhole || known.wholeAt === undefined))
      return known;
    if (known) this.#endSession(known);
    if (session !== undefined) throw new Refusal('noActive');
    const standby = {
      ...{ id, session: randomInt(2 ** 47), queue: [], bytes: 0, position: own },
      ...{ sent: this.#count, acknowledged: 0, wholeAt: undefined, answeredMs: Infinity },
      mustCompare: false,
    };
    this.#standbys.set(id, standby);
    return standby;
  }

  #has(standby: Standby): boolean {
    return this.#standbys.get(standby.id) === standby;
  }

  #endSession(standby: Standby): void {
    if (!this.#has(standby)) return;
    this.#standbys.delete(standby.id);
    this.#answers.wake();
    this.#requests.wake();
    if (!isInSync(standby)) return;
    this.#syncLosses += 1;
    this.#deps.hasUpdates();
  }
}

function isInSync({ acknowledged, wholeAt }: Standby): boolean {
  return wholeAt !== undefined && acknowledged >= wholeAt;
}

function takeQueuedChanges(standby: Standby, nowMs: number): readonly Change[] {
  let [count, bytes] = [0, 0];
  for (const change of standby.queue) {
    if (bytes >= ANSWER_BYTES) break;
    count += 1;
    bytes += bytesOf(change);
    if (change.type === 'rows' && change.position) standby.position = change.position;
  }
  standby.sent += count;
  standby.bytes -= bytes;
  standby.answeredMs = nowMs + Math.min(SLOW_LINK.maxMs, bytes / SLOW_LINK.bytesPerMs);
  return standby.queue.splice(0, count);
}
