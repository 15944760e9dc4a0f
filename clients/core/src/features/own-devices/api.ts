// Declares what the devices of one person share with each other. docs/using/own-devices.md describes the feature for
// users.

import { failuresOf } from '../../base/result.ts';
import type { AsyncActionResult } from '../../engine/feature.ts';
import { atOnce, inPool } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';

/** Says what a new device is still waiting for. Both lists are empty while the device asks the servers for the person's pools. */
export interface FirstSync {
  /**
   * Any one of these devices of the person can supply the person's notes, read markers and settings. The list is empty
   * once one device has done so.
   */
  readonly deviceIds: readonly Id[];
  /** Some messages of these pools are still missing. Any device in the pool can supply them. */
  readonly poolIds: readonly Id[];
}

declare module '../../view/account.ts' {
  interface Me {
    /** The field is set while this device is new in the account and lacks what the other devices have. */
    readonly firstSync?: FirstSync;
    /** The field is true while this device is new in the account and the servers have not yet listed the person's pools. */
    readonly isReadingPools?: boolean;
    /** The warning is set while another agent runs with this device's keys, as after copying its data directory. */
    readonly copyWarning?: string;
  }
  interface OwnDeviceView {
    /**
     * The device was last online at this time. The field is set only while the device is offline, and only if another
     * of the person's devices has connected to it or has a message from it.
     */
    readonly lastSeenMs?: number;
  }
}

declare module '../../view/pool.ts' {
  interface PoolView {
    /** The draft is the unsent text that one of the person's devices shared last. */
    readonly draft?: string;
    /** `draft` is a reply to this entry. */
    readonly draftReplyTo?: Id;
  }
}

declare module '../../view/entries.ts' {
  interface Aggregations {
    /** [OWN-14] The text is a clipboard copy for the person's other devices. `crlf` means that its lines ended in CR LF. */
    readonly clipboard?: 'lf' | 'crlf';
  }
}

/** Describes what this device knows of the clipboard that the person's devices share. */
export interface Clipboard {
  /** The exact text that was copied last. It is omitted if there is none, or if it was deleted or has not arrived. */
  readonly text?: string;
  /**
   * Says why `text` may be out of date. `behind`: this device has not read everything that the servers and the online
   * devices have. `unheard`: a device is offline, and no mailbox keeps what it has written.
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
    /** Puts a text on the shared clipboard unchanged, and deletes earlier ones. `poolId` is the id of "My devices". */
    copyText: inPool<(poolId: Id, text: string) => AsyncActionResult<{ readonly entryId: Id }>>(),
    /** Reads the shared clipboard, after checking the mailbox for a few seconds at most. */
    readClipboard: inPool<(poolId: Id) => AsyncActionResult<Clipboard>>({ isLocal: true }),
    /** Shows an unsent text on the person's other devices, as `draft`. A blank text removes the draft there. */
    shareDraft: inPool<(poolId: Id, text: string, replyTo?: Id) => AsyncActionResult>({
      isLocal: true,
    }),
    /** Ends `me.firstSync`, for example because the other devices are lost. Their data still arrives if they come online. */
    stopWaiting: atOnce<() => void>(),
  },
} as const;
