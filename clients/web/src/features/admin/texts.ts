// The translated texts of the administrator's page.

import english from '../../../messages/en/admin.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('admin', english);
