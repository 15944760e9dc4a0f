import { useEffect, useState } from 'react';

/** Longer than a message must be on the screen to count as read. */
const LASTING_MS = 700;

/** A count of unread messages without those that are read as they arrive, so that it does not flicker. */
export function useLasting(count: number, mayBeRead: boolean): number {
  const [lasted, setLasted] = useState(count);
  if (count !== lasted && (count < lasted || !mayBeRead)) setLasted(count);
  useEffect(() => {
    const timer = setTimeout(() => setLasted(count), LASTING_MS);
    return () => clearTimeout(timer);
  }, [count]);
  return lasted;
}
