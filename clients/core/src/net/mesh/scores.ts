// [MESH-7] Counts the failures of other devices (strikes), such as not sending a promised block. After too many, a
// device is suspended from that role for a while (a rest). Scores come only from local observation and are never sent.

import { exponentialMs } from '@rockpool/async/backoff';
import type { Clock } from '../../base/ports.ts';
import {
  SCORES_MAX,
  STRIKE_PAUSE_MS,
  STRIKES_KEPT_MS,
  STRIKES_MAX,
  SUSPENSION_FIRST_MS,
  SUSPENSION_MAX_MS,
  SUSPENSIONS_KEPT_MS,
} from '../limits.ts';
import type { Credibility } from './credibility.ts';

/**
 * A `source` sends blocks, a `neighbour` passes records on, a `forwarder` passes broadcasts on, and a relay carries
 * circuits and signals.
 */
export type Role = 'source' | 'neighbour' | 'forwarder' | `relay to ${string}`;

/**
 * A relay has a separate score for each destination device (hex id). A failure may be the destination's fault, and must
 * not keep the relay from being used for other destinations.
 */
export const relayTo = (device: string): Role => `relay to ${device}`;

export interface Score {
  /** Records that the device has failed in this role. */
  strike(role: Role): void;
  /** Records that the device has sent a valid block. */
  onBlock?(): void;
  /** [MESH-12] Returns the device's credibility as a source of blocks, from 0 to 1. */
  credibility?(): number;
  /** [MESH-12] Returns true if the device has broken most of its promises to send blocks. */
  isSilent?(): boolean;
  /** Returns a penalty for the device's recent strikes and suspensions in this role, or 0 if it has none. */
  penalty(role: Role): number;
  rests(role: Role): boolean;
  /** Ends the device's suspension early, because the user wants another try. */
  endRest(role: Role): void;
}

interface Tally {
  strikesMs: readonly number[];
  lastStrikeMs: number;
  rests: number;
  /** Cancels the timer that ends the suspension. The field is set only while the device is suspended. */
  cancelRest?: (() => void) | undefined;
}

export class Scores {
  readonly #clock: Clock;
  readonly #onSuspensionChanged: (device: string) => void;
  readonly #credibility: Credibility | undefined;
  /** The map's keys come from `keyOf`, and combine a device id and a role. */
  readonly #tallies = new Map<string, Tally>();

  /**
   * `onRestChanged` is called with a device id (hex) soon after the device's suspension has begun, when the suspension
   * ends, and when `isSilent` changes.
   */
  constructor(clock: Clock, onRestChanged: (device: string) => void, credibility?: Credibility) {
    this.#clock = clock;
    this.#credibility = credibility;
    this.#onSuspensionChanged = onRestChanged;
  }

  of(device: string): Score {
    return {
      strike: (role) => this.#strike(device, role),
      onBlock: () => this.#count(device, 'keep'),
      credibility: () => this.#credibility?.of(device) ?? 0,
      isSilent: () => this.#credibility?.isSilent(device) === true,
      penalty: (role) => {
        const tally = this.#tallies.get(keyOf(device, role));
        if (tally === undefined) return 0;
        this.#forgetOld(tally);
        return tally.strikesMs.length + tally.rests * STRIKES_MAX;
      },
      rests: (role) => this.#tallies.get(keyOf(device, role))?.cancelRest !== undefined,
      endRest: (role) => this.#endRest(device, role),
    };
  }

  stop(): void {
    for (const key of this.#tallies.keys()) this.#forget(key);
  }

  #strike(device: string, role: Role): void {
    const nowMs = this.#clock.nowMs();
    const tally = this.#tallyOf(device, role);
    if (tally.cancelRest || Math.abs(nowMs - tally.lastStrikeMs) < STRIKE_PAUSE_MS) return;
    if (role === 'source') this.#count(device, 'break');
    this.#forgetOld(tally);
    tally.lastStrikeMs = nowMs;
    tally.strikesMs = [...tally.strikesMs, nowMs];
    if (tally.strikesMs.length < STRIKES_MAX) return;
    tally.strikesMs = [];
    const restMs = exponentialMs(
      { firstMs: SUSPENSION_FIRST_MS, maxMs: SUSPENSION_MAX_MS },
      tally.rests++,
    );
    tally.cancelRest = this.#clock.after(restMs, () => this.#endRest(device, role));
    // The callback is deferred, because the caller may be in the middle of using the device's connection.
    this.#clock.after(0, () => this.#onSuspensionChanged(device));
  }

  #count(device: string, what: 'keep' | 'break'): void {
    const wasSilent = this.#credibility?.isSilent(device);
    this.#credibility?.[what](device);
    if (wasSilent !== this.#credibility?.isSilent(device))
      this.#clock.after(0, () => this.#onSuspensionChanged(device));
  }

  #endRest(device: string, role: Role): void {
    const tally = this.#tallies.get(keyOf(device, role));
    if (tally?.cancelRest === undefined) return;
    tally.cancelRest();
    tally.cancelRest = undefined;
    this.#onSuspensionChanged(device);
  }

  #forgetOld(tally: Tally): void {
    const nowMs = this.#clock.nowMs();
    tally.strikesMs = tally.strikesMs.filter((ms) => nowMs - ms < STRIKES_KEPT_MS);
    if (nowMs - tally.lastStrikeMs > SUSPENSIONS_KEPT_MS) tally.rests = 0;
  }

  #tallyOf(device: string, role: Role): Tally {
    const key = keyOf(device, role);
    const tally = this.#tallies.get(key) ?? {
      strikesMs: [],
      lastStrikeMs: Number.NEGATIVE_INFINITY,
      rests: 0,
    };
    this.#tallies.set(key, tally);
    const [oldest = ''] = this.#tallies.keys();
    if (this.#tallies.size > SCORES_MAX) this.#forget(oldest);
    return tally;
  }

  #forget(key: string): void {
    this.#tallies.get(key)?.cancelRest?.();
    this.#tallies.delete(key);
  }
}

const keyOf = (device: string, role: Role) => `${device} ${role}`;
