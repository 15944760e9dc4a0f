import english from '../../../messages/en/status.json' with { type: 'json' };
import { texts } from '../../language/texts.ts';

export const t = texts('status', english);
