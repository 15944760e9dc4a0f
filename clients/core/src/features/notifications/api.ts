// Declares the actions that set which notifications a person wants, and that let pushes wake their closed browsers.

import type { WireRecord } from '@rockpool/protocol';
import type { NotifyLevel, QuietHours } from '@rockpool/protocol/push';
import type { AsyncActionResult } from '../../engine/feature.ts';
import { inPool, onDevice } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';

/** Says where Web Push can wake a closed browser. */
export interface BrowserSubscription {
  readonly endpoint: string;
  /** `key` and `auth` are the subscription's `p256dh` and `auth`. */
  readonly key: Uint8Array;
  readonly auth: Uint8Array;
  /** The browser's IANA time zone is needed for quiet hours. */
  readonly zone: string;
}

declare module '../../view/account.ts' {
  interface Me {
    /** The person wants no notifications during these hours, in each device's local time. */
    readonly quietHours?: QuietHours;
  }
}

declare module '../../view/entries.ts' {
  interface Aggregations {
    /** [PUSH-19] A command or program has sent the message to "My devices". */
    readonly notifiesMe?: true;
  }
}

declare module '../../view/pool.ts' {
  interface PoolView {
    /** The field is omitted unless the person has chosen a level. Without it, `defaultNotifyLevel` applies. */
    readonly notifyLevel?: NotifyLevel;
    /** Lists this device's messages whose push a node may not have received. The field is omitted if there are none. */
    readonly unpushed?: readonly Id[];
  }
}

export const notifications = {
  name: 'notifications',
  actions: {
    /** Sets which of a pool's messages notify the person, on all their devices. Without `level`, the default applies again. */
    setNotifyLevel: inPool<(poolId: Id, level?: NotifyLevel) => AsyncActionResult>({
      isLocal: true,
    }),
    /** Sets the quiet hours on all devices of this person. Without `hours` there are none. */
    setQuietHours: onDevice<(hours?: QuietHours) => AsyncActionResult>(),
    /** Resolves to the key with which a browser subscribes to Web Push, or to undefined if these servers send no pushes. */
    pushKey: onDevice<() => AsyncActionResult<Uint8Array | undefined>>(),
    /**
     * Resolves to how far this device's clock is ahead of the servers' clock. A closed browser needs the offset to tell
     * whether a call is still ringing.
     */
    clockAheadMs: onDevice<() => AsyncActionResult<number>>(),
    /**
     * Resolves to whether a push service has told any node that the subscription with this endpoint no longer exists.
     * Nodes that do not answer are disregarded.
     */
    hasPushEnded: onDevice<(endpoint: string) => AsyncActionResult<boolean>>(),
    /**
     * Tells the person's pools where this device can be woken or, without `subscription`, that it cannot be woken. Call
     * this action at each start.
     */
    setPushSubscription: onDevice<(subscription?: BrowserSubscription) => AsyncActionResult>(),
    /**
     * Asks a node to push to this device. `noPool` means that no pool knows the device's subscription, and `gone` that
     * the subscription has ended. Fails with OFFLINE if no node accepts the push.
     */
    sendTestPush: onDevice<() => AsyncActionResult<'taken' | 'noPool' | 'gone'>>(),
    /**
     * Verifies and stores the records that pushes have carried. Fails with OFFLINE if some records cannot be verified
     * without a node.
     */
    receivePushed: inPool<(poolId: Id, records: readonly WireRecord[]) => AsyncActionResult>({
      isLocal: true,
    }),
  },
} as const;
