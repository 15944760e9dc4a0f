// A hook that elects one tab of the browser, using a Web Lock.

import { useEffect, useState } from 'react';

/** Returns true in exactly one of the tabs that use this name: the one that had the focus last, or else any of them. */
export function useChosenTab(name: string): boolean {
  const [isChosen, setChosen] = useState(false);
  useEffect(() => {
    const gone = new AbortController();
    const { signal } = gone;
    const ended = new Promise((resolve) => signal.addEventListener('abort', resolve));
    // A counter is used instead of a flag, because a tab may steal the lock from itself. It then learns in either order
    // that it has lost the lock and that it has got it again.
    let grants = 0;
    const count = (change: number) => {
      grants += change;
      setChosen(grants > 0);
    };
    const hold = () => {
      count(1);
      return ended;
    };
    const request = (options: LockOptions) =>
      navigator.locks.request(name, options, hold).catch((cause: Error) => {
        if (signal.aborted) return;
        // If locks do not work, every tab counts as chosen, because ringing in every tab is better than in none.
        if (cause.name !== 'AbortError') return count(1);
        count(-1);
        void request({ signal });
      });
    const takeIfVisible = () => {
      if (grants === 0 && !document.hidden) void request({ steal: true });
    };
    void request(document.hidden ? { signal } : { steal: true });
    addEventListener('focus', takeIfVisible, { signal });
    document.addEventListener('visibilitychange', takeIfVisible, { signal });
    return () => gone.abort();
  }, [name]);
  return isChosen;
}
