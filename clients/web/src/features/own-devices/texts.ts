import english from '../../../messages/en/own-pool.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('own-pool', english);
