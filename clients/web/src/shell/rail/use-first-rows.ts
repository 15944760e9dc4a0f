// Provides a hook that renders a long list incrementally.

import { useCallback, useState } from 'react';

/** This is more rows than the tallest screen can show. */
const ROWS_AT_ONCE = 40;

/**
 * Returns how many rows to render. Attach `lastRef` to the last rendered row; more rows are added when that row comes
 * into view.
 */
export function useFirstRows(atLeast: number) {
  const [wanted, setWanted] = useState(ROWS_AT_ONCE);
  const count = Math.max(wanted, atLeast);
  const lastRef = useCallback(
    (row: Element | null) => {
      const observer = new IntersectionObserver((seen) => {
        if (seen.some((it) => it.isIntersecting)) setWanted(count + ROWS_AT_ONCE);
      });
      if (row !== null) observer.observe(row);
      return () => observer.disconnect();
    },
    [count],
  );
  return { count, lastRef };
}
