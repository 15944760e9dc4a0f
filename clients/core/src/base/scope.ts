import { logOf } from './log.ts';
import type { Clock, Platform } from './ports.ts';
import { SerialQueue } from './serial-queue.ts';
import { stopEach } from './stop-each.ts';

/** A scope for those who only use it. */
export type Scope = Omit<OwnScope, 'close'>;

/** Owns the timers, queues and subscriptions of a room or a sign-in. Once it is closed, none of its timers runs. */
export class OwnScope implements Clock {
  /** Its clock is this scope. */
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

  /** Closing stops these, in the order in which they were added, and waits for them. */
  own(...parts: readonly { stop?(): unknown }[]): void {
    this.#parts.push(...parts);
  }

  /** A queue for which closing waits. So its steps must not wait for the room that follows this one, as writing a record can. */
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
