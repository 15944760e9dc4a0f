// Declares read receipts, with which members say that they have seen a message.

import type { AsyncActionResult } from '../../engine/feature.ts';
import { inPool, onDevice } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';

declare module '../../view/entries.ts' {
  interface Aggregations {
    /**
     * These other members say that they have seen the message. The field is set only for this person's messages and for
     * messages with `importance`.
     */
    readonly seenBy?: readonly Id[];
  }
}

declare module '../../view/account.ts' {
  interface Me {
    /** The person has turned read receipts on. */
    readonly sharesSeen?: true;
  }
}

export const receipts = {
  name: 'receipts',
  actions: {
    /** Sends a read receipt for the current text of this one message, even if `shareSeen` is off. */
    markSeen: inPool<(poolId: Id, entryId: Id) => AsyncActionResult>(),
    /** Turns read receipts on or off, for all pools and devices of this person. They are off by default. */
    shareSeen: onDevice<(isShared: boolean) => AsyncActionResult>(),
  },
} as const;
