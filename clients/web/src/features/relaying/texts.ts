import english from '../../../messages/en/relaying.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('relaying', english);
