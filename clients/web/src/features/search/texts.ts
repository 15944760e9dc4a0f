import english from '../../../messages/en/search.json' with { type: 'json' };
import { texts } from '../../language/texts.ts';

export const t = texts('search', english);
