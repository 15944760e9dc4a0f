// The gestures of the selection tool: choosing shapes, moving them, and dragging the handles of their frame.

import {
  between,
  contains,
  fitted,
  grown,
  isLine,
  moved,
  normalised,
  storedBox,
} from '../model/geometry.ts';
import type { Box, Point, Shape } from '../model/shape.ts';
import { announceSelection, selectionFrame } from './commands.ts';
import { draftOf, type Editor } from './editor.ts';

export interface Press {
  /** The position in board coordinates. */
  readonly point: Point;
  /** The distance within which the press hits a shape, in screen pixels. */
  readonly radius: number;
  /** The pressure from 0 to 1, if a pen reports it. */
  readonly pressure?: number | undefined;
  /** True while Shift is pressed. */
  readonly isConstrained?: boolean;
}

export interface Gesture {
  /** `presses` has all positions since the previous call. */
  move(presses: readonly Press[]): void;
  end(): void;
}

/** The gap between the selected shapes and their frame, in screen pixels. */
export const FRAME_GAP_PIXELS = 8;
const DRAG_PIXELS_MIN = 3;
const SIDE_MIN = 4;

/**
 * Returns the resize handles: the two ends of a single line, or else the corners of the frame. The corners are numbered
 * 0 (top left), 1 (top right), 2 (bottom left) and 3 (bottom right).
 */
export function handlesOf(shapes: readonly Shape[], frame: Box, zoom: number): readonly Point[] {
  const [only] = shapes;
  const isOneLine = only !== undefined && shapes.length === 1 && isLine(only);
  const [x, y, width, height] = isOneLine ? only.box : grown(frame, FRAME_GAP_PIXELS / zoom);
  const corners = isOneLine ? [0, 3] : [0, 1, 2, 3];
  return corners.map((corner) => [corner & 1 ? x + width : x, corner & 2 ? y + height : y]);
}

/** Returns the shapes as resized by moving a handle of their frame. Texts and images keep their proportions. */
export function resized(
  shapes: readonly Shape[],
  frame: Box,
  handle: number,
  by: Point,
  isConstrained = false,
): readonly Shape[] {
  const [only] = shapes;
  if (only !== undefined && shapes.length === 1 && isLine(only)) {
    const [x, y, width, height] = only.box;
    const box: Box =
      handle === 0
        ? [x + by[0], y + by[1], width - by[0], height - by[1]]
        : [x, y, width + by[0], height + by[1]];
    return [{ ...only, box: storedBox(box) }];
  }
  const [x, y, before, tall] = frame;
  let width = Math.max(SIDE_MIN, before + (handle & 1 ? by[0] : -by[0]));
  let height = Math.max(SIDE_MIN, tall + (handle & 2 ? by[1] : -by[1]));
  const isRigid = shapes.some(({ body }) => body.kind === 'text' || body.kind === 'image');
  if ((isRigid || isConstrained) && before > 0 && tall > 0) {
    const scale = Math.abs(by[0]) > Math.abs(by[1]) ? width / before : height / tall;
    [width, height] = [before * scale, tall * scale];
  }
  const [left, top] = [handle & 1 ? x : x + before - width, handle & 2 ? y : y + tall - height];
  return shapes.map((shape) => fitted(shape, frame, [left, top, width, height]));
}

export function beginSelecting(editor: Editor, press: Press): Gesture {
  const { point, radius, isConstrained: isAdding } = press;
  const { camera, mayWrite, selection } = editor.state;
  const { shapes, frame } = selectionFrame(editor);
  const handle = (frame && mayWrite ? handlesOf(shapes, frame, camera.zoom) : []).findIndex(
    ([x, y]) => Math.hypot(x - point[0], y - point[1]) * camera.zoom <= radius + 2,
  );
  if (frame !== undefined && handle !== -1) {
    return beginDragging(editor, point, (by, isEven) => resized(shapes, frame, handle, by, isEven));
  }
  const hit = editor.shapeAt(point, radius);
  const isInFrame = frame !== undefined && !isAdding && contains(frame, [...point, 0, 0]);
  if (hit === undefined && !isInFrame) return beginArea(editor, point, isAdding ? shapes : []);
  if (hit !== undefined && isAdding) {
    editor.select(selection.has(hit.id) ? shapes.filter((it) => it !== hit) : [...shapes, hit]);
  } else if (hit !== undefined && !selection.has(hit.id)) editor.select([hit]);
  const { selected } = editor;
  return beginDragging(editor, point, (by) => selected.map((shape) => moved(shape, ...by)));
}

function beginDragging(
  editor: Editor,
  from: Point,
  change: (by: Point, isConstrained: boolean | undefined) => readonly Shape[],
): Gesture {
  const { camera, mayWrite } = editor.state;
  let hasMoved = false;
  return {
    move(presses) {
      const last = presses.at(-1);
      const [, , across, down] = between(from, last?.point ?? from);
      hasMoved ||= mayWrite && Math.hypot(across, down) * camera.zoom >= DRAG_PIXELS_MIN;
      if (hasMoved) editor.move({ draft: draftOf(change([across, down], last?.isConstrained)) });
    },
    end() {
      commitSelection(editor);
    },
  };
}

/** Stores only the new positions and sizes, because others may have changed or erased the shapes during the drag. */
export function commitSelection(editor: Editor): void {
  const shapes = [...editor.motion.draft].flatMap(([id, dragged]) => {
    const stored = editor.model.shape(id);
    return stored && dragged ? { ...stored, box: dragged.box } : [];
  });
  editor.commit(draftOf(shapes));
  announceSelection(editor);
}

function beginArea(editor: Editor, from: Point, kept: readonly Shape[]): Gesture {
  let to = from;
  editor.select(kept);
  return {
    move(presses) {
      to = presses.at(-1)?.point ?? to;
      editor.move({ selectingFrom: from, pointer: to });
    },
    end() {
      const area = normalised(between(from, to));
      editor.move({ selectingFrom: undefined });
      editor.select([...kept, ...editor.model.sorted.filter(({ box }) => contains(area, box))]);
      announceSelection(editor);
    },
  };
}
