import english from '../../../messages/en/link-sharing.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('link-sharing', english);
