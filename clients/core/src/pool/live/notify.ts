// Calls callbacks whose owner may have gone away.

/**
 * Calls a function that a user interface or a program has passed in. If the function lives in a tab or process that has
 * ended, the call rejects and `onGone` runs.
 */
export function notify(call: () => unknown, onGone: () => void): void {
  (async () => call())().catch(onGone);
}
