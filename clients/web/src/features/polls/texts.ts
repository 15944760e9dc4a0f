// The translated texts of polls.

import english from '../../../messages/en/polls.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('polls', english);
