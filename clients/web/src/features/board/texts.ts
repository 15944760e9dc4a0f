// The translated texts of the whiteboard.

import english from '../../../messages/en/board.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('board', english);
