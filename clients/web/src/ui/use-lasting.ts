// Provides a hook that keeps a count of unread messages from flickering.

import { useEffect, useState } from 'react';

/** This delay is longer than the time that a message must be on the screen to count as read. */
const INCREASE_DELAY_MS = 700;

/**
 * Returns the unread count, but delays an increase while `mayBeRead` is true, so that messages that are read on arrival
 * do not make the count flicker.
 */
export function useSteadyUnreadCount(count: number, mayBeRead: boolean): number {
  const [lasted, setLasted] = useState(count);
  if (count !== lasted && (count < lasted || !mayBeRead)) setLasted(count);
  useEffect(() => {
    const timer = setTimeout(() => setLasted(count), INCREASE_DELAY_MS);
    return () => clearTimeout(timer);
  }, [count]);
  return lasted;
}
