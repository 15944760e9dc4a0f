// The error messages for a passkey that cannot lock or unlock the browser.

import english from '../../../../messages/en/lock.json' with { type: 'json' };
import { texts } from '../../../platform/language/texts.ts';
import { pageError } from '../../../ui/own-error.ts';

const t = texts('lock', english);

/** Each message says what to do if a passkey returns no secret, or the wrong secret. */
export const PASSKEY_FAILURES = {
  cancelled: pageError(t, 'cancelled'),
  unsupported: pageError(t, 'unsupported'),
  other: pageError(t, 'otherPasskey'),
} as const;
