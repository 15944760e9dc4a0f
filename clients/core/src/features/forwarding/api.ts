// Forwarding messages to another pool, which may be "My devices". docs/using/conversation.md says how people see it.

import { failuresOf } from '../../base/result.ts';
import type { Acted } from '../../engine/feature.ts';
import { inPool } from '../../engine/feature.ts';
import type { SendOptions } from '../../pool/write-message.ts';
import type { Id } from '../../view/entries.ts';

declare module '../../view/entries.ts' {
  interface Aggregations {
    /** Its author passes on what somebody else has sent. It does not say who that was, or where. */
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
     * Sends copies of texts and files to the pool `toPoolId`, in the given order, and resolves with their ids. If one of them
     * cannot be forwarded, none is. Files must be complete here, and those of an album form a new one. Whispers go to the person's own pool only.
     */
    forward: inPool<
      (
        poolId: Id,
        entryIds: readonly Id[],
        toPoolId: Id,
        options?: Pick<SendOptions, 'whisperTo' | 'sendId' | 'notifiesMe'>,
      ) => Acted<{ readonly entryIds: readonly Id[] }>
    >({ isLocal: true }),
    /** Forwards one text or file to the person's own pool. */
    saveEntry: inPool<(poolId: Id, entryId: Id) => Acted<{ readonly entryId: Id }>>({
      isLocal: true,
    }),
  },
} as const;
