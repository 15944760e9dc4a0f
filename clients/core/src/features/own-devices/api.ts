// This device among the others of its person. docs/using/own-devices.md says how people see it.

import { failuresOf } from '../../base/result.ts';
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

declare module '../../view/entries.ts' {
  interface Aggregations {
    /** [OWN-14] The text is a copy for the person's other devices. `crlf`: its lines ended in CR LF. */
    readonly clipboard?: 'lf' | 'crlf';
  }
}

/** What this device knows of the clipboard that the person's devices share. */
export interface Clipboard {
  /** Exactly what was copied last. Omitted if there is no copy, or it was deleted or has not arrived. */
  readonly text?: string;
  /**
   * Why there may be a newer copy. `behind`: this device has not read all that the servers and the devices that are online have.
   * `unheard`: a device is offline, and no mailbox keeps what it has written.
   */
  readonly doubt?: 'behind' | 'unheard';
}

const ERRORS = {
  COPY_NOT_EXACT: {
    message: 'This text cannot be copied exactly.',
    remedy:
      'It is blank, mixes line ends, has control characters such as colours, or is not in Unicode NFC. Send it as a file.',
  },
} as const;

declare module '../../base/errors.ts' {
  interface ErrorTables {
    readonly ownDevices: typeof ERRORS;
  }
}

export const failed = failuresOf(ERRORS);

export const ownDevices = {
  name: 'own-devices',
  errors: ERRORS,
  actions: {
    /** Puts a text into "My devices" as it is, and deletes the earlier copies. `poolId` must be that of "My devices". */
    copyText: inPool<(poolId: Id, text: string) => Acted<{ readonly entryId: Id }>>(),
    /** Asks the mailbox first, for a few seconds at most. */
    readClipboard: inPool<(poolId: Id) => Acted<Clipboard>>({ isLocal: true }),
    /** Shows an unsent text on the person's other devices, as `draft`. A blank one removes it there. */
    shareDraft: inPool<(poolId: Id, text: string, replyTo?: Id) => Acted>({ isLocal: true }),
    /** Ends `me.firstSync`, for example because the other devices are lost. What they have still arrives. */
    stopWaiting: atOnce<() => void>(),
  },
} as const;
