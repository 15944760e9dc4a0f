// The timer that ticks all groups. After a pause of the process at most one missed tick is made up: a burst
// of ticks would let every follower campaign before it has read the leader's messages. Pending socket data is
// read before each tick, and nodes do not campaign right after a delay of the event loop.
// A lone node with idle groups has no timeout to keep, so it wakes rarely, for several ticks at once.

import type { Cancel } from '@rockpool/storage';
import type { Clock } from './clock.ts';

const CATCH_UP_TICKS_MAX = 1;
/** A timer may fire early by this share of a tick. */
const EARLY_SHARE = 0.25;
const TICKS_AT_REST = 10;
const LAG_WINDOW_MS = 10_000;

export interface TickWheelOptions {
  readonly clock: Clock;
  readonly tickMs: number;
  readonly heartbeatTicks: number;
  /** If mayCampaign is false, no node starts an election in this tick. */
  readonly tick: (mayCampaign: boolean) => void;
  readonly mayRest: () => boolean;
}

export class TickWheel {
  readonly #options: TickWheelOptions;
  #lastMs = 0;
  /** Time that has passed and was not ticked yet. */
  #untickedMs = 0;
  #ticksAtOnce = 1;
  #windowStartMs = 0;
  #lagMs = 0;
  #lagBeforeMs = 0;
  #cancel: Cancel | undefined;

  constructor(options: TickWheelOptions) {
    this.#options = options;
  }

  /** The longest delay of the event loop within the last 10 to 20 s. */
  get lagMs(): number {
    return Math.max(this.#lagMs, this.#lagBeforeMs);
  }

  start(): void {
    this.#windowStartMs = this.#options.clock.monotonicMs();
    this.#pace(1);
  }

  /** Call this when a group has become active. */
  endRest(): void {
    if (this.#cancel !== undefined && this.#ticksAtOnce > 1) this.#pace(1);
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }

  #pace(ticksAtOnce: number): void {
    const { clock, tickMs } = this.#options;
    this.#cancel?.();
    [this.#ticksAtOnce, this.#lastMs, this.#untickedMs] = [ticksAtOnce, clock.monotonicMs(), 0];
    this.#cancel = clock.every(ticksAtOnce * tickMs, () => this.#fired());
  }

  #fired(): void {
    const { clock, tickMs, heartbeatTicks, tick, mayRest } = this.#options;
    const due = this.#ticksAtOnce;
    const nowMs = clock.monotonicMs();
    const elapsedMs = nowMs - this.#lastMs;
    this.#lastMs = nowMs;
    const lagMs = elapsedMs - due * tickMs;
    this.#track(lagMs, nowMs);
    this.#untickedMs = Math.min(this.#untickedMs + elapsedMs, (due + CATCH_UP_TICKS_MAX) * tickMs);
    const ticks = Math.floor(this.#untickedMs / tickMs + EARLY_SHARE);
    this.#untickedMs -= ticks * tickMs;
    const mayCampaign = lagMs <= (heartbeatTicks * tickMs) / 2;
    clock.soon(() => {
      const isUnchanged = () => this.#cancel !== undefined && this.#ticksAtOnce === due;
      // A group that wakes meanwhile must not get a burst of ticks.
      for (let done = 0; done < ticks && isUnchanged(); done += 1) tick(mayCampaign);
      const next = mayRest() ? TICKS_AT_REST : 1;
      if (next !== due && isUnchanged()) this.#pace(next);
    });
  }

  #track(lagMs: number, nowMs: number): void {
    if (nowMs - this.#windowStartMs >= LAG_WINDOW_MS) {
      this.#windowStartMs = nowMs;
      this.#lagBeforeMs = this.#lagMs;
      this.#lagMs = 0;
    }
    this.#lagMs = Math.max(this.#lagMs, lagMs);
  }
}
