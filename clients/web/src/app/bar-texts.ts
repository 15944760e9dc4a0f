import english from '../../messages/en/bars.json' with { type: 'json' };
import { texts } from '../language/texts.ts';

export const t = texts('bars', english);
