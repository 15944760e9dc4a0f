// The translated texts of broadcasts.

import english from '../../../messages/en/broadcasts.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('broadcasts', english);
