import english from '../../../messages/en/storage.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('storage', english);
