import english from '../../../../messages/en/rules.json' with { type: 'json' };
import { texts } from '../../../platform/language/texts.ts';

export const t = texts('rules', english);
