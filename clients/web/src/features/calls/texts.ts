import english from '../../../messages/en/in-call.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('in-call', english);
