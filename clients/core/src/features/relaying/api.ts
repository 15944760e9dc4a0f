// Whether this device is reached through a relay only, and what it relays for others.

import type { Acted } from '../../engine/feature.ts';
import { onDevice } from '../../engine/feature.ts';
import type { Relaying } from '../../view/pool.ts';

export const relaying = {
  name: 'relaying',
  actions: {
    /** With `true`, others reach this device through a relay only. Reconnects to all devices. */
    hideAddress: onDevice<(hides: boolean) => Acted>({ order: 'queued' }),
    /** What this device relays for other members, and its quota. */
    relaying: onDevice<() => Acted<Relaying>>(),
    /** How much this device may relay in a day. With 0, it relays nothing. */
    setRelayQuota: onDevice<(bytesPerDay: number) => Acted>({ order: 'queued' }),
  },
} as const;
