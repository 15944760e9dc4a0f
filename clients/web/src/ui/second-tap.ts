// The first tap of a double tap often puts another control under the finger, such as Cancel in place of Import. The second tap
// must not press that one.

/** Android and iOS count taps as double within 300 ms, and some people are slower. */
export const DOUBLE_TAP_MS = 400;
const DOUBLE_TAP_PIXELS = 24;
const CONTROLS = 'button, a, input, label, summary';

export interface Tap {
  /** Undefined beside all controls. */
  readonly control: object | undefined;
  /** React may give an element another job, and then another name. */
  readonly name: string;
  readonly x: number;
  readonly y: number;
  readonly timeMs: number;
  /** How often a mouse has clicked in a row. Undefined for a finger, because not all browsers count its taps. */
  readonly clicks: number | undefined;
}

export function isStraySecondTap(first: Tap, second: Tap): boolean {
  const isNear = Math.hypot(second.x - first.x, second.y - first.y) <= DOUBLE_TAP_PIXELS;
  const isSoon = second.timeMs - first.timeMs <= DOUBLE_TAP_MS;
  const isDouble = isSoon && (second.clicks === undefined ? isNear : second.clicks > 1);
  const isOther = second.control !== first.control || second.name !== first.name;
  return isDouble && second.control !== undefined && isOther;
}

export function ignoreStraySecondTaps(): void {
  let last: Tap | undefined;
  let isMouse = true;
  // Safari says in a click that each pointer is a mouse.
  addEventListener(
    'pointerdown',
    (event) => {
      isMouse = event.pointerType === 'mouse';
    },
    true,
  );
  const onClick = (event: MouseEvent) => {
    // Keys and scripts click without a pointer.
    if (!event.isTrusted || event.detail === 0) return;
    const found = event.target instanceof Element ? event.target.closest(CONTROLS) : null;
    // A click on a label is followed by one on its input.
    const control = (found instanceof HTMLLabelElement ? found.control : found) ?? undefined;
    const name = `${control?.ariaLabel} ${control?.textContent}`;
    const { clientX: x, clientY: y, timeStamp: timeMs, detail } = event;
    const tap = { control, name, x, y, timeMs, clicks: isMouse ? detail : undefined };
    if (last && isStraySecondTap(last, tap)) {
      event.preventDefault();
      event.stopImmediatePropagation();
    } else last = tap;
  };
  addEventListener('click', onClick, true);
}
