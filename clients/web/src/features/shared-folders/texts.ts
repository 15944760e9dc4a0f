// The translated texts of shared folders.

import english from '../../../messages/en/shared-folders.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('shared-folders', english);
