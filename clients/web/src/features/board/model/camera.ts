// The camera, which determines the area of the board that is on the screen.

import { BOARD_DISTANCE_MAX } from '@rockpool/protocol/limits';
import { clamp, middleOf } from './geometry.ts';
import type { Box, Point } from './shape.ts';

const ZOOM_MIN = 0.05;
const ZOOM_MAX = 8;
/** When the camera zooms to fit a box, the box fills this fraction of the screen, so that no toolbar covers it. */
const FITTED_SHARE = 0.75;

export interface Camera {
  /** `x` and `y` are the point of the board that is in the middle of the screen. */
  readonly x: number;
  readonly y: number;
  readonly zoom: number;
  /** The size of the screen, in CSS pixels. */
  readonly width: number;
  readonly height: number;
}

export function toBoard({ x, y, zoom, width, height }: Camera, point: Point): Point {
  return [x + (point[0] - width / 2) / zoom, y + (point[1] - height / 2) / zoom];
}

export function toScreen({ x, y, zoom, width, height }: Camera, point: Point): Point {
  return [(point[0] - x) * zoom + width / 2, (point[1] - y) * zoom + height / 2];
}

export function areaOf(camera: Camera): Box {
  return [...toBoard(camera, [0, 0]), camera.width / camera.zoom, camera.height / camera.zoom];
}

/** Moves the camera by a distance in screen pixels. */
export function panned(camera: Camera, across: number, down: number): Camera {
  const onBoard = (value: number) => clamp(value, -BOARD_DISTANCE_MAX, BOARD_DISTANCE_MAX);
  const { x, y, zoom } = camera;
  return { ...camera, x: onBoard(x + across / zoom), y: onBoard(y + down / zoom) };
}

/** Zooms so that the point of the board at the screen position `at` stays in place. */
export function zoomed(camera: Camera, factor: number, at?: Point): Camera {
  const next = { ...camera, zoom: clamp(camera.zoom * factor, ZOOM_MIN, ZOOM_MAX) };
  if (at === undefined) return next;
  const [x, y] = toScreen(next, toBoard(camera, at));
  return panned(next, x - at[0], y - at[1]);
}

/** Centres the camera on a box, and zooms to fit it, but not beyond 100 %. */
export function fittedTo(camera: Camera, box: Box): Camera {
  const [x, y] = middleOf(box);
  const space = Math.min(camera.width / (box[2] || 1), camera.height / (box[3] || 1));
  return { ...camera, x, y, zoom: clamp(space * FITTED_SHARE, ZOOM_MIN, 1) };
}

/** Pans just enough to bring the point on the screen, with a margin. */
export function pannedToShow(camera: Camera, point: Point): Camera {
  const [x, y] = toScreen(camera, point);
  const beyond = (value: number, side: number) => value - clamp(value, side * 0.15, side * 0.85);
  const [across, down] = [beyond(x, camera.width), beyond(y, camera.height)];
  return across === 0 && down === 0 ? camera : panned(camera, across, down);
}
