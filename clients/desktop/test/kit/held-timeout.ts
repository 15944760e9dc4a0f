import type { Test } from 'tap';

/** No other timer has this delay, and no test lasts so long. */
const SECONDS = 54_321;

/** A `--timeout` for a command in this process, which is over when the test says so. A slow machine cannot end it early. */
export function heldTimeout(t: Pick<Test, 'intercept'>) {
  const { promise: isOver, resolve: end } = Promise.withResolvers<void>();
  const real = setTimeout;
  t.intercept(globalThis, 'setTimeout', {
    value(run: (...args: unknown[]) => void, delayMs?: number, ...args: unknown[]) {
      if (delayMs === SECONDS * 1000) void isOver.then(run);
      return real(run, delayMs, ...args);
    },
  });
  return { args: ['--timeout', String(SECONDS)], end };
}
