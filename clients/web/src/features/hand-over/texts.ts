import english from '../../../messages/en/nearby.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('nearby', english);
