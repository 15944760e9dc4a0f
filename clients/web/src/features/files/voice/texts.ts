import english from '../../../../messages/en/voice.json' with { type: 'json' };
import { texts } from '../../../platform/language/texts.ts';

export const t = texts('voice', english);
