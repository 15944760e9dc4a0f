import english from '../../../messages/en/profile.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('profile', english);
