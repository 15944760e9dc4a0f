import english from '../../../messages/en/live.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('live', english);
