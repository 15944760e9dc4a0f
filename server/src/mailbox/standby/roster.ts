// [STBY-2] The mailboxes that a node has heard, and which of them is to be active. Pure.

import {
  type Choice,
  type Heartbeat,
  MAILBOXES_MAX,
  newerChoice,
  termAfter,
} from '../../node-messages/mailbox-heartbeat.ts';

const SILENCE_MAX_MS = 6_000;
/** A takeover drops the waiting mail, so a restart is worth waiting for. */
const RESTART_MAX_MS = 60_000;
/** A leader that was paused or cut off hears the active mailbox again within this time. */
const DOUBT_MS = 3_000;
const FORGET_AFTER_MS = 24 * 3600 * 1000;

type Heard = Heartbeat & { readonly heardMs: number };

export class Roster {
  choice: Choice | undefined;
  /** By address. */
  readonly #heard = new Map<string, Heard>();
  #firstHeardMs: number | undefined;
  #forgottenMs = -Infinity;
  #vacantSinceMs: number | undefined;

  hear(beat: Heartbeat, nowMs: number): void {
    this.#firstHeardMs ??= nowMs;
    this.learn(beat.choice);
    if (beat.choice === undefined) this.forgetSilent(nowMs);
    for (const { id, address, heardMs } of this.#heard.values())
      if (id === beat.id || nowMs - heardMs > FORGET_AFTER_MS) this.#heard.delete(address);
    if (this.#heard.size < MAILBOXES_MAX)
      this.#heard.set(beat.address, { ...beat, heardMs: nowMs });
  }

  learn(choice: Choice | undefined): void {
    this.choice = newerChoice(this.choice, choice);
  }

  /** Returns a new choice, which only the leader makes. */
  decide(isLeader: boolean, nowMs: number): Choice | undefined {
    const next = isLeader ? this.#successor(nowMs) : undefined;
    this.#vacantSinceMs = next && (this.#vacantSinceMs ?? nowMs);
    if (next === undefined || nowMs - (this.#vacantSinceMs ?? nowMs) < DOUBT_MS) return undefined;
    this.choice = { term: termAfter(this.choice), id: next.id, address: next.address };
    this.#vacantSinceMs = undefined;
    return this.choice;
  }

  /** A silent standby is missed no longer once a machine is removed, or a new mailbox has come in its place. */
  forgetSilent(nowMs: number): void {
    this.#forgottenMs = nowMs;
  }

  mailboxes(nowMs: number) {
    return [...this.#heard.values()]
      .sort((a, b) => a.address.localeCompare(b.address))
      .map((heard) => ({
        ...heard,
        isActive: heard.id === this.choice?.id,
        isRunning:
          !['stopping', 'broken'].includes(heard.state) && nowMs - heard.heardMs <= SILENCE_MAX_MS,
      }))
      .filter((it) => it.isActive || it.isRunning || it.heardMs > this.#forgottenMs);
  }

  #successor(nowMs: number): Heard | undefined {
    const all = this.mailboxes(nowMs);
    const active = all.find(({ isActive }) => isActive);
    if (active?.isRunning) return active.address === this.choice?.address ? undefined : active;
    // After a power cut, machines start one after another.
    const isUnheard = this.choice && !active && !this.#heard.has(this.choice.address);
    const awaySinceMs = active?.heardMs ?? this.#firstHeardMs ?? nowMs;
    if ((isUnheard || active?.state === 'stopping') && nowMs - awaySinceMs < RESTART_MAX_MS)
      return undefined;
    const running = all.filter(({ isRunning }) => isRunning);
    return running.sort((a, b) => b.copiedMs - a.copiedMs)[0];
  }
}
