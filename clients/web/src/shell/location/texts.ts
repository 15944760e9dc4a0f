import english from '../../../messages/en/location.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('location', english);
