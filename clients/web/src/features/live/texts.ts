import english from '../../../messages/en/live.json' with { type: 'json' };
import { texts } from '../../language/texts.ts';

export const t = texts('live', english);
