// The translated texts of albums and the photo viewer.

import english from '../../../../messages/en/albums.json' with { type: 'json' };
import { texts } from '../../../platform/language/texts.ts';

export const t = texts('albums', english);
