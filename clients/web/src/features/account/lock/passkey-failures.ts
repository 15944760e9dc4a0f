import { ownError } from '../../../ui/own-error.ts';
import { t } from './texts.ts';

/** What to do if a passkey gives no secret, or a wrong one. */
export const PASSKEY_FAILURES = {
  cancelled: ownError(t, 'cancelled'),
  unsupported: ownError(t, 'unsupported'),
  other: ownError(t, 'otherPasskey'),
} as const;
