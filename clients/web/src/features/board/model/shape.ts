// The types of a whiteboard's shapes, and the checks for their stored values. Every shape has five fields, each under
// its own key, so that one person can move a shape while another changes its colour.

import {
  array,
  bytesUpTo,
  type Schema as Check,
  map,
  oneOf,
  type SchemaType,
  tuple,
  uint,
  union,
} from '@rockpool/protocol';
import { BOARD_DISTANCE_MAX } from '@rockpool/protocol/limits';

export const COLORS = ['ink', 'red', 'orange', 'green', 'blue', 'violet'] as const;
export const SIZES = ['thin', 'medium', 'thick'] as const;
export const POINTS_MAX = 1_500;
export const PRESSURE_MAX = 63;
export const TEXT_LENGTH_MAX = 2_000;
export const IMAGE_PIECES_MAX = 8;
export const IMAGE_PIECE_BYTES = 40 * 1024;
export const LAYER_MAX = 2 ** 40;
/** Positions are multiples of a quarter of a pixel. */
export const STEPS_PER_PIXEL = 4;

const ID = /^[0-9a-f]{12}$/;
const within =
  (max: number): Check<number> =>
  (value) =>
    typeof value === 'number' && Math.abs(value) <= max ? undefined : 'is out of range';
const id: Check<string> = (value) =>
  typeof value === 'string' && ID.test(value) ? undefined : 'is no id';
const text: Check<string> = (value) =>
  typeof value === 'string' && value.length <= TEXT_LENGTH_MAX ? undefined : 'is no text';
const position = within(BOARD_DISTANCE_MAX);
const length = within(2 * BOARD_DISTANCE_MAX);

const body = union('kind', {
  pen: map({
    kind: oneOf('pen'),
    /** The differences in x and y from each point to the next. The points are stretched to fill the box. */
    steps: array(within(2 * BOARD_DISTANCE_MAX * STEPS_PER_PIXEL), 2 * POINTS_MAX),
    /** One pressure for each point. Empty if the pressure is simulated from the speed. */
    pressures: array(uint(PRESSURE_MAX), POINTS_MAX),
  }),
  rectangle: map({ kind: oneOf('rectangle') }),
  ellipse: map({ kind: oneOf('ellipse') }),
  line: map({ kind: oneOf('line') }),
  arrow: map({ kind: oneOf('arrow') }),
  text: map({ kind: oneOf('text'), text }),
  image: map({ kind: oneOf('image'), image: id, pieces: uint(IMAGE_PIECES_MAX) }),
});
const box = tuple(position, position, length, length);
const style = tuple(uint(COLORS.length - 1), uint(SIZES.length - 1), oneOf(0, 1));

export type Body = SchemaType<typeof body>;
export type Point = readonly [x: number, y: number];
/** A line or arrow runs from (x, y) to (x + width, y + height). Width and height may be negative. */
export type Box = readonly [x: number, y: number, width: number, height: number];
export type Style = readonly [color: number, size: number, fill: 0 | 1];

export interface Shape {
  readonly id: string;
  readonly body: Body;
  readonly box: Box;
  readonly style: Style;
  /** Shapes with a higher layer cover those with a lower one. */
  readonly layer: number;
}

/**
 * New values for the board's map. The key of a shape's field is the field's letter followed by the shape's id. Images
 * are stored in pieces, and the key of a piece is its number followed by the image's id.
 */
export type Patch = ReadonlyMap<string, unknown>;
/** The intended state of some shapes, by shape id. An undefined value erases the shape. */
export type Draft = ReadonlyMap<string, Shape | undefined>;

export const ERASED = 'e';
export const LAYER = 'l';
export const BODY = 'b';
/**
 * An erased shape whose layer has this value is permanently deleted. Its records are retracted, so it is not offered
 * for restoring.
 */
export const DELETED = 0;
const FIELDS = [
  [BODY, 'body'],
  ['x', 'box'],
  ['s', 'style'],
  ['l', 'layer'],
] as const;
const CHECKS: Readonly<Record<string, Check<unknown>>> = {
  b: body,
  x: box,
  s: style,
  l: within(LAYER_MAX),
  [ERASED]: oneOf(0, 1),
};
const imagePieceSchema = bytesUpTo(IMAGE_PIECE_BYTES, 1);

export const idOf = (key: string): string => key.slice(1);
export const isPieceKey = (key: string): boolean => Number(key[0]) < IMAGE_PIECES_MAX;
export const newId = (): string => crypto.randomUUID().slice(-12);

export function isValid(key: string, value: unknown): boolean {
  const check = /^\d/.test(key) && isPieceKey(key) ? imagePieceSchema : CHECKS[key[0] ?? ''];
  return check !== undefined && ID.test(idOf(key)) && check(value) === undefined;
}

/**
 * Assembles a shape from its stored fields. Returns undefined if the shape is erased or one of its fields is missing.
 * `get` must return only validated values, because this function does not check them.
 */
export function shapeOf(id: string, get: (key: string) => unknown): Shape | undefined {
  return get(ERASED + id) === 1 ? undefined : shapeEvenIfErased(id, get);
}

export function isDeleted(id: string, get: (key: string) => unknown): boolean {
  return get(ERASED + id) === 1 && get(LAYER + id) === DELETED;
}

/** Returns the id of the image that a shape shows, even if the shape is deleted. */
export function imageOf(id: string, get: (key: string) => unknown): string | undefined {
  const body = get(BODY + id) as Body | undefined;
  return body?.kind === 'image' ? body.image : undefined;
}

/** All stored values of a shape, with the pieces of its image. */
export function contentOf(id: string, get: (key: string) => unknown): Patch {
  const image = imageOf(id, get);
  const pieces = image ? Array.from({ length: IMAGE_PIECES_MAX }, (_, at) => at + image) : [];
  const keys = [...pieces, ...FIELDS.map(([letter]) => letter + id)];
  return new Map(keys.flatMap((key) => (get(key) === undefined ? [] : [[key, get(key)] as const])));
}

/** Like `shapeOf`, but also returns a shape that is erased and can be restored. */
export function shapeEvenIfErased(id: string, get: (key: string) => unknown): Shape | undefined {
  const [body, box, style, layer] = FIELDS.map(([letter]) => get(letter + id));
  if ([body, box, style, layer].includes(undefined) || isDeleted(id, get)) return undefined;
  return { id, body, box, style, layer } as Shape;
}

/** Returns a patch with only those fields of the draft that differ from the stored shapes. */
export function patchOf(draft: Draft, stored: (id: string) => Shape | undefined): Patch {
  const patch = new Map<string, unknown>();
  for (const [id, shape] of draft) {
    const before = stored(id);
    if (shape === undefined && before !== undefined) patch.set(ERASED + id, 1);
    for (const [letter, field] of shape === undefined ? [] : FIELDS) {
      if (!isSame(shape?.[field], before?.[field])) patch.set(letter + id, shape?.[field]);
    }
  }
  return patch;
}

export function isSame(a: unknown, b: unknown): boolean {
  return a === b || JSON.stringify(a) === JSON.stringify(b);
}

export function isSameShape(a: Shape | undefined, b: Shape | undefined): boolean {
  return FIELDS.every(([, field]) => isSame(a?.[field], b?.[field]));
}
