// The translated texts of ringing calls.

import english from '../../../messages/en/ringing.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('ringing', english);
