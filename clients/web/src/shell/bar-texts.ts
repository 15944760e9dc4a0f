import english from '../../messages/en/bars.json' with { type: 'json' };
import { texts } from '../platform/language/texts.ts';

export const t = texts('bars', english);
