import english from '../../../messages/en/composer.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('composer', english);
