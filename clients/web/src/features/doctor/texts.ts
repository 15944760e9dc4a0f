import english from '../../../messages/en/connection.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('connection', english);
