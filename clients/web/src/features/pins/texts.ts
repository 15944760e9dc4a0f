import english from '../../../messages/en/marked.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('marked', english);
