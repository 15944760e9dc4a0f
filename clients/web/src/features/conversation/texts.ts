import english from '../../../messages/en/conversation.json' with { type: 'json' };
import { texts } from '../../language/texts.ts';

export const t = texts('conversation', english);
