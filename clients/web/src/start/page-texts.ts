import english from '../../messages/en/page.json' with { type: 'json' };
import { texts } from '../platform/language/texts.ts';

export const t = texts('page', english);
