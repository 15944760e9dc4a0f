import english from '../../../messages/en/archive.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('archive', english);
