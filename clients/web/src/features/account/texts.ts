// The translated texts of the account's dialogs.

import english from '../../../messages/en/account.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('account', english);
