// The colours, fonts and paths of shapes, which both the canvas and the SVG export use.

import { getStroke } from 'perfect-freehand';
import { arrowHeadOf, lineWidthOf, pointsOf } from '../model/geometry.ts';
import { PRESSURE_MAX, type Shape } from '../model/shape.ts';

/** The colours are in the order of COLORS. Each colour has a contrast of at least 4.5:1 against its background. */
export const PALETTES = {
  light: ['#10242b', '#c4361e', '#a85c00', '#0b7a5c', '#1c64c8', '#7346c4'],
  dark: ['#e6f0ee', '#ff9479', '#f5c35b', '#4ade9a', '#7db8ff', '#c3adff'],
} as const;
export const FILL_OPACITY = 0.18;
/**
 * An exported SVG file is usually opened where the Inter font is missing. The fallback is Arial, because Arial is no
 * wider than Inter.
 */
export const FONT_FAMILY = 'Inter, Arial, sans-serif';
/** Text is set at this size, and scaled to its box. */
export const FONT_PIXELS = 20;
export const LINE_PIXELS = 25;
/** The distance from the top of a line of text to its baseline. */
export const BASELINE_PIXELS = 19.75;
const CORNER_RADIUS = 12;

export const rounded = (value: number): number => Math.round(value * 100) / 100;

/** The SVG path of a shape, relative to the x and y of its box. A pen's path is filled; all others are stroked. */
export function pathOf(shape: Shape): string {
  const [, , width, height] = shape.box;
  switch (shape.body.kind) {
    case 'pen':
      return penPath(shape, shape.body.steps, shape.body.pressures);
    case 'line':
      return `M0 0L${width} ${height}`;
    case 'arrow': {
      const head = Math.min(arrowHeadOf(shape), Math.hypot(width, height) / 2);
      const [one, other] = [-0.45, 0.45].map((turn) => {
        const angle = Math.atan2(height, width) + turn;
        return `${rounded(width - head * Math.cos(angle))} ${rounded(height - head * Math.sin(angle))}`;
      });
      return `M0 0L${width} ${height}M${one}L${width} ${height}L${other}`;
    }
    case 'ellipse': {
      const arc = `A${Math.abs(width / 2)} ${Math.abs(height / 2)} 0 1 0`;
      return `M0 ${height / 2}${arc} ${width} ${height / 2}${arc} 0 ${height / 2}Z`;
    }
    case 'rectangle':
    case 'text':
    case 'image':
      return rectanglePath(width, height);
  }
}

function rectanglePath(width: number, height: number): string {
  const [w, h] = [Math.abs(width), Math.abs(height)];
  const r = rounded(Math.min(CORNER_RADIUS, w / 4, h / 4));
  const [across, down] = [rounded(w - 2 * r), rounded(h - 2 * r)];
  const corner = (x: number, y: number) => `a${r} ${r} 0 0 1 ${x * r} ${y * r}`;
  const start = `M${Math.min(0, width) + r} ${Math.min(0, height)}`;
  return `${start}h${across}${corner(1, 1)}v${down}${corner(-1, 1)}h${-across}${corner(-1, -1)}v${-down}${corner(1, -1)}z`;
}

function penPath(shape: Shape, steps: readonly number[], pressures: readonly number[]): string {
  const points = pointsOf(steps, shape.box[2], shape.box[3]).map(([x, y], at) => {
    return [x, y, (pressures[at] ?? PRESSURE_MAX / 2) / PRESSURE_MAX];
  });
  const outline = getStroke(points, {
    size: 1.6 * lineWidthOf(shape),
    thinning: 0.45,
    smoothing: 0.5,
    streamline: 0.35,
    simulatePressure: pressures.length === 0,
    last: true,
  });
  const curves = outline.map(([x = 0, y = 0], at) => {
    const [nextX = 0, nextY = 0] = outline[(at + 1) % outline.length] ?? [];
    return [x, y, (x + nextX) / 2, (y + nextY) / 2].map(rounded).join(' ');
  });
  const [x = 0, y = 0] = outline[0] ?? [];
  return `M${rounded(x)} ${rounded(y)}Q${curves.join(' ')}Z`;
}

export function isFilled({ body, style }: Shape): boolean {
  return style[2] === 1 && (body.kind === 'rectangle' || body.kind === 'ellipse');
}

/** Returns the factor by which a text is scaled to fill the height of its box. */
export function textScaleOf({ box }: Shape, text: string): number {
  return Math.abs(box[3]) / (text.split('\n').length * LINE_PIXELS);
}
