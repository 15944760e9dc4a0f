import english from '../../../messages/en/pools.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('pools', english);
