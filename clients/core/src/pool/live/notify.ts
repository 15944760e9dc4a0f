/**
 * Calls a function that a user interface or a program has passed. It may live in a tab or process that has ended, in which
 * case it rejects, and `onGone` runs.
 */
export function notify(call: () => unknown, onGone: () => void): void {
  (async () => call())().catch(onGone);
}
