// The translated texts of "My devices".

import english from '../../../messages/en/own-devices.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('own-devices', english);
