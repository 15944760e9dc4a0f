// The translated texts of the less common welcome pages.

import english from '../../../../messages/en/other-welcomes.json' with { type: 'json' };
import { texts } from '../../../platform/language/texts.ts';

export const t = texts('other-welcomes', english);
