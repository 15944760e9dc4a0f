// The translated texts of imported chats.

import english from '../../../messages/en/imported-chat.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('imported-chat', english);
