import english from '../../../messages/en/broadcast.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('broadcast', english);
