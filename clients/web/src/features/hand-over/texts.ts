// The translated texts of the hand-over to somebody nearby.

import english from '../../../messages/en/hand-over.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('hand-over', english);
