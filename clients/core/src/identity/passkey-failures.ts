import type { PasskeyFailure } from '../base/ports.ts';

/** The error for each way in which a passkey prompt can fail. */
export const PASSKEY_FAILURES = {
  cancelled: 'PASSKEY_CANCELLED',
  unavailable: 'PASSKEY_UNAVAILABLE',
  exists: 'PASSKEY_EXISTS',
  otherHost: 'PASSKEY_OTHER_HOST',
} as const satisfies Record<PasskeyFailure, string>;
