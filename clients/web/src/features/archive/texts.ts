import english from '../../../messages/en/archive.json' with { type: 'json' };
import { texts } from '../../language/texts.ts';

export const t = texts('archive', english);
