import { useEffect } from 'react';

let guards = 0;
let isReleased = false;

/** While `active`, the browser asks for confirmation before the page is closed or reloaded. */
export function useLeaveGuard(active: boolean): void {
  useEffect(() => {
    if (!active) return;
    const guard = (event: BeforeUnloadEvent) => {
      if (!isReleased) event.preventDefault();
    };
    guards++;
    window.addEventListener('beforeunload', guard);
    return () => {
      guards--;
      window.removeEventListener('beforeunload', guard);
    };
  }, [active]);
}

/** Whether closing the page now would lose something. */
export function isLeaveGuarded(): boolean {
  return guards > 0;
}

/** Turns the guards off, after the person has agreed to lose what they protect. */
export function releaseLeaveGuards(): void {
  isReleased = true;
}
