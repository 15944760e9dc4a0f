// The translated texts about files and their transfers.

import english from '../../../messages/en/files.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('files', english);
