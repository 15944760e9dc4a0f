// Provides helpers for touch screens.

/** Returns true if the person mainly uses a finger, and so types on a keyboard that covers part of the screen. */
export function isTouchScreen(): boolean {
  return matchMedia('(pointer: coarse)').matches;
}

/**
 * Tells the browser that the page handles this touch drag, until the last finger is lifted. `touch-action` is not
 * enough: after a fast drag, Chromium still runs invisible momentum scrolling (a "fling") for over a second, and the
 * next tap only stops it instead of clicking.
 */
export function claimDrag({ pointerType }: { readonly pointerType: string }): void {
  if (pointerType !== 'touch') return;
  addEventListener('touchmove', preventFling, { passive: false });
  for (const end of ['touchend', 'touchcancel'] as const) addEventListener(end, releaseDrag, true);
}

function preventFling(event: Event): void {
  if (event.cancelable) event.preventDefault();
}

function releaseDrag({ touches }: TouchEvent): void {
  if (touches.length === 0) removeEventListener('touchmove', preventFling);
}
