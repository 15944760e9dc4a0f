// The translated texts about always-on devices.

import english from '../../../messages/en/always-on.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('always-on', english);
