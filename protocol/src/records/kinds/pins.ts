// What owners say about a message.

import { map } from '../../encoding/shape.ts';
import { id, on, v } from './kind.ts';

export const PINS_KINDS = {
  pin: { body: map({ v, of: id, on }), isNote: true, isState: true },
  important: { body: map({ v, of: id, on }), isNote: true, isState: true },
  confirm: { body: map({ v, of: id, on }), isNote: true, isState: true },
} as const;
