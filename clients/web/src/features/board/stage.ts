// Paints a board in every frame in which something has changed. The cached picture is at the bottom; above it are the
// shapes that anybody is changing, the selection and the cursor.

import { type BoardConnection, PREVIEW_KEYS_MAX } from './board-connection.ts';
import { selectionFrame } from './edit/commands.ts';
import type { Editor } from './edit/editor.ts';
import { FRAME_GAP_PIXELS, handlesOf } from './edit/selecting.ts';
import { between, grown } from './model/geometry.ts';
import { idOf, isPieceKey, isSameShape, type Patch, type Shape, shapeOf } from './model/shape.ts';
import { decodePatch } from './model/updates.ts';
import { Images } from './paint/images.ts';
import { PALETTES } from './paint/outline.ts';
import { type Appearance, clear, costOf, paint } from './paint/painter.ts';
import { FRAME_COST_MAX, StillLayer } from './paint/still-layer.ts';

/** If more shapes than this are dragged at once, only their frame is shown moving. */
const DRAGGED_SHAPES_MAX = 200;
const HANDLE_PIXELS = 5;
const CURSOR_PIXELS = 12;

export class Stage {
  readonly images: Images;
  readonly #editor: Editor;
  readonly #connection: BoardConnection;
  readonly #surface: HTMLElement;
  readonly #still: StillLayer;
  readonly #overlay: CanvasRenderingContext2D;
  readonly #dark = matchMedia('(prefers-color-scheme: dark)');
  readonly #previews = new WeakMap<Uint8Array, Patch | undefined>();
  #hidden: ReadonlySet<string> = new Set();
  #frame: number | undefined;

  constructor(
    editor: Editor,
    connection: BoardConnection,
    surface: HTMLElement,
    signal: AbortSignal,
  ) {
    const canvases = [...surface.querySelectorAll('canvas')];
    const [front, back, overlay] = canvases.map((canvas) => canvas.getContext('2d'));
    if (!front || !back || !overlay) throw new Error('the browser has no canvas for the board');
    this.#editor = editor;
    this.#connection = connection;
    this.#surface = surface;
    this.#overlay = overlay;
    this.#still = new StillLayer(front, back);
    const repaint = () => {
      this.#still.invalidate();
      if (!signal.aborted) this.#requestFrame();
    };
    this.images = new Images(editor.model.get, repaint);
    const resizing = new ResizeObserver(() => this.#measure());
    resizing.observe(surface);
    this.#measure();
    this.#dark.addEventListener('change', repaint, { signal });
    document.fonts.addEventListener('loadingdone', repaint, { signal });
    // A phone discards the content of canvases while the page is in the background.
    for (const canvas of canvases) canvas.addEventListener('contextrestored', repaint, { signal });
    const ends = [
      editor.subscribe(() => this.#requestFrame()),
      connection.subscribe(() => this.#requestFrame()),
      editor.model.subscribe(({ shapes, images }) => {
        for (const change of shapes) this.#still.invalidate(change);
        for (const image of images) this.images.forget(image);
        if (images.length > 0) repaint();
      }),
      () => resizing.disconnect(),
      () => cancelAnimationFrame(this.#frame ?? 0),
    ];
    for (const end of ends) signal.addEventListener('abort', end);
  }

  #measure(): void {
    const { clientWidth: width, clientHeight: height } = this.#surface;
    if (width === 0 || height === 0) return;
    this.#editor.set({ camera: { ...this.#editor.state.camera, width, height } });
    this.#requestFrame();
  }

  #requestFrame(): void {
    this.#frame ??= requestAnimationFrame(() => {
      this.#frame = undefined;
      this.#render();
    });
  }

  #render(): void {
    const { model, state } = this.#editor;
    const { camera } = state;
    const appearance: Appearance = {
      palette: PALETTES[this.#dark.matches ? 'dark' : 'light'],
      images: this.images,
    };
    const changing = this.#changing();
    const hidden = new Set([...changing.keys()].filter(model.shape));
    for (const id of [...hidden, ...this.#hidden]) {
      if (hidden.has(id) === this.#hidden.has(id)) continue;
      const shape = model.shape(id);
      if (shape) this.#still.invalidate(hidden.has(id) ? { before: shape } : { after: shape });
    }
    this.#hidden = hidden;
    const isBusy = this.#still.render({ camera, shapes: model.sorted, hidden, appearance });
    if (isBusy) this.#requestFrame();
    this.#surface.toggleAttribute('data-painting', isBusy);

    clear(this.#overlay, camera);
    let cost = 0;
    for (const shape of changing.values()) {
      if (shape === undefined || shape.id === state.typing?.id || cost > FRAME_COST_MAX) continue;
      cost += costOf(shape, camera.zoom);
      paint(this.#overlay, shape, camera.zoom, appearance);
    }
    this.#paintSelectionAndCursor();
  }

  /**
   * Returns the shapes that are being changed and so differ from their stored state. This person's changes take
   * precedence over other people's previews.
   */
  #changing(): ReadonlyMap<string, Shape | undefined> {
    const { model, motion } = this.#editor;
    const isMany = motion.draft.size > DRAGGED_SHAPES_MAX;
    const changing = new Map([...motion.draft].filter(([, shape]) => !isMany || !shape));
    for (const { preview } of this.#connection.viewers) {
      if (preview && !this.#previews.has(preview))
        this.#previews.set(preview, decodePatch(preview));
      const patch = preview && this.#previews.get(preview);
      if (patch === undefined || patch.size > PREVIEW_KEYS_MAX) continue;
      for (const id of new Set([...patch.keys()].filter((key) => !isPieceKey(key)).map(idOf))) {
        const shape = shapeOf(id, (key) => patch.get(key) ?? model.get(key));
        if (!changing.has(id) && !isSameShape(shape, model.shape(id))) changing.set(id, shape);
      }
    }
    return changing;
  }

  #paintSelectionAndCursor(): void {
    const context = this.#overlay;
    const { motion, state } = this.#editor;
    const { pointer, selectingFrom, isKeyboard } = motion;
    const pixel = 1 / state.camera.zoom;
    const { shapes, frame } = selectionFrame(this.#editor);
    if (frame === undefined && selectingFrom === undefined && !isKeyboard) return;
    const { accentColor, backgroundColor } = getComputedStyle(this.#surface);
    context.strokeStyle = accentColor;
    context.fillStyle = backgroundColor;
    context.lineWidth = 1.5 * pixel;
    if (pointer && selectingFrom) context.strokeRect(...between(selectingFrom, pointer));
    if (frame !== undefined) {
      const handles = handlesOf(shapes, frame, state.camera.zoom);
      if (handles.length > 2 || !state.mayWrite)
        context.strokeRect(...grown(frame, FRAME_GAP_PIXELS * pixel));
      for (const [x, y] of state.mayWrite ? handles : []) {
        context.beginPath();
        context.arc(x, y, HANDLE_PIXELS * pixel, 0, 2 * Math.PI);
        context.fill();
        context.stroke();
      }
    } else if (pointer && isKeyboard && state.typing === undefined) {
      const [[x, y], arm] = [pointer, CURSOR_PIXELS * pixel];
      context.lineWidth = 2 * pixel;
      context.stroke(new Path2D(`M${x - arm} ${y}h${2 * arm}M${x} ${y - arm}v${2 * arm}`));
    }
  }
}
