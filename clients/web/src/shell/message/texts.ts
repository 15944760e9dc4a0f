// Provides the translated texts of the message components.

import english from '../../../messages/en/message.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('message', english);
