// Emoji with which members answer a text or file.

import { failuresOf } from '../../base/result.ts';
import type { Acted } from '../../engine/feature.ts';
import { inPool } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';

export interface Reaction {
  readonly emoji: string;
  readonly userIds: readonly Id[];
}

declare module '../../view/entries.ts' {
  interface Aggregations {
    /** In the order of their first use. At most REACTIONS_SHOWN_MAX, the most frequent ones. */
    readonly reactions?: readonly Reaction[];
    /** The number of reactions that are left out. */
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
    /** Adds or removes this person's reaction, which is one emoji. Not for whispers. */
    react: inPool<(poolId: Id, entryId: Id, emoji: string, isOn: boolean) => Acted>(),
  },
} as const;
