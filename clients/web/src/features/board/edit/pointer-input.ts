// Handles mouse, touch and pen input on the board. A single pointer operates the tool; two fingers, the wheel and the
// middle button move the camera.

import { panned, toBoard, zoomed } from '../model/camera.ts';
import { between, clamp, middleOf } from '../model/geometry.ts';
import type { Point } from '../model/shape.ts';
import { beginTyping, endTyping } from './commands.ts';
import { type Editor, NO_DRAFT } from './editor.ts';
import { beginGesture } from './gestures.ts';
import type { KeyboardInput } from './keyboard-input.ts';
import type { Gesture, Press } from './selecting.ts';

const MOUSE_RADIUS_PIXELS = 6;
const FINGER_RADIUS_PIXELS = 16;
const WHEEL_LINE_PIXELS = 16;

export class PointerInput {
  readonly #editor: Editor;
  readonly #surface: HTMLElement;
  readonly #keys: KeyboardInput;
  /** The last screen position of each pressed pointer, by pointer id. */
  readonly #pressedPointers = new Map<number, Point>();
  #gesture: Gesture | undefined;
  #isPenDown = false;
  /** Once a pen has been used, touches only move the camera, because the hand also rests on the screen between strokes. */
  #hasPen = false;

  constructor(editor: Editor, surface: HTMLElement, keys: KeyboardInput, signal: AbortSignal) {
    this.#editor = editor;
    this.#surface = surface;
    this.#keys = keys;
    const on = <K extends keyof HTMLElementEventMap>(
      type: K,
      run: (event: HTMLElementEventMap[K]) => void,
    ) => surface.addEventListener(type, run, { signal, passive: false });
    on('pointerdown', (event) => this.#onDown(event));
    on('pointermove', (event) => this.#onMove(event));
    on('pointerup', (event) => this.#onUp(event));
    on('pointercancel', (event) => this.#onUp(event));
    on('pointerleave', () => editor.move({ pointer: undefined }));
    on('keydown', (event) => this.#onKeyDown(event));
    on('wheel', (event) => this.#onWheel(event));
    on('dblclick', (event) => this.#onDoubleClick(event));
    // After a tap, the default action of `mousedown` would take the focus from the text field that has just opened.
    on('mousedown', (event) => event.preventDefault());
    // Without `preventDefault`, Chromium drops the tap that follows a fast stroke; see `claimDrag`.
    on('touchmove', (event) => event.cancelable && event.preventDefault());
    on('contextmenu', (event) => event.preventDefault());
  }

  #onScreen(
    { clientX, clientY }: MouseEvent,
    corner = this.#surface.getBoundingClientRect(),
  ): Point {
    return [clientX - corner.left, clientY - corner.top];
  }

  #pressOf(event: PointerEvent, corner?: DOMRect): Press {
    return {
      point: toBoard(this.#editor.state.camera, this.#onScreen(event, corner)),
      radius: event.pointerType === 'touch' ? FINGER_RADIUS_PIXELS : MOUSE_RADIUS_PIXELS,
      pressure: event.pointerType === 'pen' ? clamp(event.pressure, 0, 1) : undefined,
      isConstrained: event.shiftKey,
    };
  }

  #onDown(event: PointerEvent): void {
    const editor = this.#editor;
    // Touches are ignored while a pen is down, because they come from the hand that rests on the screen.
    if (this.#isPenDown && event.pointerType === 'touch') return;
    const wasTyping = editor.state.typing !== undefined;
    endTyping(editor);
    this.#keys.finish();
    this.#surface.focus({ preventScroll: true, focusVisible: false } as FocusOptions);
    if (wasTyping) return;
    this.#isPenDown = event.pointerType === 'pen';
    this.#hasPen ||= this.#isPenDown;
    if (this.#isPenDown) this.#pressedPointers.clear();
    this.#surface.setPointerCapture(event.pointerId);
    this.#pressedPointers.set(event.pointerId, this.#onScreen(event));
    const press = this.#pressOf(event);
    this.#cancel();
    editor.move({ pointer: press.point, isKeyboard: false });
    const isHand = this.#hasPen && event.pointerType === 'touch';
    const isCamera =
      isHand || this.#pressedPointers.size > 1 || event.button !== 0 || this.#keys.isSpaceHeld;
    if (!isCamera) this.#gesture = beginGesture(editor, press);
  }

  #onMove(event: PointerEvent): void {
    const editor = this.#editor;
    const before = this.#pressedPointers.get(event.pointerId);
    if (before === undefined && (this.#pressedPointers.size > 0 || this.#keys.isDrawing)) return;
    const corner = this.#surface.getBoundingClientRect();
    const now = this.#onScreen(event, corner);
    if (before !== undefined) this.#pressedPointers.set(event.pointerId, now);
    if (this.#gesture !== undefined) {
      const all = event.getCoalescedEvents?.() ?? [];
      this.#gesture.move((all.length > 0 ? all : [event]).map((it) => this.#pressOf(it, corner)));
    } else if (before !== undefined) {
      const other = [...this.#pressedPointers].find(([id]) => id !== event.pointerId)?.[1];
      this.#moveCamera(before, now, other);
    }
    editor.move({ pointer: toBoard(editor.state.camera, now), isKeyboard: false });
  }

  /** Pans and zooms so that the points of the board under the fingers stay under them. */
  #moveCamera(before: Point, now: Point, other: Point | undefined): void {
    const [from, to] = [between(other ?? before, before), between(other ?? now, now)];
    const [, , across, down] = between(middleOf(to), middleOf(from));
    const factor = Math.hypot(to[2], to[3], 1) / Math.hypot(from[2], from[3], 1);
    const camera = panned(this.#editor.state.camera, across, down);
    this.#editor.set({ camera: zoomed(camera, factor, middleOf(to)) });
  }

  #onUp(event: PointerEvent): void {
    if (!this.#pressedPointers.delete(event.pointerId)) return;
    this.#isPenDown = false;
    const gesture = this.#gesture;
    if (event.type === 'pointercancel') this.#cancel();
    else {
      this.#gesture = undefined;
      gesture?.end();
    }
  }

  /** During a gesture, Escape cancels it, and other keys are ignored. */
  #onKeyDown(event: KeyboardEvent): void {
    if (this.#gesture === undefined) return;
    event.preventDefault();
    if (event.key !== 'Escape') return;
    this.#pressedPointers.clear();
    this.#isPenDown = false;
    this.#cancel();
  }

  #cancel(): void {
    if (this.#gesture === undefined) return;
    this.#gesture = undefined;
    this.#editor.move({ draft: NO_DRAFT, selectingFrom: undefined });
  }

  /** Browsers report a pinch on a touchpad as a wheel event with Ctrl pressed. */
  #onWheel(event: WheelEvent): void {
    event.preventDefault();
    const { camera } = this.#editor.state;
    const unit = event.deltaMode === WheelEvent.DOM_DELTA_PIXEL ? 1 : WHEEL_LINE_PIXELS;
    const [x, y] = [event.deltaX * unit, event.deltaY * unit];
    const next =
      event.ctrlKey || event.metaKey
        ? zoomed(camera, Math.exp(-clamp(y, -25, 25) / 100), this.#onScreen(event))
        : panned(camera, ...((event.shiftKey && x === 0 ? [y, 0] : [x, y]) as [number, number]));
    this.#editor.set({ camera: next });
  }

  #onDoubleClick(event: MouseEvent): void {
    const editor = this.#editor;
    if (editor.tool !== 'select') return;
    const point = toBoard(editor.state.camera, this.#onScreen(event));
    const shape = editor.shapeAt(point, MOUSE_RADIUS_PIXELS);
    beginTyping(editor, shape?.body.kind === 'text' ? shape : point);
  }
}
