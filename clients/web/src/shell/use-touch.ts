// Recognises touch gestures on a list item: a tap, a long press, or a swipe in the reading direction.

import { type MouseEvent, type PointerEvent, useEffect, useRef } from 'react';
import { claimDrag } from '../ui/touch.ts';

const LONG_PRESS_MS = 450;
/** A touch that moves further than this is neither a tap nor a long press. */
const STILL_PX = 10;
/** A swipe counts if it ends beyond this distance. The item stops following the finger at this distance. */
const SWIPE_PX = 64;
/**
 * Touches on these elements are ignored, because they handle a long press or a swipe themselves. A message's action bar
 * is ignored because it overlaps other messages.
 */
const OWN_GESTURES = 'a, input, audio, video, .entry-bar';

export interface Gestures {
  onLongPress(pressed: Element): void;
  onTap?(tapped: Element): void;
  /**
   * A swipeable item needs `touch-action: pan-y`. During a swipe, the item has the attribute `data-swipe`, and
   * `--swipe` holds the distance.
   */
  onSwipe?(): void;
  canSwipe?(): boolean;
}

interface Touch {
  readonly timer: ReturnType<typeof setTimeout>;
  readonly item: HTMLElement;
  readonly x: number;
  readonly y: number;
  state: 'down' | 'long' | 'moving' | 'swiped';
}

/** Returns a function that makes the event handlers of one item. */
export function useTouch() {
  const touch = useRef<Touch>(undefined);
  const end = () => {
    clearTimeout(touch.current?.timer);
    touch.current?.item.removeAttribute('data-swipe');
    touch.current = undefined;
  };
  useEffect(() => () => clearTimeout(touch.current?.timer), []);
  return ({ onLongPress, onTap, onSwipe, canSwipe }: Gestures) => ({
    onPointerDown(event: PointerEvent<HTMLElement>) {
      end();
      const { currentTarget: item, clientX: x, clientY: y } = event;
      const target = event.target as Element;
      // The `contains` check is needed, because React also bubbles events from dialogs that the item has opened.
      if (event.pointerType === 'mouse' || !item.contains(target) || target.closest(OWN_GESTURES))
        return;
      const timer = setTimeout(() => {
        touch.current = { timer, item, x, y, state: 'long' };
        onLongPress(target);
      }, LONG_PRESS_MS);
      touch.current = { timer, item, x, y, state: 'down' };
    },
    onPointerMove(event: PointerEvent) {
      const { clientX, clientY } = event;
      const it = touch.current;
      if (it === undefined || it.state === 'long') return;
      if (it.state === 'down' && Math.hypot(clientX - it.x, clientY - it.y) < STILL_PX) return;
      clearTimeout(it.timer);
      const sign = document.dir === 'rtl' ? -1 : 1;
      const px = canSwipe?.() ? Math.min(sign * (clientX - it.x), SWIPE_PX) : 0;
      it.state = px === SWIPE_PX ? 'swiped' : 'moving';
      if (px <= 0) return it.item.removeAttribute('data-swipe');
      // Only a mostly horizontal drag is claimed, so that vertical drags still scroll the list.
      if (px > Math.abs(clientY - it.y)) claimDrag(event);
      it.item.setAttribute('data-swipe', it.state);
      it.item.style.setProperty('--swipe', `${sign * px}px`);
    },
    onPointerUp({ target }: PointerEvent) {
      const state = touch.current?.state;
      if (state === 'long') return;
      end();
      if (state === 'down') onTap?.(target as Element);
      if (state === 'swiped') onSwipe?.();
    },
    // The browser cancels a pointer that begins to scroll.
    onPointerCancel: end,
    // Neither the browser's own menu nor a click may follow a long press.
    onContextMenu: (event: MouseEvent) => touch.current && event.preventDefault(),
    onTouchEnd(event: { preventDefault(): void }) {
      if (touch.current?.state === 'long') event.preventDefault();
      end();
    },
  });
}
