// The translated texts of the search.

import english from '../../../messages/en/search.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('search', english);
