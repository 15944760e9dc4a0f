// Exports a board as a PNG or SVG file. Both formats use the light palette on white, whatever the theme.

import { boundsOf, grown, lineWidthOf, normalised, unionOf } from '../model/geometry.ts';
import type { Box, Shape } from '../model/shape.ts';
import { fileOf, type Images } from './images.ts';
import {
  BASELINE_PIXELS,
  FILL_OPACITY,
  FONT_FAMILY,
  FONT_PIXELS,
  isFilled,
  LINE_PIXELS,
  PALETTES,
  pathOf,
  rounded,
  textScaleOf,
} from './outline.ts';
import { applyCamera, paint } from './painter.ts';

const MARGIN_PIXELS = 24;
/** Safari cannot create a canvas larger than 4096 by 4096 pixels. */
const PNG_SIDE_MAX = 4_096;
const PNG_SCALE = 2;
const WORK_MS_MAX = 20;

function pageOf(shapes: readonly Shape[]): Box {
  return grown(unionOf(shapes.map(boundsOf)) ?? [0, 0, 0, 0], MARGIN_PIXELS);
}

/** Yields the shapes, and pauses from time to time so that the page stays responsive. */
async function* withPauses(shapes: readonly Shape[]): AsyncIterable<Shape> {
  let untilMs = performance.now() + WORK_MS_MAX;
  for (const shape of shapes) {
    yield shape;
    if (performance.now() < untilMs) continue;
    await new Promise((resolve) => setTimeout(resolve));
    untilMs = performance.now() + WORK_MS_MAX;
  }
}

export async function toPng(shapes: readonly Shape[], images: Images): Promise<Blob> {
  const [x, y, across, down] = pageOf(shapes);
  const zoom = Math.min(PNG_SCALE, PNG_SIDE_MAX / Math.max(across, down));
  const size = { width: Math.round(across * zoom) || 1, height: Math.round(down * zoom) || 1 };
  const canvas = Object.assign(document.createElement('canvas'), size);
  const context = canvas.getContext('2d');
  if (context === null) throw new Error('the browser has no canvas for the export');
  context.fillStyle = 'white';
  context.fillRect(0, 0, size.width, size.height);
  applyCamera(context, { x: x + across / 2, y: y + down / 2, zoom, ...size });
  for await (const shape of withPauses(shapes)) {
    if (shape.body.kind === 'image') await images.loaded(shape.body);
    paint(context, shape, zoom, { palette: PALETTES.light, images });
  }
  const png = await new Promise<Blob | null>((resolve) => canvas.toBlob(resolve));
  if (png === null) throw new Error('the browser could not write the PNG file');
  return png;
}

/** `get` reads the images' data from the board. Each image is embedded once, however many shapes show it. */
export async function toSvg(shapes: readonly Shape[], get: (key: string) => unknown) {
  const [x, y, width, height] = pageOf(shapes).map(rounded);
  const size = `width="${width}" height="${height}"`;
  const parts = [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="${x} ${y} ${width} ${height}" ${size} stroke-linecap="round" stroke-linejoin="round">`,
    `<rect x="${x}" y="${y}" ${size} fill="#fff"/>`,
  ];
  const written = new Set<string>();
  for await (const shape of withPauses(shapes)) {
    const { body } = shape;
    const file = body.kind === 'image' && !written.has(body.image) && fileOf(body, get);
    if (file) {
      written.add(body.image);
      const data = btoa(Array.from(file.bytes, (byte) => String.fromCharCode(byte)).join(''));
      parts.push(
        `<defs><image id="i${body.image}" width="1" height="1" preserveAspectRatio="none" href="data:${file.type};base64,${data}"/></defs>`,
      );
    }
    parts.push(elementOf(shape));
  }
  const lines = [...parts, '</svg>'].map((part) => `${part}\n`);
  return new Blob(lines, { type: 'image/svg+xml' });
}

function elementOf(shape: Shape): string {
  const { body, box } = shape;
  const color = PALETTES.light[shape.style[0]];
  const [x, y, width, height] = normalised(box);
  if (body.kind === 'image') {
    return `<use href="#i${body.image}" transform="translate(${x} ${y}) scale(${width} ${height})"/>`;
  }
  if (body.kind === 'text') {
    const lines = body.text.split('\n').map((line, at) => {
      return `<tspan x="0" y="${BASELINE_PIXELS + at * LINE_PIXELS}">${escaped(line)}</tspan>`;
    });
    const place = `translate(${x} ${y}) scale(${textScaleOf(shape, body.text)})`;
    return `<text transform="${place}" fill="${color}" font-family="${FONT_FAMILY}" font-size="${FONT_PIXELS}" xml:space="preserve">${lines.join('')}</text>`;
  }
  const path = `<path transform="translate(${box[0]} ${box[1]})" d="${pathOf(shape)}"`;
  if (body.kind === 'pen') return `${path} fill="${color}"/>`;
  const fill = isFilled(shape) ? `fill="${color}" fill-opacity="${FILL_OPACITY}"` : 'fill="none"';
  return `${path} ${fill} stroke="${color}" stroke-width="${lineWidthOf(shape)}"/>`;
}

/** Escapes a text for XML. Control characters become spaces, because XML cannot represent most of them. */
function escaped(text: string): string {
  return text
    .toWellFormed()
    .replace(/[\p{Cc}\p{Noncharacter_Code_Point}]/gu, ' ')
    .replace(/[&<>]/g, (character) => `&#${character.charCodeAt(0)};`);
}
