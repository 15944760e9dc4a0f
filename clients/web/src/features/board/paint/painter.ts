// Paints shapes on a canvas.

import type { Camera } from '../model/camera.ts';
import { lineWidthOf, normalised, pointsOf } from '../model/geometry.ts';
import type { Body, Shape } from '../model/shape.ts';
import type { Images } from './images.ts';
import {
  BASELINE_PIXELS,
  FILL_OPACITY,
  FONT_FAMILY,
  FONT_PIXELS,
  isFilled,
  LINE_PIXELS,
  pathOf,
  textScaleOf,
} from './outline.ts';

const FONT = `${FONT_PIXELS}px ${FONT_FAMILY}`;
/** A shape that is smaller than this on the screen is painted as a dot. */
const DOT_PIXELS = 4;
/** A stroke that is thinner than this on the screen is painted as a plain line, which is far faster than its outline. */
const HAIRLINE_PIXELS = 0.75;

/** Caches the paths of pen strokes. The key is the body, which stays the same object while a shape is moved. */
const penPaths = new WeakMap<Body, { readonly size: string; readonly path: Path2D }>();

export interface Appearance {
  readonly palette: readonly string[];
  readonly images: Pick<Images, 'get'>;
}

/** Makes a context paint in the coordinates of the board. */
export function applyCamera(context: CanvasRenderingContext2D, camera: Camera): void {
  const { width, height } = context.canvas;
  const scale = (camera.zoom * width) / camera.width;
  const [left, top] = [width / 2 - camera.x * scale, height / 2 - camera.y * scale];
  context.setTransform(scale, 0, 0, scale, left, top);
  Object.assign(context, { lineCap: 'round', lineJoin: 'round', font: FONT, direction: 'ltr' });
}

/** Clears a canvas, and sizes it to the screen in device pixels. */
export function clear(context: CanvasRenderingContext2D, camera: Camera): void {
  const { canvas } = context;
  const width = Math.round(camera.width * devicePixelRatio);
  const height = Math.round(camera.height * devicePixelRatio);
  if (canvas.width !== width || canvas.height !== height) Object.assign(canvas, { width, height });
  context.resetTransform();
  context.clearRect(0, 0, width, height);
  applyCamera(context, camera);
}

function isDot({ box }: Shape, zoom: number): boolean {
  return Math.max(Math.abs(box[2]), Math.abs(box[3]), 8) * zoom < DOT_PIXELS;
}

/**
 * Estimates the cost of painting a shape; a rectangle costs 1. Measuring the time would not work, because a canvas
 * defers most of the work.
 */
export function costOf(shape: Shape, zoom: number): number {
  const { body } = shape;
  if (isDot(shape, zoom)) return 0.1;
  if (body.kind === 'pen') return 1 + body.steps.length / 40;
  return body.kind === 'text' ? 1 + body.text.length / 20 : body.kind === 'image' ? 20 : 1;
}

export function paint(
  context: CanvasRenderingContext2D,
  shape: Shape,
  zoom: number,
  appearance: Appearance,
) {
  const { body, box } = shape;
  const color = appearance.palette[shape.style[0]] ?? '';
  context.fillStyle = color;
  if (isDot(shape, zoom)) {
    const [x, y, width, height] = normalised(box);
    context.fillRect(x, y, Math.max(width, 1 / zoom), Math.max(height, 1 / zoom));
    return;
  }
  context.save();
  if (body.kind === 'text') paintText(context, shape, body.text);
  else if (body.kind === 'image') {
    const image = appearance.images.get(body);
    if (image === undefined) context.globalAlpha = FILL_OPACITY;
    if (image === undefined) context.fillRect(...normalised(box));
    else context.drawImage(image, ...normalised(box));
  } else {
    context.translate(box[0], box[1]);
    context.strokeStyle = color;
    context.lineWidth = lineWidthOf(shape);
    if (body.kind !== 'pen') paintLine(context, shape);
    else if (context.lineWidth * zoom >= HAIRLINE_PIXELS) context.fill(penPathOf(shape));
    else paintHairline(context, shape, body.steps, zoom);
  }
  context.restore();
}

/** Skips each point that is less than a screen pixel from the previous point. */
function paintHairline(
  context: CanvasRenderingContext2D,
  { box }: Shape,
  steps: readonly number[],
  zoom: number,
): void {
  const points = pointsOf(steps, box[2], box[3]);
  let last = points[0] ?? [0, 0];
  context.beginPath();
  context.moveTo(...last);
  for (const point of points) {
    const isNear = (Math.abs(point[0] - last[0]) + Math.abs(point[1] - last[1])) * zoom < 1;
    if (isNear && point !== points.at(-1)) continue;
    context.lineTo(...point);
    last = point;
  }
  context.stroke();
}

function paintLine(context: CanvasRenderingContext2D, shape: Shape): void {
  const path = new Path2D(pathOf(shape));
  context.stroke(path);
  context.globalAlpha = FILL_OPACITY;
  if (isFilled(shape)) context.fill(path);
}

function paintText(context: CanvasRenderingContext2D, shape: Shape, text: string): void {
  const [x, y, width] = normalised(shape.box);
  const scale = textScaleOf(shape, text);
  context.translate(x, y);
  context.scale(scale, scale);
  for (const [at, line] of text.split('\n').entries()) {
    context.fillText(line, 0, BASELINE_PIXELS + at * LINE_PIXELS, width / scale + 1);
  }
}

function penPathOf(shape: Shape): Path2D {
  const size = `${shape.box[2]} ${shape.box[3]} ${shape.style[1]}`;
  const known = penPaths.get(shape.body);
  if (known?.size === size) return known.path;
  const path = new Path2D(pathOf(shape));
  penPaths.set(shape.body, { size, path });
  return path;
}

let measuring: CanvasRenderingContext2D | null | undefined;

/** Returns the width and height of a text before scaling. */
export function measureText(text: string): readonly [number, number] {
  measuring ??= document.createElement('canvas').getContext('2d');
  if (measuring) measuring.font = FONT;
  const widths = text.split('\n').map((line) => measuring?.measureText(line).width ?? 0);
  return [Math.max(...widths), widths.length * LINE_PIXELS];
}
