// Declares the actions that set whether this device is reached only through a relay, and how much it relays for others.

import type { AsyncActionResult } from '../../engine/feature.ts';
import { onDevice } from '../../engine/feature.ts';
import type { Relaying } from '../../view/pool.ts';

export const relaying = {
  name: 'relaying',
  actions: {
    /** With `true`, other devices reach this device only through a relay. The action reconnects to all devices. */
    hideAddress: onDevice<(hides: boolean) => AsyncActionResult>({ order: 'queued' }),
    /** Returns what this device relays for other members, and its quota. */
    relaying: onDevice<() => AsyncActionResult<Relaying>>(),
    /** Sets how much this device may relay in a day. With 0, it relays nothing. */
    setRelayQuota: onDevice<(bytesPerDay: number) => AsyncActionResult>({ order: 'queued' }),
  },
} as const;
