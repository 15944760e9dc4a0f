// The texts about sharing a location that the page needs at its first load. The other texts are loaded on demand.

import english from '../../../messages/en/places-menu.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const inMenu = texts('places-menu', english);
