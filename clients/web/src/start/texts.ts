import english from '../../messages/en/app.json' with { type: 'json' };
import { texts } from '../platform/language/texts.ts';

export const t = texts('app', english);
