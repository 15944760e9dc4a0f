// The translated texts about giving other apps access to a pool.

import english from '../../../messages/en/apps.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('apps', english);
