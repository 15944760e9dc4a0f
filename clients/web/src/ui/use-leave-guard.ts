// Makes the browser ask for confirmation before the person leaves a page with unfinished work.

import { useEffect } from 'react';

let guards = 0;
let isReleased = false;

/**
 * While `active`, the browser asks for confirmation before the page is closed or reloaded. `leaving` says whether
 * leaving would lose the work or only delay it.
 */
export function useLeaveGuard(active: boolean, leaving: 'loses' | 'delays' = 'loses'): void {
  useEffect(() => {
    if (!active) return;
    const guard = (event: BeforeUnloadEvent) => {
      if (!isReleased) event.preventDefault();
    };
    const counted = leaving === 'loses' ? 1 : 0;
    guards += counted;
    window.addEventListener('beforeunload', guard);
    return () => {
      guards -= counted;
      window.removeEventListener('beforeunload', guard);
    };
  }, [active, leaving]);
}

/** Returns true if closing the page at this moment would lose something. */
export function isLeaveGuarded(): boolean {
  return guards > 0;
}

/** Turns the guards off, after the person has agreed to lose what they protect. */
export function releaseLeaveGuards(): void {
  isReleased = true;
}
