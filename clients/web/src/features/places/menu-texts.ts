// These are apart from the other texts, because the first load has them.

import english from '../../../messages/en/places-menu.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const inMenu = texts('places-menu', english);
