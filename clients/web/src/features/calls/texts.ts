// The translated texts that are shown during a call.

import english from '../../../messages/en/in-call.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('in-call', english);
