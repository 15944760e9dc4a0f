// Handles the signals of each sender in order. The number of senders and of signals per sender is limited.

import { KeyedQueues } from '@rockpool/async/serial-queue';
import type { Log } from '../../base/log.ts';
import { SIGNAL_SENDERS_MAX, SIGNALS_QUEUED_MAX } from '../limits.ts';

export class SignalQueues {
  readonly #queues = new KeyedQueues();
  readonly #log: Log;

  constructor(log: Log) {
    this.#log = log;
  }

  /** Queues the handling of a signal. If a limit is reached, the signal is dropped, and the sender retries. */
  add(sender: string, handle: () => Promise<void>): void {
    const { busy } = this.#queues;
    if (!busy.has(sender) && busy.size >= SIGNAL_SENDERS_MAX) return;
    if ((busy.get(sender)?.length ?? 0) >= SIGNALS_QUEUED_MAX) return;
    this.#queues.run(sender, handle).catch(this.#log.warning('A signal was not handled.'));
  }
}
