// The translated texts for pasting an invite link, or moving it to another app.

import english from '../../../messages/en/ways-in.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('ways-in', english);
