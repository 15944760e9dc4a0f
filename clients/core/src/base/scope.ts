// Ties timers, queues and subscriptions to the lifetime of an open pool or a sign-in.

import { SerialQueue } from '@rockpool/async/serial-queue';
import { logOf } from './log.ts';
import type { Clock, Platform } from './ports.ts';
import { stopEach } from './stop-each.ts';

/** Code that only uses a scope gets this type, which cannot close the scope. */
export type Scope = Omit<ClosableScope, 'close'>;

/** Owns the timers, queues and subscriptions of an open pool or a sign-in. Once the scope is closed, none of its timers runs. */
export class ClosableScope implements Clock {
  /** A copy of the platform whose clock is this scope, so that closing the scope cancels the timers set through it. */
  readonly platform: Platform;
  readonly #clock: Clock;
  readonly #timers = new Set<() => void>();
  readonly #parts: { stop?(): unknown }[] = [];
  #isClosed = false;
  #closed: Promise<unknown> | undefined;

  constructor(platform: Platform) {
    this.#clock = platform.clock;
    this.platform = { ...platform, clock: this };
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  nowMs(): number {
    return this.#clock.nowMs();
  }

  after(delayMs: number, run: () => void): () => void {
    if (this.#isClosed) return () => {};
    const cancel = this.#clock.after(delayMs, () => {
      this.#timers.delete(cancel);
      run();
    });
    this.#timers.add(cancel);
    return () => {
      if (this.#timers.delete(cancel)) cancel();
    };
  }

  /** Closing the scope stops the given objects in the order in which they were added, and waits for them. */
  own(...parts: readonly { stop?(): unknown }[]): void {
    this.#parts.push(...parts);
  }

  /**
   * Returns a new queue, and `close` waits for its steps. A step must therefore never wait for the pool to reopen,
   * which would deadlock. Writing a record is one operation that can wait for that.
   */
  queue(): SerialQueue {
    const queue = new SerialQueue();
    this.own({ stop: () => queue.settled() });
    return queue;
  }

  close(): Promise<unknown> {
    this.#isClosed = true;
    for (const cancel of this.#timers) cancel();
    this.#timers.clear();
    this.#closed ??= stopEach(this.#parts.splice(0), logOf(this.platform, 'engine'));
    return this.#closed;
  }
}
