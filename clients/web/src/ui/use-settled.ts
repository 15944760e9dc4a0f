// Provides a hook that ignores short-lived changes of a value.

import { useEffect, useState } from 'react';

/** This is longer than connected devices usually need to deliver a message or to sync. */
const SETTLED_MS = 2_000;

/**
 * Returns the last value that stayed unchanged for SETTLED_MS, so that a transient state is neither shown nor announced
 * by screen readers.
 */
export function useSettled<T>(value: T, first: T): T {
  const [settled, setSettled] = useState(first);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(value), SETTLED_MS);
    return () => clearTimeout(timer);
  }, [value]);
  return settled;
}
