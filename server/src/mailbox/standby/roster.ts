// [STBY-2] Tracks the mailboxes whose heartbeats a node has received, and decides which mailbox is to be active. The
// roster does no I/O.

import {
  type Choice,
  type Heartbeat,
  type InSyncMailboxes,
  MAILBOXES_MAX,
  NO_POSITION,
  newerChoice,
  termAfter,
} from '../../node-messages/mailbox-heartbeat.ts';

const SILENCE_MAX_MS = 6_000;
/** A successor that was not in sync lacks mail, so it is worth waiting this long for the active mailbox to restart. */
const RESTART_MAX_MS = 60_000;
/**
 * After a power cut no node knows which standbys were in sync, so the leader waits this long for all mailboxes to
 * start. A short wait is enough, because usually every standby was in sync, and a mailbox that starts later sends the
 * active mailbox any mail that it lacks.
 */
const POWER_CUT_MS = 10_000;
/** The leader waits this long before a failover, because it may itself have been paused and have missed heartbeats. */
const FAILOVER_WAIT_MS = 3_000;
/**
 * The leader waits this long if all standbys find the active mailbox's port closed. A mailbox that still runs reports
 * within this time that it has lost its standbys, which prevents the failover.
 */
const PORT_CLOSED_WAIT_MS = 400;
/** A mailbox may be replaced by one whose error is less severe. Errors that no failover cures are not listed. */
const ERROR_SEVERITY: Partial<Record<string, number>> = { noFiles: 1, full: 2, cannotWrite: 2 };
const FORGET_AFTER_MS = 24 * 3600 * 1000;

type Heard = Heartbeat & { readonly heardMs: number; readonly hasSurplus: number | undefined };
type Ranked = Heard & { readonly isHolder: boolean };

export class Roster {
  choice: Choice | undefined;
  /**
   * This is the newest report of which mailboxes are in sync. Nodes pass the report on, because a node that has missed
   * it may become the leader.
   */
  holders: InSyncMailboxes | undefined;
  /** The map's keys are the mailboxes' addresses. */
  readonly #heard = new Map<string, Heard>();
  /** These mailboxes had more data than their successor. They stay in the set until they are in sync again. */
  readonly #stranded = new Set<string>();
  #forgottenMs = -Infinity;
  #vacantSinceMs: number | undefined;

