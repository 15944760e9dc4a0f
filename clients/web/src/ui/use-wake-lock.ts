// Provides a hook that holds a screen wake lock.

import { useEffect } from 'react';

/** While `active`, keeps a phone's screen on, because locking it would interrupt transfers. */
export function useWakeLock(active: boolean): void {
  useEffect(() => {
    if (!active || !('wakeLock' in navigator)) return;
    let lock: WakeLockSentinel | undefined;
    let ended = false;
    const ask = async () => {
      if (document.visibilityState !== 'visible') return;
      // The browser refuses the wake lock when the battery is low. The screen then locks as usual.
      lock = await navigator.wakeLock.request('screen').catch(() => undefined);
      if (ended) void lock?.release();
    };
    void ask();
    // The wake lock must be requested again, because the browser releases it when the page is hidden.
    document.addEventListener('visibilitychange', ask);
    return () => {
      ended = true;
      document.removeEventListener('visibilitychange', ask);
      void lock?.release();
    };
  }, [active]);
}
