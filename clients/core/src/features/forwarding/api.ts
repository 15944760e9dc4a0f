// Declares the actions that forward messages to another pool, which may be "My devices". docs/using/conversation.md
// describes the feature for users.

import { failuresOf } from '../../base/result.ts';
import type { AsyncActionResult } from '../../engine/feature.ts';
import { inPool } from '../../engine/feature.ts';
import type { SendOptions } from '../../pool/write-message.ts';
import type { Id } from '../../view/entries.ts';

declare module '../../view/entries.ts' {
  interface Aggregations {
    /** The message's author forwarded what somebody else had sent. The message does not reveal who that was, or in which pool. */
    readonly isForwarded?: true;
  }
}

const ERRORS = {
  FORWARD_FILE_MISSING: {
    message: 'A file has not arrived here yet.',
    remedy: 'Download it, then forward it.',
  },
  FORWARD_WHISPER: {
    message: 'A whisper is meant for two people only.',
    remedy: 'Leave it out, or forward it to My devices.',
  },
} as const;

declare module '../../base/errors.ts' {
  interface ErrorTables {
    readonly forwarding: typeof ERRORS;
  }
}

export const failed = failuresOf(ERRORS);

export const forwarding = {
  name: 'forwarding',
  errors: ERRORS,
  actions: {
    /**
     * Sends copies of texts and files to the pool `toPoolId` in the given order, and resolves to the copies' ids. If
     * one message cannot be forwarded, none is. Files must be complete on this device, and the files of an album form a
     * new album. Whispers can go only to the person's own pool.
     */
    forward: inPool<
      (
        poolId: Id,
        entryIds: readonly Id[],
        toPoolId: Id,
        options?: Pick<SendOptions, 'whisperTo' | 'sendId' | 'notifiesMe'>,
      ) => AsyncActionResult<{ readonly entryIds: readonly Id[] }>
    >({ isLocal: true }),
    /** Forwards one text or file to the person's own pool. */
    saveEntry: inPool<(poolId: Id, entryId: Id) => AsyncActionResult<{ readonly entryId: Id }>>({
      isLocal: true,
    }),
  },
} as const;
