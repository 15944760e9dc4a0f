// What a person wants to be told of, and waking their closed browsers for it.

import type { WireRecord } from '@rockpool/protocol';
import type { NotifyLevel, QuietHours } from '@rockpool/protocol/push';
import type { Acted } from '../../engine/feature.ts';
import { inPool, onDevice } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';

/** Where a closed browser can be woken by Web Push. */
export interface BrowserSubscription {
  readonly endpoint: string;
  /** `p256dh` and `auth` of the subscription. */
  readonly key: Uint8Array;
  readonly auth: Uint8Array;
  /** The browser's IANA time zone, for quiet hours. */
  readonly zone: string;
}

declare module '../../view/account.ts' {
  interface Me {
    /** When the person wants no notifications, by the clock of each of their devices. */
    readonly quietHours?: QuietHours;
  }
}

declare module '../../view/entries.ts' {
  interface Aggregations {
    /** [PUSH-19] A command or program has sent it to "My devices". */
    readonly notifiesMe?: true;
  }
}

declare module '../../view/pool.ts' {
  interface PoolView {
    /** Omitted unless the person has chosen one: then `defaultNotifyLevel` counts. */
    readonly notifyLevel?: NotifyLevel;
    /** The messages of this device for which a node may lack a push. Omitted if there are none. */
    readonly unpushed?: readonly Id[];
  }
}

export const notifications = {
  name: 'notifications',
  actions: {
    /** Which messages of a pool the person is told of, on all their devices. Without `level`, the default counts again. */
    setNotifyLevel: inPool<(poolId: Id, level?: NotifyLevel) => Acted>({ isLocal: true }),
    /** Sets the quiet hours on all devices of this person. Without `hours` there are none. */
    setQuietHours: onDevice<(hours?: QuietHours) => Acted>(),
    /** The key with which a browser subscribes to Web Push; undefined if these servers send no pushes. */
    pushKey: onDevice<() => Acted<Uint8Array | undefined>>(),
    /** How far this device's clock is ahead of the servers'. A closed browser needs it to tell whether a call still rings. */
    clockAheadMs: onDevice<() => Acted<number>>(),
    /** Whether a push service has told any node that this endpoint has ended. False if none that answers knows of it. */
    hasPushEnded: onDevice<(endpoint: string) => Acted<boolean>>(),
    /** Tells the person's pools where this device can be woken, or that it cannot. Call it at each start. */
    setPushSubscription: onDevice<(subscription?: BrowserSubscription) => Acted>(),
    /**
     * Asks a node to push to this device. `noPool`: no pool knows its subscription. `gone`: the subscription has ended. Fails
     * with OFFLINE if no node takes the push.
     */
    sendTestPush: onDevice<() => Acted<'taken' | 'noPool' | 'gone'>>(),
    /** Verifies and stores the records that pushes have carried. Fails with OFFLINE if some can only be judged with a node. */
    receivePushed: inPool<(poolId: Id, records: readonly WireRecord[]) => Acted>({ isLocal: true }),
  },
} as const;
