// Tracks the reads of a file that wait for blocks, such as a media player's reads. Their blocks are downloaded before
// all others.

import type { Clock } from '../../base/ports.ts';
import { READ_WAIT_MS } from '../limits.ts';
import type { Bitfield } from './bitfield.ts';

interface Read {
  /** `next` is the read's first block that is still missing. */
  next: number;
  readonly end: number;
  restartTimer(): void;
  finish(hasBlocks: boolean): void;
}

export class WaitingReads {
  readonly #reads = new Set<Read>();

  get isEmpty(): boolean {
    return this.#reads.size === 0;
  }

  /**
   * Resolves with true once the blocks from `first` (inclusive) to `end` (exclusive) are stored, or with false if no
   * block arrives for a while.
   */
  wait(clock: Clock, first: number, end: number): Promise<boolean> {
    return new Promise((resolve) => {
      let cancelTimer = () => {};
      const read: Read = {
        next: first,
        end,
        restartTimer: () => {
          cancelTimer();
          cancelTimer = clock.after(READ_WAIT_MS, () => read.finish(false));
        },
        finish: (hasBlocks) => {
          cancelTimer();
          this.#reads.delete(read);
          resolve(hasBlocks);
        },
      };
      read.restartTimer();
      this.#reads.add(read);
    });
  }

  /** Yields the blocks of the waiting reads, the oldest read first. Some of the blocks may be stored already. */
  *blocks(): Iterable<number> {
    for (const { next, end } of this.#reads) for (let at = next; at < end; at++) yield at;
  }

  /** Must be called after each new block. */
  update(stored: Bitfield): void {
    for (const read of this.#reads) {
      while (read.next < read.end && stored.has(read.next)) read.next++;
      if (read.next === read.end) read.finish(true);
      else read.restartTimer();
    }
  }

  cancel(): void {
    for (const read of this.#reads) read.finish(false);
  }
}
