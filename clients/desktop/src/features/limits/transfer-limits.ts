// Throttles and pauses file transfers according to the person's limits. Messages are never delayed.

import type { Platform, TransferLimitPort } from '@rockpool/client-core';
import { decodeCbor, encodeCbor, map, oneOf } from '@rockpool/protocol';
import {
  type LimitSettings,
  type LimitsSummary,
  limitsSchema,
  NO_LIMITS,
  pauseOf,
} from './limit-settings.ts';

type Direction = 'up' | 'down';
type Deps = Pick<Platform, 'clock' | 'network' | 'store'>;

const ROW = 'agent/limits';
const ROW_BYTES_MAX = 256;
const rowSchema = map({ v: oneOf(1), limits: limitsSchema });
/** No event signals the end of a pause, so the pause is polled at this interval. */
const PAUSE_CHECK_MS = 5_000;
/** Timers fire late, so each direction may make up for this much lost time. */
const SLACK_MS = 50;

interface Lane {
  /** This is the time at which the rate allows more bytes, given the bytes transferred so far. */
  freeMs: number;
  /** Waiting transfers are served in order, so that each connection gets its share of the rate. */
  readonly waiting: { readonly bytes: number; go(): void }[];
}

export class TransferLimits implements TransferLimitPort {
  readonly #deps: Deps;
  readonly #lanes: Record<Direction, Lane> = {
    up: { freeMs: 0, waiting: [] },
    down: { freeMs: 0, waiting: [] },
  };
  readonly #watchers = new Set<() => void>();
  #settings: LimitSettings;
  #check: { readonly atMs: number; cancel(): void } | undefined;
  #isStopped = false;
  #isPausedInTray = false;

  private constructor(deps: Deps, settings: LimitSettings) {
    this.#deps = deps;
    this.#settings = settings;
  }

  static async load(deps: Deps): Promise<TransferLimits> {
    const row = await deps.store.get(ROW);
    const decoded = row && decodeCbor(row, rowSchema, ROW_BYTES_MAX);
    return new TransferLimits(deps, decoded?.ok ? decoded.value.limits : NO_LIMITS);
  }

  summary(): LimitsSummary {
    const { clock, network } = this.#deps;
    if (this.#isPausedInTray) return { ...this.#settings, pause: 'tray' };
    const now = new Date(clock.nowMs());
    const pause = pauseOf(this.#settings, {
      minute: now.getHours() * 60 + now.getMinutes(),
      isMetered: network.isMetered?.() === true,
      isBatteryLow: network.isBatteryLow?.() === true,
    });
    return { ...this.#settings, ...(pause && { pause }) };
  }

  async change(changes: Partial<LimitSettings>): Promise<void> {
    const limits = { ...this.#settings, ...changes };
    await this.#deps.store.write([[ROW, encodeCbor({ v: 1, limits })]]);
    this.#settings = limits;
    for (const lane of Object.values(this.#lanes)) lane.freeMs = 0;
    this.#checkAfter(0);
  }

  get isPausedInTray(): boolean {
    return this.#isPausedInTray;
  }

  /**
   * Pauses or resumes transfers from the tray menu. The pause is not stored, because an agent that starts without a
   * tray could not be resumed.
   */
  pauseInTray(isPaused: boolean): void {
    this.#isPausedInTray = isPaused;
    this.#checkAfter(0);
  }

  stop(): void {
    this.#isStopped = true;
    this.#check?.cancel();
  }

  get isPaused(): boolean {
    const mayPause = this.#isPausedInTray || this.#settings !== NO_LIMITS;
    const isPaused = mayPause && this.summary().pause !== undefined;
    if (isPaused) this.#checkAfter(PAUSE_CHECK_MS);
    return isPaused;
  }

  watch(onReady: () => void): () => void {
    this.#watchers.add(onReady);
    return () => this.#watchers.delete(onReady);
  }

  consume(direction: Direction, bytes: number): boolean {
    return this.#lanes[direction].waiting.length === 0 && this.#pass(direction, bytes);
  }

  acquire(direction: Direction, bytes: number): Promise<void> | undefined {
    if (this.consume(direction, bytes)) return undefined;
    return new Promise((go) => this.#lanes[direction].waiting.push({ bytes, go }));
  }

  #pass(direction: Direction, bytes: number): boolean {
    const [lane, rate, nowMs] = [this.#lanes[direction], this.#settings[direction], this.#now()];
    if (this.isPaused) return false;
    if (rate === 0) return true;
    if (lane.freeMs <= nowMs) {
      lane.freeMs = Math.max(lane.freeMs, nowMs - SLACK_MS) + (1000 * bytes) / rate;
      return true;
    }
    // The wait is capped at a minute, because the clock may have been put back.
    lane.freeMs = Math.min(lane.freeMs, nowMs + 60_000);
    this.#checkAfter(lane.freeMs - nowMs);
    return false;
  }

  #checkAfter(delayMs: number): void {
    const atMs = this.#now() + delayMs;
    if (this.#isStopped || (this.#check !== undefined && this.#check.atMs <= atMs)) return;
    this.#check?.cancel();
    const cancel = this.#deps.clock.after(Math.ceil(delayMs), () => {
      this.#check = undefined;
      if (this.isPaused) return;
      for (const direction of ['up', 'down'] as const) {
        const { waiting } = this.#lanes[direction];
        while (waiting[0] && this.#pass(direction, waiting[0].bytes)) waiting.shift()?.go();
      }
      for (const onReady of this.#watchers) onReady();
    });
    this.#check = { atMs, cancel };
  }

  #now(): number {
    return this.#deps.clock.nowMs();
  }
}
