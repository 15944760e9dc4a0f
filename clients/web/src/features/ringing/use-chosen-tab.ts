import { useEffect, useState } from 'react';

/** True in one of the tabs that ask with this name: the one that the person has turned to last, or else any. */
export function useChosenTab(name: string): boolean {
  const [isChosen, setChosen] = useState(false);
  useEffect(() => {
    const gone = new AbortController();
    const { signal } = gone;
    const ended = new Promise((resolve) => signal.addEventListener('abort', resolve));
    // A tab may take the lock from itself, and learns of the loss and of the grant in any order. So grants are counted.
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
        // Without locks, ringing in every tab is better than in none.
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
