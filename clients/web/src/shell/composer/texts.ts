import english from '../../../messages/en/sending.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('sending', english);
