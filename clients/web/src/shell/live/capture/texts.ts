// The translated texts for capturing the microphone, camera and screen.

import english from '../../../../messages/en/capture.json' with { type: 'json' };
import { texts } from '../../../platform/language/texts.ts';

export const t = texts('capture', english);
