// The translated texts about names and pictures.

import english from '../../../messages/en/profiles.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('profiles', english);
