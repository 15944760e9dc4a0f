// Shared folders use synchronous calls of the file system: they are several times faster for small files, and nothing that
// another device sends can come between a check and the act that relies on it. Long work pauses here.

import { setImmediate } from 'node:timers/promises';
import { TURN_MS } from './limits.ts';

let turnBeganMs = 0;

/** Lets other work run if it is time. Rejects once `stop` has aborted. */
export async function pace(stop: AbortSignal): Promise<void> {
  if (performance.now() - turnBeganMs > TURN_MS) {
    await setImmediate();
    turnBeganMs = performance.now();
  }
  stop.throwIfAborted();
}
