import english from '../../../messages/en/introduction.json' with { type: 'json' };
import { texts } from '../../language/texts.ts';

export const t = texts('introduction', english);
