// Declares reactions: emoji with which members respond to a text or file.

import { failuresOf } from '../../base/result.ts';
import type { AsyncActionResult } from '../../engine/feature.ts';
import { inPool } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';

export interface Reaction {
  readonly emoji: string;
  readonly userIds: readonly Id[];
}

declare module '../../view/entries.ts' {
  interface Aggregations {
    /** The reactions are in the order of their first use. Only the REACTIONS_SHOWN_MAX most frequent emoji are listed. */
    readonly reactions?: readonly Reaction[];
    /** Counts the reactions that `reactions` omits. */
    readonly moreReactions?: number;
  }
}

const ERRORS = {
  REACTION_NO_EMOJI: {
    message: 'A reaction is one emoji.',
    remedy: 'Choose one, such as 👍.',
  },
  REACTION_TOO_MANY: {
    message: 'You have ten reactions at this message.',
    remedy: 'Remove one first.',
  },
} as const;

declare module '../../base/errors.ts' {
  interface ErrorTables {
    readonly reactions: typeof ERRORS;
  }
}

export const failed = failuresOf(ERRORS);

export const reactions = {
  name: 'reactions',
  errors: ERRORS,
  actions: {
    /** Adds or removes this person's reaction, which is one emoji. Whispers cannot have reactions. */
    react: inPool<(poolId: Id, entryId: Id, emoji: string, isOn: boolean) => AsyncActionResult>(),
  },
} as const;
