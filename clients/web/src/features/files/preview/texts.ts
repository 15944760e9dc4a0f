import english from '../../../../messages/en/preview.json' with { type: 'json' };
import { texts } from '../../../platform/language/texts.ts';

export const t = texts('preview', english);
