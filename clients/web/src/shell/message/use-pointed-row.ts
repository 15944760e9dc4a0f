// Which message shows its actions: the one under the mouse, or the one that was tapped last. A long press opens its menu.

import type { Id } from '@rockpool/client-core';
import { type MouseEvent, type PointerEvent, useEffect, useRef, useState } from 'react';

const LONG_PRESS_MS = 450;
/** These do something else when they are pressed. */
const CONTROLS = 'a, button, input, audio, video';

export function usePointedRow(onLongPress: (entryId: Id, row: Element) => void) {
  const [pointed, setPointed] = useState<Id>();
  const press = useRef<{ timer: ReturnType<typeof setTimeout>; isLong: boolean }>(undefined);
  const cancel = () => {
    clearTimeout(press.current?.timer);
    press.current = undefined;
  };
  useEffect(() => () => clearTimeout(press.current?.timer), []);
  const isMouse = ({ pointerType }: PointerEvent) => pointerType === 'mouse';
  const handlersOf = (entryId: Id) => ({
    onPointerEnter: (event: PointerEvent) => isMouse(event) && setPointed(entryId),
    onPointerLeave: (event: PointerEvent) => isMouse(event) && setPointed(undefined),
    onPointerDown(event: PointerEvent) {
      cancel();
      const target = event.target as Element;
      if (isMouse(event) || target.closest(CONTROLS) !== null) return;
      const timer = setTimeout(() => {
        press.current = { timer, isLong: true };
        setPointed(entryId);
        onLongPress(entryId, target);
      }, LONG_PRESS_MS);
      press.current = { timer, isLong: false };
    },
    onPointerUp() {
      if (press.current?.isLong !== false) return;
      cancel();
      setPointed(pointed === entryId ? undefined : entryId);
    },
    // The browser cancels a pointer that begins to scroll.
    onPointerCancel: cancel,
    // Neither the browser's own menu nor a click may follow a long press.
    onContextMenu: (event: MouseEvent) => press.current && event.preventDefault(),
    onTouchEnd(event: { preventDefault(): void }) {
      if (press.current?.isLong) event.preventDefault();
      cancel();
    },
  });
  return { pointed, handlersOf };
}
