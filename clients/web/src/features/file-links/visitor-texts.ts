import english from '../../../messages/en/visitor.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('visitor', english);
