import english from '../../../messages/en/introduction.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('introduction', english);
