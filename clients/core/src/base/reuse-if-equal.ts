// Keeps the identity of a value when its replacement is equal.

/** Returns `before` if both values are equal as JSON. Use it only for small plain data. */
export function reuseIfEqual<T>(before: T | undefined, next: T): T {
  return before !== undefined && JSON.stringify(before) === JSON.stringify(next) ? before : next;
}

/** Returns `before` if both have the same fields with identical values. */
export function reuseIfSameFields<T extends object>(before: T | undefined, next: T): T {
  const keys = Object.keys(next) as (keyof T)[];
  const isSame = before !== undefined && keys.length === Object.keys(before).length;
  return isSame && keys.every((key) => before[key] === next[key]) ? before : next;
}
