import english from '../../../../messages/en/folders.json' with { type: 'json' };
import { texts } from '../../../platform/language/texts.ts';

export const t = texts('folders', english);
