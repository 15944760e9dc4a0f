import english from '../../../messages/en/message.json' with { type: 'json' };
import { texts } from '../../language/texts.ts';

export const t = texts('message', english);
