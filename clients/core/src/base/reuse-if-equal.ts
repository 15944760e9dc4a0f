/** Returns `before` if both are equal as JSON. Only for small plain data. */
export function reuseIfEqual<T>(before: T | undefined, next: T): T {
  return before !== undefined && JSON.stringify(before) === JSON.stringify(next) ? before : next;
}
