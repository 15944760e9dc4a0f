import english from '../../../messages/en/status.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('status', english);
