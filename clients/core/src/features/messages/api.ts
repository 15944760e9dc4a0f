// Writing, editing, deleting and reading texts. docs/using/conversation.md says how people see it.

import { failuresOf } from '../../base/result.ts';
import type { Acted } from '../../engine/feature.ts';
import { atOnce, inPool } from '../../engine/feature.ts';
import type { SendOptions } from '../../pool/write-message.ts';
import type { Id } from '../../view/entries.ts';
import type { PoolView } from '../../view/pool.ts';

const ERRORS = {
  MESSAGE_NOT_OWN: {
    message: 'You can change only the texts that you wrote.',
    remedy: 'Reply to the message instead.',
  },
  MESSAGE_EMPTY: {
    message: 'The new text is empty.',
    remedy: 'Write something, or delete the message.',
  },
  MESSAGE_FIXED: {
    message: 'This text cannot be edited, because others answer it as it is.',
    remedy: 'Delete it, and write a new one.',
  },
} as const;

declare module '../../base/errors.ts' {
  interface ErrorTables {
    readonly messages: typeof ERRORS;
  }
}

/** The newest of some deletions that were made on this device. No device of another member is known to have it. */
export interface UnsentDeletion {
  /** The place of its record, in the form of an entry's id. */
  readonly id: Id;
  readonly timeMs: number;
  /** The number of the person's other devices that have it. */
  readonly copies: number;
}

declare module '../../view/pool.ts' {
  interface PoolView {
    /** Omitted if there are none. They may wait in the mailbox. */
    readonly unsentDeletions?: readonly UnsentDeletion[];
  }
}

type UnreadRuns = NonNullable<PoolView['unreadRuns']>;

export const failed = failuresOf(ERRORS);

/** How long `keepAwake` lasts. Browsers may run the timers of a hidden page only once a minute. */
export const KEPT_AWAKE_MS = 90_000;

export const messages = {
  name: 'messages',
  errors: ERRORS,
  actions: {
    /** Resolves with the id of the new entry; none if the text is blank. */
    sendText:
      inPool<
        (poolId: Id, text: string, options?: SendOptions) => Acted<{ readonly entryId?: Id }>
      >(),
    /** Edits a text that this person wrote. Its earlier versions stay visible. Whispers cannot be edited. */
    editText:
      inPool<
        (poolId: Id, entryId: Id, text: string, options?: Pick<SendOptions, 'sendId'>) => Acted
      >(),
    /** Deletes a text or file on every device that is reached. For its author, and for owners unless it is a whisper. */
    retract: inPool<(poolId: Id, entryId: Id) => Acted>(),
    /**
     * Whether the mailbox or a node has yet to take something that the person has sent on this device. Undefined until that is
     * known, and in a tab that does not run the engine.
     */
    hasUnsent: atOnce<() => boolean | undefined>(),
    /** Has the whole view of a pool for KEPT_AWAKE_MS, for a screen that needs its entries while another pool is the active one. */
    keepAwake: atOnce<(poolId: Id) => void>(),
    /** Adds older entries to the view of a pool, if it has some. */
    showOlder: atOnce<(poolId: Id) => void>(),
    /** The person has these entries on the screen, or wants all to count as read. */
    markShown: atOnce<(poolId: Id, entryIds: readonly Id[] | 'all') => void>(),
    /**
     * The person has reached the end of a conversation, or written in it. Marks as read what was unread in the view that they had,
     * except important messages, whose authors may be told who has seen them.
     */
    skipUnread: atOnce<(poolId: Id, unreadRuns: UnreadRuns) => void>(),
  },
} as const;
