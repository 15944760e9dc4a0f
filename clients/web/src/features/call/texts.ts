import english from '../../../messages/en/call.json' with { type: 'json' };
import { texts } from '../../language/texts.ts';

export const t = texts('call', english);
