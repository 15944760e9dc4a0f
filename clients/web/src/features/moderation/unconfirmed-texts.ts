import english from '../../../messages/en/unconfirmed.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('unconfirmed', english);
