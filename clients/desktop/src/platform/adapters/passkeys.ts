import type { PasskeyPort } from '@rockpool/client-core';

/** A process without a window cannot show a passkey prompt. Another device of the user adds it instead. */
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
