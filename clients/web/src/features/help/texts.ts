import english from '../../../messages/en/keyboard.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('keyboard', english);
