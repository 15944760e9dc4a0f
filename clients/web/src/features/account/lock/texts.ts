import english from '../../../../messages/en/lock.json' with { type: 'json' };
import { texts } from '../../../platform/language/texts.ts';

export const t = texts('lock', english);
