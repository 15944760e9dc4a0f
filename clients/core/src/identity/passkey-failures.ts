// Maps each way in which a passkey prompt can fail to an error code.

import type { PasskeyFailure } from '../base/ports.ts';

export const PASSKEY_FAILURES = {
  cancelled: 'PASSKEY_CANCELLED',
  unavailable: 'PASSKEY_UNAVAILABLE',
  exists: 'PASSKEY_EXISTS',
  otherHost: 'PASSKEY_OTHER_HOST',
} as const satisfies Record<PasskeyFailure, string>;
