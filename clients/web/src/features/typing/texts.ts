// The translated texts of the typing indicator.

import english from '../../../messages/en/typing.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('typing', english);
