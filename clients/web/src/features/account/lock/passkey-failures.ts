import english from '../../../../messages/en/lock.json' with { type: 'json' };
import { texts } from '../../../platform/language/texts.ts';
import { ownError } from '../../../ui/own-error.ts';

const t = texts('lock', english);

/** What to do if a passkey gives no secret, or a wrong one. */
export const PASSKEY_FAILURES = {
  cancelled: ownError(t, 'cancelled'),
  unsupported: ownError(t, 'unsupported'),
  other: ownError(t, 'otherPasskey'),
} as const;
