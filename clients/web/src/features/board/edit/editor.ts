// This person's editing state on a board: the tool, the selection, the camera, and the unfinished change.

import type { BoardModel } from '../model/board-model.ts';
import { type Camera, fittedTo } from '../model/camera.ts';
import { frameOf, touches } from '../model/geometry.ts';
import {
  BODY,
  contentOf,
  DELETED,
  type Draft,
  ERASED,
  idOf,
  imageOf,
  isDeleted,
  LAYER,
  LAYER_MAX,
  type Patch,
  type Point,
  patchOf,
  type Shape,
  type Style,
  shapeEvenIfErased,
} from '../model/shape.ts';
import { UndoHistory } from '../model/undo-history.ts';

/** This device adds no shapes to a board beyond this number. */
export const SHAPES_MAX = 50_000;
export const NO_DRAFT: Draft = new Map();

export const TOOLS = [
  'select',
  'hand',
  'pen',
  'rectangle',
  'ellipse',
  'arrow',
  'line',
  'text',
  'eraser',
] as const;
export type Tool = (typeof TOOLS)[number];

/** The state that React renders. Every change creates a new object. */
export interface EditorState {
  readonly tool: Tool;
  readonly style: Style;
  readonly camera: Camera;
  /** The ids of the selected shapes, some of which may have been erased since they were selected. */
  readonly selection: ReadonlySet<string>;
  /** The text shape that is being edited in the text field. */
  readonly typing?: Shape | undefined;
  /** The text that the field had when it opened. */
  readonly textBefore?: string | undefined;
  readonly mayWrite: boolean;
  readonly isOwner?: boolean;
  /** The text that screen readers announce. */
  readonly said: string;
  readonly problem?: 'full' | 'image' | 'export' | 'elsewhere' | undefined;
}

/** The state that changes with each move of the pointer. Only the canvas shows this state, not React. */
export interface Motion {
  readonly draft: Draft;
  /** The pointer's position in board coordinates. */
  readonly pointer?: Point | undefined;
  /** True if `pointer` was moved with the keyboard. The board then paints a cursor, as no mouse pointer is there. */
  readonly isKeyboard?: boolean;
  /** The corner at which the selection rectangle began. `pointer` is the opposite corner. */
  readonly selectingFrom?: Point | undefined;
}

export class Editor {
  readonly model: BoardModel;
  readonly history: UndoHistory;
  state: EditorState = {
    tool: 'pen',
    style: [0, 1, 0],
    camera: { x: 0, y: 0, zoom: 1, width: 1, height: 1 },
    selection: new Set(),
    mayWrite: true,
    said: '',
  };
  motion: Motion = { draft: NO_DRAFT };
  readonly #store: (patch: Patch) => void;
  /**
   * The content of the shapes that this page has permanently deleted, by shape id. Deleting retracts a shape's records,
   * so undo must write the content again.
   */
  readonly #deleted = new Map<string, Patch>();
  readonly #listeners = new Set<() => void>();

  constructor(model: BoardModel, store: (patch: Patch) => void) {
    this.model = model;
    this.history = new UndoHistory(
      (key) => model.get(key) ?? this.#deleted.get(idOf(key))?.get(key),
    );
    this.#store = store;
    model.subscribe(() => this.set({}));
  }

