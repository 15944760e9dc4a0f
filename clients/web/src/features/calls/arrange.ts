// Lays out the tiles of a call. Each tile keeps the aspect ratio of its picture, so that nothing is cut off.

export interface Size {
  readonly width: number;
  readonly height: number;
}

/** `x` is measured from the side at which lines of text begin, which is the right in a right-to-left language. */
export interface Box extends Size {
  readonly x: number;
  readonly y: number;
}

/** A tile's aspect ratio, as width divided by height. The ratio is undefined for a tile without a picture. */
export type AspectRatio = number | undefined;

interface Block extends Size {
  readonly boxes: readonly Box[];
}

const GAP_PX = 8;
/** The strip of small tiles gets at least this fraction of the area, and is at least wide enough for a name. */
const STRIP_SHARE = 0.2;
const STRIP_WIDTH_PX = 120;
/** A small tile has at most this fraction of the large tile's area. */
const SMALL_SHARE = 0.4;
/** The size of the small tile in the corner, if it is square, as a fraction of the layout's shorter side. */
const CORNER_SHARE = 0.3;

/** The aspect ratio of a large tile without a picture. A fixed ratio leaves space for the small tiles. */
const AVATAR_ASPECT_RATIO = 4 / 3;

/**
 * Returns a box for each aspect ratio in `shapes`, in the same order. `large` is the index of the large tile; without
 * it, all tiles have the same height.
 */
export function arrange(
  area: Size,
  shapes: readonly AspectRatio[],
  large?: number,
): readonly Box[] {
  if (large === undefined) return centred(pack(area, shapes), area);
  const others = shapes.toSpliced(large, 1);
  const [main, ...rest] =
    others.length > 1
      ? centred(withStrip(area, shapes[large] ?? AVATAR_ASPECT_RATIO, others), area)
      : [
          ...centred(fitted(area, shapes[large]), area),
          ...others.map((shape) => inCorner(area, shape)),
        ];
  return main === undefined ? [] : rest.toSpliced(large, 0, main);
}

/** A tile without a picture fills the whole area. */
function fitted(area: Size, shape: AspectRatio): Block {
  const width = shape === undefined ? area.width : Math.min(area.width, area.height * shape);
  const size = { width, height: shape === undefined ? area.height : width / shape };
  return { ...size, boxes: [{ x: 0, y: 0, ...size }] };
}

function inCorner(area: Size, shape: AspectRatio = 1): Box {
  const height = (CORNER_SHARE * Math.min(area.width, area.height)) / Math.sqrt(shape);
  const width = height * shape;
  return { x: area.width - width - GAP_PX, y: area.height - height - GAP_PX, width, height };
}

/** The small tiles go below or beside the large tile, whichever leaves the large tile more space. */
function withStrip(area: Size, shape: number, others: readonly AspectRatio[]): Block {
  const stripWidth = Math.max(STRIP_WIDTH_PX, area.width * STRIP_SHARE);
  const left = fitted({ ...area, width: Math.max(0, area.width - stripWidth - GAP_PX) }, shape);
  const above = fitted({ ...area, height: area.height * (1 - STRIP_SHARE) - GAP_PX }, shape);
  const isBeside = areaOf(left) > areaOf(above);
  const main = isBeside ? left : above;
  const [x, y] = isBeside ? [main.width + GAP_PX, 0] : [0, main.height + GAP_PX];
  const free = { width: area.width - x, height: area.height - y };
  const strip = pack(free, others, areaOf(main) * SMALL_SHARE);
  const width = Math.max(main.width, x + strip.width);
  const height = Math.max(main.height, y + strip.height);
  const first = centred(main, isBeside ? { width: main.width, height } : { ...main, width });
  const rest = centred(strip, { width: width - x, height: height - y });
  return { width, height, boxes: [...first, ...moved(rest, x, y)] };
}

/** Tries every number of tiles per row, and returns the layout whose smallest tile is largest. */
function pack(
  area: Size,
  shapes: readonly AspectRatio[],
  areaMax = Number.POSITIVE_INFINITY,
): Block {
  const squared = shapes.map((shape) => shape ?? 1);
  const smallest = ({ boxes }: Block) => Math.min(...boxes.map(areaOf));
  const tried = shapes.map((_, at) => inRows(area, squared, shapes.length - at, areaMax));
  return tried.reduce((best, next) => (smallest(next) > smallest(best) ? next : best));
}

function inRows(area: Size, shapes: readonly number[], perRow: number, areaMax: number): Block {
  const rows = Array.from({ length: Math.ceil(shapes.length / perRow) }, (_, at) =>
    shapes.slice(at * perRow, (at + 1) * perRow),
  );
  const gaps = (count: number) => (count - 1) * GAP_PX;
  const sum = (row: readonly number[]) => row.reduce((a, b) => a + b, 0);
  const limits = [
    (area.height - gaps(rows.length)) / rows.length,
    Math.sqrt(areaMax / Math.max(...shapes)),
    ...rows.map((row) => (area.width - gaps(row.length)) / sum(row)),
  ];
  const height = Math.max(0, Math.min(...limits));
  const widthOf = (row: readonly number[]) => height * sum(row) + gaps(row.length);
  const width = Math.max(...rows.map(widthOf));
  const boxes = rows.flatMap((row, line) =>
    row.map((shape, at) => ({
      x: (width - widthOf(row)) / 2 + height * sum(row.slice(0, at)) + at * GAP_PX,
      y: line * (height + GAP_PX),
      width: height * shape,
      height,
    })),
  );
  return { width, height: height * rows.length + gaps(rows.length), boxes };
}

function centred({ boxes, width, height }: Block, area: Size): readonly Box[] {
  return moved(boxes, (area.width - width) / 2, (area.height - height) / 2);
}

function moved(boxes: readonly Box[], x: number, y: number): readonly Box[] {
  return boxes.map((box) => ({ ...box, x: box.x + x, y: box.y + y }));
}

const areaOf = ({ width, height }: Size) => width * height;
