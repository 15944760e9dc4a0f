// Keyboard control of the board. The arrow keys move the selection, or a cursor if nothing is selected. Enter presses and
// releases the tool at the cursor.

import { shortcutKeyOf } from '../../../shell/shortcuts.ts';
import { singleKeysOff } from '../../../shell/use-keyboard.ts';
import { panned, pannedToShow, zoomed } from '../model/camera.ts';
import { middleOf, moved } from '../model/geometry.ts';
import type { Point } from '../model/shape.ts';
import { t } from '../texts.ts';
import {
  announceSelection,
  beginTyping,
  bringToFront,
  chooseTool,
  duplicate,
  eraseSelection,
  goToShape,
  selectionFrame,
  step,
} from './commands.ts';
import { describe } from './describe.ts';
import { draftOf, type Editor, NO_DRAFT, TOOLS, type Tool } from './editor.ts';
import { beginGesture } from './gestures.ts';
import { commitSelection, type Gesture, resized } from './selecting.ts';

export const TOOL_KEYS: Readonly<Record<Tool, string>> = {
  select: 'v',
  hand: 'h',
  pen: 'p',
  rectangle: 'r',
  ellipse: 'o',
  arrow: 'a',
  line: 'l',
  text: 't',
  eraser: 'e',
};
export const ZOOM_STEP = 1.25;
const ARROWS: Readonly<Record<string, Point>> = {
  ArrowLeft: [-1, 0],
  ArrowRight: [1, 0],
  ArrowUp: [0, -1],
  ArrowDown: [0, 1],
};
const STEP_PIXELS = 10;
const LONG_STEP_PIXELS = 50;
const CURSOR_RADIUS_PIXELS = 8;
/** Arrow-key moves of the selection that follow each other within this time are stored as one record. */
const STEPS_PAUSE_MS = 500;

export class KeyboardInput {
  /** While the space bar is held, dragging pans the board. */
  isSpaceHeld = false;
  readonly #editor: Editor;
  readonly #surface: HTMLElement;
  #gesture: Gesture | undefined;
  #stepsTimer: ReturnType<typeof setTimeout> | undefined;

  /**
   * `root` contains the board's buttons as well as `surface`. Shortcuts also work while a button has the focus, except
   * for the keys that the button needs.
   */
  constructor(editor: Editor, surface: HTMLElement, root: HTMLElement, signal: AbortSignal) {
    this.#editor = editor;
    this.#surface = surface;
    surface.tabIndex = 0;
    const onKeyDown = (event: KeyboardEvent) => {
      const isField = event.target instanceof HTMLTextAreaElement;
      if (event.defaultPrevented || event.isComposing || isField) return;
      if ((event.target === surface && this.#onSurfaceKey(event)) || this.#onKey(event)) {
        event.preventDefault();
      }
    };
    const onKeyUp = ({ key }: KeyboardEvent) => {
      if (key === ' ') this.isSpaceHeld = false;
    };
    root.addEventListener('keydown', onKeyDown, { signal });
    root.addEventListener('keyup', onKeyUp, { signal });
    const onBlur = () => {
      this.isSpaceHeld = false;
      this.finish();
    };
    surface.addEventListener('blur', onBlur, { signal });
    signal.addEventListener('abort', onBlur);
  }

  get isDrawing(): boolean {
    return this.#gesture !== undefined;
  }

  /** Ends and stores the move or gesture that was begun with the keyboard. */
  finish(): void {
    const [gesture, timer] = [this.#gesture, this.#stepsTimer];
    this.#gesture = undefined;
    this.#stepsTimer = undefined;
    clearTimeout(timer);
    if (timer !== undefined) commitSelection(this.#editor);
    gesture?.end();
  }

  #onSurfaceKey(event: KeyboardEvent): boolean {
    const { key } = event;
    const arrow = ARROWS[key];
    if (arrow !== undefined) this.#onArrow(arrow, event);
    else if (key === 'Enter') this.#onEnter();
    else if (key === ' ') this.isSpaceHeld = true;
    else if (key === 'PageDown' || key === 'PageUp') this.#selectNext(key === 'PageDown' ? 1 : -1);
    else return false;
    return true;
  }

  #onKey(event: KeyboardEvent): boolean {
    if (event.key === 'Escape') return this.#onEscape();
    const run =
      event.ctrlKey || event.metaKey
        ? this.#commandWithControl(event)
        : this.#commandWithoutControl(event);
    if (run === undefined || event.altKey) return false;
    this.finish();
    // The focus moves to the canvas, because the command may remove the focused button, or choose a tool that is then
    // used on the canvas.
    this.#surface.focus();
    run();
    return true;
  }

  #commandWithControl({ key, code, shiftKey }: KeyboardEvent): (() => void) | undefined {
    const editor = this.#editor;
    const commands: Readonly<Record<string, () => void>> = {
      z: () => step(editor, shiftKey ? 'redo' : 'undo'),
      y: () => step(editor, 'redo'),
      d: () => duplicate(editor),
      a: () => {
        editor.select(editor.model.sorted);
        announceSelection(editor);
      },
    };
    return commands[shortcutKeyOf({ key, code })];
  }

