// Describes a shape and its position in words, for people who cannot see the board.

import { normalised } from '../model/geometry.ts';
import { COLORS, type Shape } from '../model/shape.ts';
import { t } from '../texts.ts';

export function describe({ body, box, style }: Shape): string {
  const [x = 0, y = 0, width = 0, height = 0] = normalised(box).map((it) => Math.round(it) + 0);
  const color = t(`color.${COLORS[style[0]] ?? 'ink'}`);
  if (body.kind === 'text') return t('describe.text', { text: body.text, color, x, y });
  if (body.kind === 'image') return t('describe.image', { x, y, width, height });
  const kind = t(`kind.${body.kind}`);
  if (body.kind !== 'line' && body.kind !== 'arrow') {
    return t('describe.shape', { kind, color, x, y, width, height });
  }
  const ends = [box[0], box[1], box[0] + box[2], box[1] + box[3]];
  const [fromX = 0, fromY = 0, toX = 0, toY = 0] = ends.map((it) => Math.round(it) + 0);
  return t('describe.line', { kind, color, fromX, fromY, toX, toY });
}