  hear(beat: Heartbeat, nowMs: number): void {
    this.learn(beat.choice, beat.copy?.holders);
    if (beat.id === this.choice?.id && beat.state === 'stopping') this.#vacantSinceMs = undefined;
    if (beat.choice === undefined) this.forgetSilent(nowMs);
    const before = this.#heard.values().find(({ id }) => id === beat.id);
    const hasSurplus = beat.copy?.hasSurplus ?? before?.hasSurplus;
    for (const { id, address, heardMs } of this.#heard.values())
      if (id === beat.id || nowMs - heardMs > FORGET_AFTER_MS) this.#heard.delete(address);
    if (this.#heard.size < MAILBOXES_MAX)
      this.#heard.set(beat.address, { ...beat, heardMs: nowMs, hasSurplus });
  }

  learn(choice: Choice | undefined, holders?: InSyncMailboxes): void {
    this.choice = newerChoice(this.choice, choice);
    if (holders && (this.holders === undefined || isNewer(holders, this.holders)))
      this.holders = holders;
    for (const id of this.holders?.ids ?? [])
      this.#stranded[this.#holders === undefined ? 'add' : 'delete'](id);
  }

  /** Returns the ids of the mailboxes in sync, or undefined if the chosen mailbox is not among them. */
  get #holders(): readonly string[] | undefined {
    return this.choice && this.holders?.ids.includes(this.choice.id) ? this.holders.ids : undefined;
  }

  /** Returns a new choice if one is due. Only the Raft leader chooses. `machines` is the number of machines in the cluster. */
  decide(isLeader: boolean, machines: number, nowMs: number): Choice | undefined {
    const { next, waitMs = 0 } = isLeader ? this.#successor(machines, nowMs) : {};
    this.#vacantSinceMs = next && (this.#vacantSinceMs ?? nowMs);
    if (next === undefined || nowMs - (this.#vacantSinceMs ?? nowMs) < waitMs) return undefined;
    this.learn({ term: termAfter(this.choice), id: next.id, address: next.address });
    this.#vacantSinceMs = undefined;
    return this.choice;
  }

  /**
   * Stops reporting silent standbys as down. Is called when a machine has been removed or a new mailbox has appeared,
   * because a silent standby is then probably gone for good.
   */
  forgetSilent(nowMs: number): void {
    this.#forgottenMs = nowMs;
  }

  mailboxes(nowMs: number) {
    return [...this.#heard.values()]
      .sort((a, b) => a.address.localeCompare(b.address))
      .map((heard) => ({
        ...heard,
        isActive: heard.id === this.choice?.id,
        isHolder: this.#holders?.includes(heard.id) ?? false,
        isStranded: this.#stranded.has(heard.id) || heard.hasSurplus === 1,
        isHeard: nowMs - heard.heardMs <= SILENCE_MAX_MS,
        isRunning:
          !['stopping', 'broken'].includes(heard.state) &&
          nowMs - heard.heardMs <= SILENCE_MAX_MS &&
          !this.#isDeposed(heard),
      }))
      .filter(
        (it) => it.isActive || it.isRunning || it.isStranded || it.heardMs > this.#forgottenMs,
      );
  }

  /** Returns whether the mailbox was replaced as the active one and has not reported as a standby since. */
  #isDeposed({ id, choice }: Heard): boolean {
    return choice?.id === id && this.choice?.id !== id;
  }

  #successor(machines: number, nowMs: number): { next?: Heard | undefined; waitMs?: number } {
    const { choice } = this;
    const all = this.mailboxes(nowMs);
    const active = all.find(({ isActive }) => isActive);
    const standbys = all.filter((it) => it.isRunning && !it.isActive).sort(bestFirst);
    const [next] = standbys;
    const isRefused = (it: Heard) =>
      it.copy?.isRefused && it.choice?.id === choice?.id && it.heardMs >= (active?.heardMs ?? 0);
    if (next?.isHolder && standbys.every(isRefused)) return { next, waitMs: PORT_CLOSED_WAIT_MS };
    if (active?.isRunning) {
      if (active.address !== choice?.address) return { next: active, waitMs: FAILOVER_WAIT_MS };
      const [fittest] = standbys
        .filter(
          (it) =>
            it.isHolder && it.state === 'well' && errorSeverityOf(it) < errorSeverityOf(active),
        )
        .sort((a, b) => errorSeverityOf(a) - errorSeverityOf(b));
      return { next: fittest, waitMs: FAILOVER_WAIT_MS };
    }
    const isNobodyAway = standbys.length >= Math.max(machines, all.length);
    const isBest = choice === undefined || next?.isHolder || isNobodyAway;
    const awayMs =
      this.holders === undefined && active === undefined ? POWER_CUT_MS : RESTART_MAX_MS;
    return { next, waitMs: isBest ? FAILOVER_WAIT_MS : awayMs };
  }
}

function errorSeverityOf({ trouble: error }: Heard): number {
  return (error && ERROR_SEVERITY[error]) ?? 0;
}

function isNewer(one: InSyncMailboxes, other: InSyncMailboxes): boolean {
  const [a, b] = [one.since, other.since];
  return (a.term - b.term || a.index - b.index || one.count - other.count) > 0;
}

/**
 * Sorts the best successor first. Being in sync counts more than the replication index, because the index does not
 * cover backup objects, and comes from a heartbeat that may be seconds old.
 */
function bestFirst(a: Ranked, b: Ranked): number {
  const [one, other] = [a.copy?.position ?? NO_POSITION, b.copy?.position ?? NO_POSITION];
  const byHolding = Number(b.isHolder) - Number(a.isHolder);
  return other.term - one.term || byHolding || other.index - one.index || b.copiedMs - a.copiedMs;
}