  #commandWithoutControl({ key, code, shiftKey, target }: KeyboardEvent): (() => void) | undefined {
    const editor = this.#editor;
    if (key === 'Delete' || key === 'Backspace') return () => eraseSelection(editor);
    if (singleKeysOff.isSet() && target !== this.#surface) return undefined;
    const tool = TOOLS.find((it) => TOOL_KEYS[it] === shortcutKeyOf({ key, code }));
    if (tool !== undefined) {
      return () => {
        chooseTool(editor, tool);
        editor.say(t(`tool.${editor.tool}`));
      };
    }
    const zoom = (factor: number) => () => {
      editor.set({ camera: zoomed(editor.state.camera, factor) });
      editor.say(t('zoom.level', { zoom: editor.state.camera.zoom }));
    };
    const commands: Readonly<Record<string, () => void>> = {
      n: () => this.#selectNext(shiftKey ? -1 : 1),
      f: () => bringToFront(editor),
      '+': zoom(ZOOM_STEP),
      '=': zoom(ZOOM_STEP),
      '-': zoom(1 / ZOOM_STEP),
      0: zoom(1 / editor.state.camera.zoom),
      1: () => editor.showAll(),
    };
    return commands[shortcutKeyOf({ key, code })];
  }

  /** Cancels the gesture or the selection. Returns false if there is neither, so that Escape closes the dialog. */
  #onEscape(): boolean {
    const editor = this.#editor;
    if (this.#gesture !== undefined) {
      this.#gesture = undefined;
      editor.move({ draft: NO_DRAFT, selectingFrom: undefined });
      editor.say(t('said.cancelled'));
      return true;
    }
    this.finish();
    if (editor.selected.length === 0) return false;
    this.#surface.focus();
    editor.select([]);
    announceSelection(editor);
    return true;
  }

  get #cursor(): Point {
    const { motion, state } = this.#editor;
    return motion.pointer ?? [state.camera.x, state.camera.y];
  }

  #moveCursor(pointer: Point): void {
    const editor = this.#editor;
    editor.move({ pointer, isKeyboard: true });
    editor.set({ camera: pannedToShow(editor.state.camera, pointer) });
  }

  #onArrow([right, down]: Point, { shiftKey, altKey, ctrlKey, metaKey }: KeyboardEvent): void {
    const editor = this.#editor;
    const { camera, mayWrite } = editor.state;
    const pixels = shiftKey ? LONG_STEP_PIXELS : STEP_PIXELS;
    if (ctrlKey || metaKey || editor.tool === 'hand') {
      editor.set({ camera: panned(camera, right * pixels * 5, down * pixels * 5) });
      if (!this.isDrawing) editor.move({ pointer: undefined });
      return;
    }
    const by: Point = [(right * pixels) / camera.zoom, (down * pixels) / camera.zoom];
    const { shapes, frame } = selectionFrame(editor);
    if (frame !== undefined && mayWrite && !this.isDrawing) {
      const next = altKey ? resized(shapes, frame, 3, by) : shapes.map((it) => moved(it, ...by));
      editor.move({ draft: draftOf(next) });
      this.#moveCursor(middleOf(selectionFrame(editor).frame ?? frame));
      clearTimeout(this.#stepsTimer);
      this.#stepsTimer = setTimeout(() => this.finish(), STEPS_PAUSE_MS);
      return;
    }
    const point: Point = [this.#cursor[0] + by[0], this.#cursor[1] + by[1]];
    this.#gesture?.move([{ point, radius: CURSOR_RADIUS_PIXELS }]);
    this.#moveCursor(point);
    const under = editor.shapeAt(point, CURSOR_RADIUS_PIXELS);
    const place = { x: Math.round(point[0]) + 0, y: Math.round(point[1]) + 0 };
    editor.say(under ? t('said.over', { ...place, shape: describe(under) }) : t('said.at', place));
  }

  #onEnter(): void {
    const editor = this.#editor;
    const wasDrawing = this.isDrawing;
    this.finish();
    if (wasDrawing) return;
    const [only, ...more] = editor.selected;
    if (only?.body.kind === 'text' && more.length === 0) {
      beginTyping(editor, only);
      return;
    }
    const point = this.#cursor;
    const isOnShape = editor.shapeAt(point, CURSOR_RADIUS_PIXELS) !== undefined;
    this.#moveCursor(point);
    this.#gesture = beginGesture(editor, { point, radius: CURSOR_RADIUS_PIXELS });
    const { tool } = editor;
    const isAtOnce = tool === 'text' || tool === 'eraser' || (tool === 'select' && isOnShape);
    if (isAtOnce) this.finish();
    else if (this.isDrawing) editor.say(t('said.begun'));
  }

  /** Selects the next or previous shape in the order of layers, wrapping around at the ends. */
  #selectNext(by: 1 | -1): void {
    const editor = this.#editor;
    this.finish();
    const { sorted } = editor.model;
    const last = editor.selected.at(-1);
    const at = last === undefined ? Math.min(0, by) : sorted.indexOf(last) + by;
    const shape = sorted.at(at % sorted.length);
    if (shape === undefined) editor.say(t('count', { count: 0 }));
    else goToShape(editor, shape);
  }
}
