// Lets long synchronous work yield to the event loop. Shared folders use synchronous file system calls, because those
// are several times faster for small files, and because no message from another device can then come between a check
// and the action that relies on the check.

import { setImmediate } from 'node:timers/promises';
import { TIME_SLICE_MS } from './limits.ts';

let turnBeganMs = 0;

/** Yields to the event loop if the time slice is used up. Rejects once `stop` has aborted. */
export async function pace(stop: AbortSignal): Promise<void> {
  if (performance.now() - turnBeganMs > TIME_SLICE_MS) {
    await setImmediate();
    turnBeganMs = performance.now();
  }
  stop.throwIfAborted();
}
