import english from '../../../messages/en/adapters.json' with { type: 'json' };
import { texts } from '../language/texts.ts';

export const t = texts('adapters', english);
