import english from '../../../messages/en/keyboard.json' with { type: 'json' };
import { texts } from '../../language/texts.ts';

export const t = texts('keyboard', english);