  /** The listener is called when `state`, `motion` or any shape changes. */
  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  };

  set(change: Partial<EditorState>): void {
    this.state = { ...this.state, ...change };
    this.move({});
  }

  move(change: Partial<Motion>): void {
    this.motion = { ...this.motion, ...change };
    for (const listener of this.#listeners) listener();
  }

  /** Announces a text. A repeated text gets a trailing space, because screen readers skip a text that has not changed. */
  say(text: string): void {
    this.set({ said: text === this.state.said ? `${text}\u00a0` : text });
  }

  /** The tool in effect. People who may not write can only select and pan. */
  get tool(): Tool {
    const { tool, mayWrite } = this.state;
    return mayWrite || tool === 'select' ? tool : 'hand';
  }

  /** The selected shapes in their stored state, from the bottom to the top. */
  get selected(): readonly Shape[] {
    const shapes = [...this.state.selection].flatMap((id) => this.model.shape(id) ?? []);
    return shapes.sort((a, b) => a.layer - b.layer);
  }

  select(shapes: readonly Shape[]): void {
    const selection = new Set(shapes.map(({ id }) => id));
    this.set({ selection, ...(shapes.length > 0 && { tool: 'select' }) });
  }

  /** Returns the layer for a new shape, which is above all existing shapes. */
  layer(offset = 0): number {
    return Math.min(LAYER_MAX, (this.model.sorted.at(-1)?.layer ?? 0) + 1 + offset);
  }

  /** The topmost shape within `pixels` screen pixels of the point. */
  shapeAt(point: Point, pixels: number): Shape | undefined {
    return this.model.sorted.findLast((it) => touches(it, point, pixels / this.state.camera.zoom));
  }

  showAll(): void {
    const frame = frameOf(this.model.sorted) ?? [0, 0, 0, 0];
    this.set({ camera: fittedTo(this.state.camera, frame) });
  }

  /** Stores a change as one step that can be undone. Returns false if the draft changes nothing, or if the change is refused. */
  commit(draft: Draft, pieces: Patch = new Map()): boolean {
    const { model } = this;
    const added = [...draft].filter(([id, shape]) => shape && !model.shape(id)).length;
    const isFull = added > 0 && model.count + added > SHAPES_MAX;
    const patch = new Map(patchOf(draft, (id) => shapeEvenIfErased(id, model.get)));
    for (const [id, shape] of draft) {
      const isErased = model.get(ERASED + id) === 1;
      // Committing an erased shape restores it, and erasing it a second time writes nothing.
      if (isErased && shape !== undefined) patch.set(ERASED + id, 0);
      else if (isErased) patch.delete(ERASED + id);
      // As with messages, only a shape's author or an owner can delete the shape permanently.
      else if (patch.has(ERASED + id) && (this.state.isOwner || model.origins.isMine(id)))
        patch.set(LAYER + id, DELETED);
    }
    const isStored = !isFull && this.state.mayWrite && patch.size > 0;
    this.motion = { ...this.motion, draft: NO_DRAFT };
    if (isStored) {
      this.history.add(patch);
      this.#write(new Map([...pieces, ...patch]));
    }
    this.set({ problem: isFull ? 'full' : undefined });
    return isStored;
  }

  /** Returns false if there is nothing to undo or redo. */
  step(way: 'undo' | 'redo'): boolean {
    const patch: Patch = this.state.mayWrite ? this.history[way]() : new Map();
    const revived = [...patch.keys()].flatMap((key) =>
      key.startsWith(ERASED) && patch.get(key) === 0
        ? [...(this.#deleted.get(idOf(key)) ?? [])]
        : [],
    );
    if (patch.size > 0) this.#write(new Map([...revived, ...patch]));
    this.set({});
    return patch.size > 0;
  }

  #write(patch: Map<string, unknown>): void {
    const { get } = this.model;
    for (const id of [...patch.keys()].filter((key) => key.startsWith(ERASED)).map(idOf)) {
      if (!isDeleted(id, (key) => patch.get(key))) {
        this.#deleted.delete(id);
        continue;
      }
      this.#deleted.set(id, contentOf(id, get));
      // The deletion repeats the shape's body, which names its image. The image's data may be in somebody else's
      // records, and that person's page must learn which image to retract.
      if (imageOf(id, get) !== undefined) patch.set(BODY + id, get(BODY + id));
    }
    this.#store(patch);
  }
}

export function draftOf(shapes: readonly Shape[]): Draft {
  return new Map(shapes.map((shape) => [shape.id, shape]));
}
