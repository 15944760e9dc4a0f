// The translated texts of the conversation pane.

import english from '../../../messages/en/conversation.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('conversation', english);
