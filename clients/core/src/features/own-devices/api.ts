// This device among the others of its person. docs/using/own-devices.md says how people see it.

import type { Acted } from '../../engine/feature.ts';
import { atOnce, inPool } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';

/** What a new device waits for. Both lists are empty while it asks the servers for the person's pools. */
export interface FirstSync {
  /** Any one of these devices of the person brings notes, read marks and settings. Empty once one has. */
  readonly deviceIds: readonly Id[];
  /** Pools whose messages are not all here. Any device in the pool can bring them. */
  readonly poolIds: readonly Id[];
}

declare module '../../view/account.ts' {
  interface Me {
    /** Set while this device is new in the account and lacks what the others have. */
    readonly firstSync?: FirstSync;
    /** This device is new in the account, and the servers have not named the person's pools yet. */
    readonly isReadingPools?: boolean;
    /** A copy of this agent runs with the same keys. */
    readonly copyWarning?: string;
  }
  interface OwnDeviceView {
    /** When it was last online, if it is not now, and a device of the person has met it or has a message of it. */
    readonly lastSeenMs?: number;
  }
}

declare module '../../view/pool.ts' {
  interface PoolView {
    /** The unsent text that a device of the person has shared last. */
    readonly draft?: string;
    /** The entry that `draft` answers. */
    readonly draftReplyTo?: Id;
  }
}

export const ownDevices = {
  name: 'own-devices',
  actions: {
    /** Shows an unsent text on the person's other devices, as `draft`. A blank one removes it there. */
    shareDraft: inPool<(poolId: Id, text: string, replyTo?: Id) => Acted>({ isLocal: true }),
    /** Ends `me.firstSync`, for example because the other devices are lost. What they have still arrives. */
    stopWaiting: atOnce<() => void>(),
  },
} as const;
