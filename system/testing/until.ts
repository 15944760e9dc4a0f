// The one way in which tests poll for something that sends no event.

import { setImmediate, setTimeout as sleep } from 'node:timers/promises';

/** It only ends a wait that hangs, so it is long enough for a very busy machine. */
const WAIT_MAX_MS = 120_000;
const POLL_MS = 5;
/** An asynchronous condition usually asks another process, which needs the processor for its work. */
const ASYNC_POLL_MS = 50;

type Falsy = false | undefined | null;
type Condition<T> = () => T | Falsy | Promise<T | Falsy>;
type Description = string | (() => string);

/** Resolves to the first truthy result. Without a description, the error at the deadline quotes the condition. */
export function until<T>(...args: [Description, Condition<T>] | [Condition<T>]): Promise<T> {
  const [what, holds] = args.length === 2 ? args : [String(args[0]), args[0]];
  return poll(what, holds, (isAsync) => sleep(isAsync ? ASYNC_POLL_MS : POLL_MS));
}

/** Looks after each turn of the event loop, for a state that lasts only a few turns. */
export function turnUntil<T>(holds: Condition<T>): Promise<T> {
  return poll(String(holds), holds, () => setImmediate());
}

async function poll<T>(
  what: Description,
  holds: Condition<T>,
  pause: (isAsync: boolean) => Promise<void>,
): Promise<T> {
  const endMs = performance.now() + WAIT_MAX_MS;
  while (performance.now() < endMs) {
    const result = holds();
    const value = result instanceof Promise ? await result : result;
    if (value) return value;
    await pause(result instanceof Promise);
  }
  throw new Error(`timed out while waiting until ${typeof what === 'string' ? what : what()}`);
}
