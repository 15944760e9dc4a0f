// The geometry of shapes: their bounds, their outlines, and hit testing.

import { BOARD_DISTANCE_MAX } from '@rockpool/protocol/limits';
import { type Box, type Point, type Shape, STEPS_PER_PIXEL } from './shape.ts';

const LINE_WIDTHS = [2, 4, 8];
const ELLIPSE_POINTS = 48;

export const lineWidthOf = ({ style }: Shape): number => LINE_WIDTHS[style[1]] ?? 0;
export const isLine = ({ body }: Shape): boolean => body.kind === 'line' || body.kind === 'arrow';
export const arrowHeadOf = (shape: Shape): number => 8 + 3 * lineWidthOf(shape);

export function clamp(value: number, min: number, max: number): number {
  return Math.min(max, Math.max(min, value));
}

/** Rounds a box to the stored precision, and clamps it to the limits of the board. */
export function storedBox([x, y, width, height]: Box): Box {
  const fit = (value: number, max: number) =>
    Math.round(clamp(value, -max, max) * STEPS_PER_PIXEL) / STEPS_PER_PIXEL + 0;
  const [near, far] = [BOARD_DISTANCE_MAX, 2 * BOARD_DISTANCE_MAX];
  return [fit(x, near), fit(y, near), fit(width, far), fit(height, far)];
}

/** Returns the same box with a width and height that are not negative. */
export function normalised([x, y, width, height]: Box): Box {
  return [Math.min(x, x + width), Math.min(y, y + height), Math.abs(width), Math.abs(height)];
}

export function between([x, y]: Point, [toX, toY]: Point): Box {
  return [x, y, toX - x, toY - y];
}

export function grown([x, y, width, height]: Box, by: number): Box {
  return [x - by, y - by, width + 2 * by, height + 2 * by];
}

export function middleOf([x, y, width, height]: Box): Point {
  return [x + width / 2, y + height / 2];
}

/** Returns the smallest box around the given boxes, whose sizes must not be negative. Returns undefined if there are no boxes. */
export function unionOf(boxes: Iterable<Box>): Box | undefined {
  let [left, top, right, bottom] = [Infinity, Infinity, -Infinity, -Infinity];
  for (const box of boxes) {
    left = Math.min(left, box[0]);
    top = Math.min(top, box[1]);
    right = Math.max(right, box[0] + box[2]);
    bottom = Math.max(bottom, box[1] + box[3]);
  }
  return left > right ? undefined : [left, top, right - left, bottom - top];
}

export function frameOf(shapes: readonly Shape[]): Box | undefined {
  return unionOf(shapes.map(({ box }) => normalised(box)));
}

/** How far a shape may paint beyond its box. */
function marginOf(shape: Shape): number {
  if (shape.body.kind === 'text') return Math.abs(shape.box[3]) / 4;
  return shape.body.kind === 'arrow' ? arrowHeadOf(shape) : 2 * lineWidthOf(shape);
}

/** The box around everything that a shape paints. */
export function boundsOf(shape: Shape): Box {
  return grown(normalised(shape.box), marginOf(shape));
}

/**
 * Returns whether a shape may paint inside an area of non-negative size. This function runs for every shape in every
 * repaint, so it allocates nothing.
 */
export function reaches(shape: Shape, area: Box): boolean {
  const { box } = shape;
  const margin = marginOf(shape);
  return (
    Math.min(box[0], box[0] + box[2]) - margin <= area[0] + area[2] &&
    Math.max(box[0], box[0] + box[2]) + margin >= area[0] &&
    Math.min(box[1], box[1] + box[3]) - margin <= area[1] + area[3] &&
    Math.max(box[1], box[1] + box[3]) + margin >= area[1]
  );
}

export function contains([x, y, width, height]: Box, inner: Box): boolean {
  const [left, top, innerWidth, innerHeight] = normalised(inner);
  return left >= x && top >= y && left + innerWidth <= x + width && top + innerHeight <= y + height;
}

/** The points of a stroke, stretched to a box of this size and relative to its corner. */
export function pointsOf(steps: readonly number[], width: number, height: number): Point[] {
  const points: Point[] = [[0, 0]];
  let [x, y] = [0, 0];
  for (let at = 0; at + 1 < steps.length; at += 2) {
    x += steps[at] ?? 0;
    y += steps[at + 1] ?? 0;
    points.push([x, y]);
  }
  const [left = 0, top = 0, across = 0, down = 0] =
    unionOf(points.map((point) => [...point, 0, 0])) ?? [];
  return points.map((point) => [
    across === 0 ? 0 : ((point[0] - left) / across) * width,
    down === 0 ? 0 : ((point[1] - top) / down) * height,
  ]);
}

/** Returns the points of a shape's outline, relative to the x and y of its box. */
function lineOf({ body, box: [, , width, height] }: Shape): readonly Point[] {
  if (body.kind === 'pen') return pointsOf(body.steps, width, height);
  if (body.kind === 'ellipse') {
    return Array.from({ length: ELLIPSE_POINTS + 1 }, (_, at) => {
      const angle = (2 * Math.PI * at) / ELLIPSE_POINTS;
      return [(width / 2) * (1 + Math.cos(angle)), (height / 2) * (1 + Math.sin(angle))];
    });
  }
  const isStraight = body.kind === 'line' || body.kind === 'arrow';
  const corners = isStraight ? [0, 3] : [0, 1, 3, 2, 0];
  return corners.map((corner) => [corner & 1 ? width : 0, corner & 2 ? height : 0]);
}

/**
 * Returns whether a point is within `radius` of what a shape paints. For an unfilled rectangle or ellipse, only the
 * outline counts.
 */
export function touches(shape: Shape, point: Point, radius: number): boolean {
  const near = grown([...point, 0, 0], radius);
  if (!reaches(shape, near)) return false;
  const { body, box, style } = shape;
  const [x, y] = [point[0] - box[0], point[1] - box[1]];
  const isInside =
    body.kind === 'ellipse'
      ? Math.hypot((2 * x) / box[2] - 1, (2 * y) / box[3] - 1) <= 1
      : contains(normalised(box), [...point, 0, 0]);
  const isFilled = (body.kind === 'rectangle' || body.kind === 'ellipse') && style[2] === 1;
  if (isInside && (isFilled || body.kind === 'text' || body.kind === 'image')) return true;
  const reach = radius + lineWidthOf(shape) / 2;
  return lineOf(shape).some((to, at, line) => distanceTo([x, y], line[at - 1] ?? to, to) <= reach);
}

function distanceTo(point: Point, from: Point, to: Point): number {
  const [x, y, across, down] = between(from, to);
  const along = ((point[0] - x) * across + (point[1] - y) * down) / (across ** 2 + down ** 2 || 1);
  const part = clamp(along, 0, 1);
  return Math.hypot(x + part * across - point[0], y + part * down - point[1]);
}

/** Moves and scales a shape as the frame around it changes from `from` to `to`. */
export function fitted(shape: Shape, from: Box, to: Box): Shape {
  const [x, y, width, height] = shape.box;
  const [across, down] = [from[2] === 0 ? 1 : to[2] / from[2], from[3] === 0 ? 1 : to[3] / from[3]];
  const [left, top] = [to[0] + (x - from[0]) * across, to[1] + (y - from[1]) * down];
  return { ...shape, box: storedBox([left, top, width * across, height * down]) };
}

export function moved(shape: Shape, across: number, down: number): Shape {
  const [x, y, width, height] = shape.box;
  return { ...shape, box: storedBox([x + across, y + down, width, height]) };
}
