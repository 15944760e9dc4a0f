// The translated texts of forwarding.

import english from '../../../messages/en/forwarding.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('forwarding', english);
