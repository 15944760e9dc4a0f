// Draws the tray's icon, which is a simplified logo. The icon is grey while offline, has two bars while paused, a dot
// for unread messages or warnings, and a badge for the state of shared folders.

import type { Appearance } from './icon-messages.ts';
import type { SyncState } from './sync-state.ts';

export const ICON_PIXELS = 64;

type Colour = readonly [red: number, green: number, blue: number];
/** Returns the signed distance of a point from the shape's edge, which is negative inside the shape. */
type Shape = (x: number, y: number) => number;

const TEAL: Colour = [15, 118, 110];
const GREY: Colour = [113, 113, 122];
const WHITE: Colour = [240, 253, 250];
const RED: Colour = [239, 68, 68];
const GREEN: Colour = [22, 163, 74];
const BLUE: Colour = [37, 99, 235];
const AMBER: Colour = [217, 119, 6];

const box =
  (remaining: number, top: number, right: number, bottom: number, radius: number): Shape =>
  (x, y) =>
    Math.hypot(Math.max(remaining - x, 0, x - right), Math.max(top - y, 0, y - bottom)) - radius;
const circle = (x: number, y: number, radius: number) => box(x, y, x, y, radius);
const wave: Shape = (x, y) =>
  Math.max(Math.abs(y - 46 + 4 * Math.sin(((x - 8) * Math.PI) / 16)) - 3.5, 8 - x, x - 56);
const stroke =
  (fromX: number, fromY: number, toX: number, toY: number): Shape =>
  (x, y) => {
    const [width, height] = [toX - fromX, toY - fromY];
    const along = ((x - fromX) * width + (y - fromY) * height) / (width ** 2 + height ** 2);
    const share = Math.min(1, Math.max(0, along));
    return Math.hypot(x - fromX - share * width, y - fromY - share * height) - 2.3;
  };
const openRing: Shape = (x, y) =>
  Math.max(Math.abs(Math.hypot(x - 46, y - 46) - 8) - 2.3, Math.min(x - 48, 47 - y));

type Badge = readonly [Colour, ...Shape[]];

const EXCLAMATION: Badge = [AMBER, stroke(46, 37, 46, 47), circle(46, 54, 2.6)];
const ROUND_ARROW: Badge = [BLUE, openRing, stroke(46, 34, 51, 38), stroke(51, 38, 46, 42)];
const CLOCK: Badge = [GREY, stroke(45, 37, 45, 47), stroke(45, 47, 53, 50)];
/** The badges differ in shape as well as colour, for people who cannot tell the colours apart. */
const BADGES: Readonly<Record<SyncState, Badge>> = {
  upToDate: [GREEN, stroke(38, 47, 44, 52), stroke(44, 52, 54, 40)],
  syncing: ROUND_ARROW,
  sending: ROUND_ARROW,
  waiting: CLOCK,
  unsent: CLOCK,
  unchecked: CLOCK,
  notBackedUp: EXCLAMATION,
  paused: [GREY, stroke(41, 40, 41, 52), stroke(51, 40, 51, 52)],
  incomplete: EXCLAMATION,
  needsYou: EXCLAMATION,
};

/** Returns the pixels as RGBA, four bytes per pixel. */
export function drawIcon({ isOnline, isPaused, hasUpdates, sync }: Appearance): Buffer {
  const marks = isPaused
    ? [box(20, 12, 22, 31, 3), box(33, 12, 35, 31, 3)]
    : [circle(23, 23, 8), circle(42, 27, 5)];
  const layers: (readonly [Shape, Colour])[] = [
    [box(16, 16, 48, 48, 16), isOnline ? TEAL : GREY],
    ...[wave, ...marks].map((shape) => [shape, WHITE] as const),
  ];
  if (hasUpdates) layers.push([circle(49, 15, 15), WHITE], [circle(49, 15, 12), RED]);
  if (sync !== undefined) {
    const [colour, ...signs] = BADGES[sync];
    layers.push([circle(46, 46, 18), WHITE], [circle(46, 46, 15.5), colour]);
    layers.push(...signs.map((shape) => [shape, WHITE] as const));
  }
  const pixels = Buffer.alloc(4 * ICON_PIXELS ** 2);
  for (const [shape, colour] of layers) {
    for (let at = 0; at < ICON_PIXELS ** 2; at++) {
      const distance = shape((at % ICON_PIXELS) + 0.5, Math.floor(at / ICON_PIXELS) + 0.5);
      const cover = Math.min(1, 0.5 - distance);
      if (cover > 0) paint(pixels.subarray(4 * at, 4 * at + 4), colour, cover);
    }
  }
  return pixels;
}

function paint(pixel: Buffer, colour: Colour, cover: number): void {
  const below = ((pixel[3] ?? 0) / 255) * (1 - cover);
  const mixed = colour.map((it, at) => (it * cover + (pixel[at] ?? 0) * below) / (cover + below));
  pixel.set([...mixed, 255 * (cover + below)]);
}
