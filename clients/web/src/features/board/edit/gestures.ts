// What each tool does from press to release, whether the input is a mouse, a finger, a pen or the keyboard.

import {
  between,
  grown,
  moved,
  normalised,
  reaches,
  storedBox,
  touches,
  unionOf,
} from '../model/geometry.ts';
import {
  newId,
  POINTS_MAX,
  type Point,
  PRESSURE_MAX,
  type Shape,
  STEPS_PER_PIXEL,
} from '../model/shape.ts';
import { t } from '../texts.ts';
import { announceSelection, beginTyping } from './commands.ts';
import { describe } from './describe.ts';
import { draftOf, type Editor } from './editor.ts';
import { beginSelecting, type Gesture, type Press } from './selecting.ts';

/** A shape that is placed without dragging gets this width, in screen pixels. */
const PLACED_PIXELS = 120;
const DRAG_PIXELS_MIN = 4;
const ERASER_CHECKS_MAX = 32;
/** The eraser's time limit per pointer move. If thousands of strokes overlap, the lower ones wait for the next move. */
const ERASER_MS_MAX = 50;

/** Returns undefined for the hand tool, which moves the camera. */
export function beginGesture(editor: Editor, press: Press): Gesture | undefined {
  const { tool } = editor;
  switch (tool) {
    case 'hand':
      return undefined;
    case 'select':
      return beginSelecting(editor, press);
    case 'pen':
      return beginStroke(editor, press);
    case 'eraser':
      return beginErasing(editor, press);
    case 'text': {
      const shape = editor.shapeAt(press.point, press.radius);
      const end = () => beginTyping(editor, shape?.body.kind === 'text' ? shape : press.point);
      return { move: () => {}, end };
    }
    case 'rectangle':
    case 'ellipse':
    case 'arrow':
    case 'line':
      return beginShape(editor, press, tool);
  }
}

function beginStroke(editor: Editor, first: Press): Gesture {
  const { style, camera } = editor.state;
  let id = newId();
  let presses = [first];
  const stroke = (): Shape => {
    const points = presses.map(({ point }) => storedBox([...point, 0, 0]));
    const steps = points.slice(1).flatMap(([x, y], at) => {
      const [fromX = 0, fromY = 0] = points[at] ?? [];
      return [(x - fromX) * STEPS_PER_PIXEL, (y - fromY) * STEPS_PER_PIXEL];
    });
    const pressures = presses.flatMap(({ pressure }) =>
      pressure === undefined ? [] : Math.round(pressure * PRESSURE_MAX),
    );
    const box = storedBox(unionOf(points) ?? [0, 0, 0, 0]);
    return { id, body: { kind: 'pen', steps, pressures }, box, style, layer: editor.layer() };
  };
  editor.move({ draft: draftOf([stroke()]) });
  return {
    move(moves) {
      for (const press of moves) {
        const [, , across, down] = between(presses.at(-1)?.point ?? press.point, press.point);
        if (Math.hypot(across, down) * camera.zoom < 1) continue;
        if (presses.push(press) < POINTS_MAX) continue;
        editor.commit(draftOf([stroke()]));
        id = newId();
        presses = [press];
      }
      editor.move({ draft: draftOf([stroke()]) });
    },
    end() {
      const shape = stroke();
      if (editor.commit(draftOf([shape]))) editor.say(describe(shape));
    },
  };
}

function beginShape(
  editor: Editor,
  { point: from }: Press,
  kind: 'rectangle' | 'ellipse' | 'arrow' | 'line',
): Gesture {
  const { style, camera } = editor.state;
  const isStraight = kind === 'arrow' || kind === 'line';
  const id = newId();
  const shapeOf = (across: number, down: number): Shape => {
    const box = storedBox(
      isStraight ? [...from, across, down] : normalised([...from, across, down]),
    );
    return { id, body: { kind }, box, style, layer: editor.layer() };
  };
  let shape = shapeOf(0, 0);
  return {
    move(moves) {
      const { point = from, isConstrained = false } = moves.at(-1) ?? {};
      const [, , across, down] = between(from, point);
      if (!isConstrained) shape = shapeOf(across, down);
      else shape = shapeOf(...(isStraight ? snappedToAngle : asSquare)(across, down));
      editor.move({ draft: draftOf([shape]) });
    },
    end() {
      if (Math.hypot(shape.box[2], shape.box[3]) * camera.zoom < DRAG_PIXELS_MIN) {
        const width = PLACED_PIXELS / camera.zoom;
        const height = isStraight ? 0 : (width * 2) / 3;
        shape = moved(shapeOf(width, height), -width / 2, -height / 2);
      }
      if (!editor.commit(draftOf([shape]))) return;
      editor.select([shape]);
      announceSelection(editor);
    },
  };
}

function asSquare(across: number, down: number): Point {
  const side = Math.max(Math.abs(across), Math.abs(down));
  return [across < 0 ? -side : side, down < 0 ? -side : side];
}

/** Rounds the direction of a vector to a multiple of 15 degrees. */
function snappedToAngle(across: number, down: number): Point {
  const angle = (Math.round((Math.atan2(down, across) * 12) / Math.PI) * Math.PI) / 12;
  const length = Math.hypot(across, down);
  return [length * Math.cos(angle), length * Math.sin(angle)];
}

/** The eraser skips images, so that drawings on top of an image can be erased. To erase an image, the person selects it first. */
function beginErasing(editor: Editor, first: Press): Gesture {
  const radius = first.radius / editor.state.camera.zoom;
  const erased = new Map<string, undefined>();
  let from = first.point;
  const move: Gesture['move'] = (moves) => {
    const to = moves.at(-1)?.point ?? from;
    const [x, y, across, down] = between(from, to);
    // Several points along the pointer's path are checked, because a fast pointer jumps over thin lines.
    const count = Math.min(ERASER_CHECKS_MAX, Math.ceil(Math.hypot(across, down) / radius) || 1);
    const points = Array.from({ length: count }, (_, at): Point => {
      return [x + (across * (at + 1)) / count, y + (down * (at + 1)) / count];
    });
    const area = grown(normalised([x, y, across, down]), radius);
    const untilMs = performance.now() + ERASER_MS_MAX;
    for (const shape of editor.model.sorted.filter((it) => reaches(it, area)).reverse()) {
      if (erased.has(shape.id) || shape.body.kind === 'image') continue;
      if (points.some((point) => touches(shape, point, radius))) erased.set(shape.id, undefined);
      if (performance.now() > untilMs) break;
    }
    from = to;
    editor.move({ draft: new Map(erased) });
  };
  move([first]);
  return {
    move,
    end() {
      if (editor.commit(erased)) editor.say(t('said.erased', { count: erased.size }));
    },
  };
}
