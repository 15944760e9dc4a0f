import { useCallback, useState } from 'react';

/** More than the tallest screen shows. */
const ROWS_AT_ONCE = 40;

/** How many rows of a long list are drawn. More follow when the last one, which gets `lastRef`, comes into view. */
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
