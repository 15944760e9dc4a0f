// The translated texts about a pool's mailbox.

import english from '../../../messages/en/mailbox.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('mailbox', english);
