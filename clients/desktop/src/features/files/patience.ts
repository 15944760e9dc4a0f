// Decides how long `receive --once` waits for files that do not come.

import type { Clock, FileEntry } from '@rockpool/client-core';

/** A new agent needs this long to connect to the others and learn what they offer. */
const CATCH_UP_MS = 8_000;
/** Connected devices say within this time that they have a file. */
const NOBODY_ONLINE_MS = 2_000;
const STALLED_MS = 60_000;

export class Patience {
  readonly #clock: Clock;
  readonly #caughtUpMs: number;
  readonly #over = new AbortController();
  #state: string | undefined;
  #cancel: (() => void) | undefined;

  constructor(clock: Clock, agentStartedMs: number) {
    this.#clock = clock;
    this.#caughtUpMs = agentStartedMs + CATCH_UP_MS;
  }

  /** Aborts when waiting is of no more use. */
  get over(): AbortSignal {
    return this.#over.signal;
  }

  /** Takes the files that are awaited. The time begins again whenever bytes arrive. */
  update(files: readonly FileEntry[]): void {
    const bytes = files.reduce((sum, { transfer }) => sum + transfer.bytesHeld, 0);
    const isOffered = files.some(({ transfer }) => transfer.peopleOnline !== undefined);
    const waitMs = files.length === 0 ? 0 : isOffered ? STALLED_MS : NOBODY_ONLINE_MS;
    const state = `${bytes}/${waitMs}`;
    if (state === this.#state) return;
    this.#state = state;
    this.stop();
    const catchUpMs = Math.min(CATCH_UP_MS, this.#caughtUpMs - this.#clock.nowMs());
    this.#cancel = this.#clock.after(Math.max(waitMs, catchUpMs), () => this.#over.abort());
  }

  stop(): void {
    this.#cancel?.();
  }
}
