// The translated texts for selecting messages.

import english from '../../../messages/en/selecting.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('selecting', english);
