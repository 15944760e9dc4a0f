// Handles the signals of each sender in order. The number of senders and of signals per sender is limited.

import type { Log } from '../../base/log.ts';
import { SIGNAL_SENDERS_MAX, SIGNALS_QUEUED_MAX } from '../limits.ts';

export class SignalQueues {
  readonly #queues = new Map<string, { length: number; tail: Promise<void> }>();
  readonly #log: Log;

  constructor(log: Log) {
    this.#log = log;
  }

  /** Queues the handling of a signal. If a limit is reached, the signal is dropped, and the sender retries. */
  add(sender: string, handle: () => Promise<void>): void {
    const current = this.#queues.get(sender);
    if (current === undefined && this.#queues.size >= SIGNAL_SENDERS_MAX) return;
    const queue = current ?? { length: 0, tail: Promise.resolve() };
    if (queue.length >= SIGNALS_QUEUED_MAX) return;
    queue.length++;
    this.#queues.set(sender, queue);
    queue.tail = queue.tail
      .then(handle)
      .catch(this.#log.warning('A signal was not handled.'))
      .finally(() => {
        queue.length--;
        if (queue.length === 0) this.#queues.delete(sender);
      });
  }
}
