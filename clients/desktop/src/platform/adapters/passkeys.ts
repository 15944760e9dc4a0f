// Provides the desktop's passkey port, which reports every passkey prompt as unavailable.

import type { PasskeyPort } from '@rockpool/client-core';

/**
 * A process without a window cannot show a passkey prompt. Another of the person's devices adds this device to the
 * account instead.
 */
export const noPasskeys: PasskeyPort = {
  capabilities: async () => ({
    usable: true,
    thisDevice: false,
    phone: false,
    securityKey: false,
  }),
  register: async () => 'unavailable',
  authenticate: async () => 'unavailable',
};
