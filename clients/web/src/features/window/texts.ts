import english from '../../../messages/en/window.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('window', english);
