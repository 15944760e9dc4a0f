// Declares the record kind of the whiteboard.

import { bytesUpTo, map } from '../../encoding/schema.ts';
import { BOARD_UPDATE_BYTES_MAX } from '../../limits.ts';
import { v } from './kind.ts';
import { CHANGE } from './meaning.ts';

export const BOARD_KINDS = {
  /** Carries one change of the whiteboard. Only programs that show the whiteboard decode `update`. */
  board: {
    ...CHANGE,
    counted: 'always',
    tag: 'board',
    body: map({ v, update: bytesUpTo(BOARD_UPDATE_BYTES_MAX, 1) }),
    isContent: true,
  },
} as const;
