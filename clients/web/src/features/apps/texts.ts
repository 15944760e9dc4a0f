// The translated texts about other apps and their passes.

import english from '../../../messages/en/apps.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('apps', english);
