// The translated texts of the welcome page.

import english from '../../../../messages/en/welcome.json' with { type: 'json' };
import { texts } from '../../../platform/language/texts.ts';

export const t = texts('welcome', english);
