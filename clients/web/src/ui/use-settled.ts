import { useEffect, useState } from 'react';

/** Long enough for online devices to finish what they do automatically. */
const SETTLED_MS = 2_000;

/** The last value that lasted for a while, so that a passing state is neither shown nor read out. */
export function useSettled<T>(value: T, first: T): T {
  const [settled, setSettled] = useState(first);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(value), SETTLED_MS);
    return () => clearTimeout(timer);
  }, [value]);
  return settled;
}
