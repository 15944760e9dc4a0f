import english from '../../../messages/en/sharing.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('sharing', english);
