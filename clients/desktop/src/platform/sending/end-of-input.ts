// Ctrl-C ends every program of a pipeline, so a command may see the end of its input before its own signal.

import { setImmediate, setTimeout } from 'node:timers/promises';

const SIGNAL_DELAY_MS = 50;

/** Call this at the end of an input. If a signal cut the input short, it has been handled when this resolves. */
export async function waitForSignals(): Promise<void> {
  await setTimeout(SIGNAL_DELAY_MS);
  // If the process did not run meanwhile, the timer comes before the poll for signals.
  await setImmediate();
}
