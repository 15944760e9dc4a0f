// Ignores the second tap of a double tap if it lands on a different control. The first tap often puts another control
// under the finger, such as Cancel in place of Import.

/** Android and iOS count taps as double within 300 ms, and some people are slower. */
export const DOUBLE_TAP_MS = 400;
const DOUBLE_TAP_PIXELS = 24;
const CONTROLS = 'button, a, input, label, summary';

export interface Tap {
  /** The control is undefined if the tap hit no control. */
  readonly control: object | undefined;
  /** The control's label and text. They are compared too, because React may reuse one element for another control. */
  readonly name: string;
  readonly x: number;
  readonly y: number;
  readonly timeMs: number;
  /** The number of consecutive mouse clicks. It is undefined for a finger, because not all browsers count taps. */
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
  // The pointer type is read from `pointerdown`, because Safari's click events report every pointer as a mouse.
  addEventListener(
    'pointerdown',
    (event) => {
      isMouse = event.pointerType === 'mouse';
    },
    true,
  );
  const onClick = (event: MouseEvent) => {
    // Clicks from the keyboard or a script involve no pointer, so they are never blocked.
    if (!event.isTrusted || event.detail === 0) return;
    const found = event.target instanceof Element ? event.target.closest(CONTROLS) : null;
    // A label counts as its input, because a click on a label is followed by a click on the input.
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
