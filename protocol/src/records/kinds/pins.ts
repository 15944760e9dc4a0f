// Declares the record kinds with which owners pin a message, mark it as important, or ask for confirmation.

import { map } from '../../encoding/schema.ts';
import { id, on, v } from './kind.ts';
import { CHANGE } from './meaning.ts';

export const PINS_KINDS = {
  pin: { ...CHANGE, body: map({ v, of: id, on }), isRelation: true, isState: true },
  important: { ...CHANGE, body: map({ v, of: id, on }), isRelation: true, isState: true },
  confirm: { ...CHANGE, body: map({ v, of: id, on }), isRelation: true, isState: true },
} as const;
