// Declares the actions for writing, editing, deleting and reading texts. docs/using/conversation.md describes them for
// users.

import { failuresOf } from '../../base/result.ts';
import type { AsyncActionResult } from '../../engine/feature.ts';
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

/** Describes the newest deletion in one of this device's logs, until another member is known to have received it. */
export interface UnsentDeletion {
  /** The id is the log position of the deletion's record, in the format of an entry id. */
  readonly id: Id;
  readonly timeMs: number;
  /** This many of the person's other devices have the deletion. */
  readonly copies: number;
}

declare module '../../view/pool.ts' {
  interface PoolView {
    /** The listed deletions may already be waiting in the mailbox. The field is omitted if there are none. */
    readonly unsentDeletions?: readonly UnsentDeletion[];
  }
}

type UnreadRuns = NonNullable<PoolView['unreadRuns']>;

export const failed = failuresOf(ERRORS);

/** `keepAwake` lasts this long. A hidden page's timers are throttled, so it may renew it only once a minute. */
export const KEPT_AWAKE_MS = 90_000;

export const messages = {
  name: 'messages',
  errors: ERRORS,
  actions: {
    /** Resolves to the id of the new entry, which is omitted if the text is blank. */
    sendText:
      inPool<
        (
          poolId: Id,
          text: string,
          options?: SendOptions,
        ) => AsyncActionResult<{ readonly entryId?: Id }>
      >(),
    /** Edits a text that this person wrote. Its earlier versions stay visible. Whispers cannot be edited. */
    editText:
      inPool<
        (
          poolId: Id,
          entryId: Id,
          text: string,
          options?: Pick<SendOptions, 'sendId'>,
        ) => AsyncActionResult
      >(),
    /**
     * Deletes a text or file on every device that can be reached. The author may delete it, and so may an owner unless
     * it is a whisper.
     */
    retract: inPool<(poolId: Id, entryId: Id) => AsyncActionResult>(),
    /**
     * Returns whether the mailbox or a node has yet to accept something that the person sent on this device. Returns
     * undefined until that is known, and in a tab that does not run the engine.
     */
    hasUnsent: atOnce<() => boolean | undefined>(),
    /**
     * Keeps a pool's full view available for KEPT_AWAKE_MS, for a screen that needs the pool's entries while another
     * pool is active.
     */
    keepAwake: atOnce<(poolId: Id) => void>(),
    /** Adds older entries to a pool's view, if there are any. */
    showOlder: atOnce<(poolId: Id) => void>(),
    /** Marks the entries that the person has on the screen as read. 'all' marks every entry. */
    markShown: atOnce<(poolId: Id, entryIds: readonly Id[] | 'all') => void>(),
    /**
     * Marks the entries in `unreadRuns` as read, when the person has reached the end of a conversation or written in
     * it. Messages flagged as important stay unread, because their authors may be told who has seen them.
     */
    skipUnread: atOnce<(poolId: Id, unreadRuns: UnreadRuns) => void>(),
  },
} as const;
