// Runs mailbox work that many events can request. A task never runs twice at once, and is retried after a failure.

import { backoffMs } from '@rockpool/async/backoff';
import { logOf } from '../base/log.ts';
import type { Scope } from '../base/scope.ts';
import { RETRY_PAUSES } from './limits.ts';

/**
 * An expected, temporary failure. `Task` retries the work without logging it. If the person should see the reason, the
 * code that throws must put it into the view.
 */
export class NotNow extends Error {
  /** `later` stands for a rate limit, a node that does not answer, or a chain that has not arrived yet. */
  readonly reason: 'down' | 'full' | 'off' | 'later';

  constructor(reason: NotNow['reason']) {
    super(`the mailbox cannot be used now: ${reason}`);
    this.reason = reason;
  }
}

export class Task {
  readonly #scope: Scope;
  readonly #work: () => Promise<void>;
  #running: Promise<void> | undefined;
  #timer: { readonly dueMs: number; cancel(): void } | undefined;
  #isDue = false;
  #failures = 0;

  constructor(scope: Scope, work: () => Promise<void>) {
    this.#scope = scope;
    this.#work = work;
  }

  /** Runs the work now, or once more after the current run. Resolves when the work has finished or failed. */
  run(): Promise<void> {
    this.#isDue = true;
    this.#running ??= Promise.resolve().then(() => this.#runWhileDue());
    return this.#running;
  }

  get isWaiting(): boolean {
    return this.#timer !== undefined;
  }

  get isPending(): boolean {
    return this.isWaiting || this.#running !== undefined;
  }

  /** Runs the work now if it is waiting for a timer. */
  hurry(): void {
    if (this.#timer === undefined) return;
    this.#timer.cancel();
    this.#timer = undefined;
    void this.run();
  }

  /** Runs the work after `delayMs`, and cancels any earlier `runAfter`. */
  postpone(delayMs: number): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.runAfter(delayMs);
  }

  /** Runs the work within `delayMs`. A timer that fires sooner is kept. */
  runAfter(delayMs: number): void {
    const dueMs = this.#scope.nowMs() + delayMs;
    if (this.#timer !== undefined && this.#timer.dueMs <= dueMs) return;
    this.#timer?.cancel();
    const cancel = this.#scope.after(delayMs, () => {
      this.#timer = undefined;
      void this.run();
    });
    this.#timer = { dueMs, cancel };
  }

  async #runWhileDue(): Promise<void> {
    try {
      while (this.#isDue && !this.#scope.isClosed) {
        this.#isDue = false;
        await this.#work();
        this.#failures = 0;
      }
    } catch (cause) {
      if (!(cause instanceof NotNow || this.#scope.isClosed))
        logOf(this.#scope.platform, 'mailbox').warn('Work with the mailbox has failed.', cause);
      this.runAfter(backoffMs(RETRY_PAUSES, this.#failures++, this.#scope.platform.random));
    }
    this.#running = undefined;
  }
}
