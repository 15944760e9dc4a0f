import english from '../../../messages/en/call.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('call', english);
