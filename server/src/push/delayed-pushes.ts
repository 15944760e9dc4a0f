// [PUSH-11] Keeps delayed pushes in memory until they are due, so that their senders can go offline at once.

import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { SerialQueue } from '@rockpool/async/serial-queue';

/** At most this many pushes (about 40 MB) are held back. Any more are sent without delay. */
const DELAYED_MAX = 16_384;
/** At most this many pushes wait for somebody to join a pool. Further such pushes are dropped. */
const AWAITING_JOIN_MAX = 8_192;
/** A node that is stopping waits this long for the push services to accept its remaining pushes. */
const DRAIN_WAIT_MS = 3_000;

/** A send function never rejects. */
type Send = () => Promise<void>;

/** Node fires a timer at once if its delay exceeds this value, which is less than 25 days. */
const TIMEOUT_MAX_MS = 2 ** 31 - 1;

interface DelayedPush {
  readonly send: Send;
  readonly timer: NodeJS.Timeout;
}

export class DelayedPushes {
  readonly #delayed = new Map<string, DelayedPush>();
  /** The outer map's keys are pool ids, and the inner map's keys are device ids. */
  readonly #awaitingJoin = new Map<string, Map<string, DelayedPush>>();
  readonly #underWay = new Set<Promise<void>>();
  readonly #starts = new SerialQueue();
  #awaitingCount = 0;
  #isDraining = false;

  /** Delays a push by `holdMs`, replacing any delayed push with the same key. */
  hold(key: string, holdMs: number, send: Send): void {
    this.cancel(key);
    if (holdMs === 0 || this.#isDraining || this.#delayed.size >= DELAYED_MAX) this.#start(send);
    else {
      const timer = setTimeout(() => this.hold(key, 0, send), holdMs).unref();
      this.#delayed.set(key, { send, timer });
    }
  }

  cancel(key: string): void {
    clearTimeout(this.#delayed.get(key)?.timer);
    this.#delayed.delete(key);
  }

  /** [PUSH-12] The push is sent whenever somebody joins the pool within `lifeMs`. */
  holdUntilJoin(pool: string, device: string, lifeMs: number, send: Send): void {
    this.#endWait(pool, device);
    if (this.#awaitingCount >= AWAITING_JOIN_MAX) return;
    const restMs = lifeMs - TIMEOUT_MAX_MS;
    const timer = setTimeout(
      () =>
        restMs > 0 ? this.holdUntilJoin(pool, device, restMs, send) : this.#endWait(pool, device),
      Math.min(lifeMs, TIMEOUT_MAX_MS),
    ).unref();
    const ofPool = this.#awaitingJoin.get(pool) ?? new Map<string, DelayedPush>();
    this.#awaitingJoin.set(pool, ofPool.set(device, { send, timer }));
    this.#awaitingCount += 1;
  }

  onJoined(pool: string): void {
    for (const { send } of this.#awaitingJoin.get(pool)?.values() ?? []) this.#start(send);
  }

  /** Sends all delayed pushes at once, and drops the pushes that wait for a join. */
  async drain(): Promise<void> {
    this.#isDraining = true;
    for (const [key, { send }] of this.#delayed) this.hold(key, 0, send);
    for (const [pool, devices] of this.#awaitingJoin)
      for (const device of devices.keys()) this.#endWait(pool, device);
    const patience = sleep(DRAIN_WAIT_MS, undefined, { ref: false });
    await Promise.race([Promise.all(this.#underWay), patience]);
  }

  #endWait(pool: string, device: string): void {
    const ofPool = this.#awaitingJoin.get(pool);
    clearTimeout(ofPool?.get(device)?.timer);
    if (ofPool?.delete(device)) this.#awaitingCount -= 1;
    if (ofPool?.size === 0) this.#awaitingJoin.delete(pool);
  }

  /** Starts one push per event-loop turn, so that answers and further requests do not wait behind hundreds of pushes. */
  #start(send: Send): void {
    const turn = this.#starts.run(() => nextTurn());
    const sent = turn.then(send).finally(() => this.#underWay.delete(sent));
    this.#underWay.add(sent);
  }
}
