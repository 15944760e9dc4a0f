// Waits for a pending signal at the end of the input. Ctrl-C ends every program of a pipeline, so a command may see the
// end of its input before its own signal arrives.

import { setImmediate, setTimeout } from 'node:timers/promises';

const SIGNAL_DELAY_MS = 50;

/**
 * Must be called at the end of an input. If a signal cut the input short, that signal has been handled by the time the
 * promise resolves.
 */
export async function waitForSignals(): Promise<void> {
  await setTimeout(SIGNAL_DELAY_MS);
  // One more event loop turn is needed, because if the process was not running meanwhile, the timer fires before the
  // poll for signals.
  await setImmediate();
}
