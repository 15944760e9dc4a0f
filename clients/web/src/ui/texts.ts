// Provides the translated texts of the shared UI components.

import english from '../../messages/en/ui.json' with { type: 'json' };
import { texts } from '../platform/language/texts.ts';

export const t = texts('ui', english);
