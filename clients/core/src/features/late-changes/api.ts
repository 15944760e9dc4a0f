// Declares how a pool's view reports edits and reactions for messages that are too old to be among its entries.

import type { Id } from '../../view/entries.ts';

/** Describes an edit of a message, or a reaction to it. To get the changed message, search the history at `timeMs`. */
export interface LateChange {
  readonly entryId: Id;
  /** This is the time of the original text, not of the change. */
  readonly timeMs: number;
  /** The field is omitted for an edit. */
  readonly reaction?: { readonly userId: Id; readonly emoji: string; readonly isOn: boolean };
}

declare module '../../view/pool.ts' {
  interface PoolView {
    /** Lists the changes, since the previous view, to texts that are older than `entries`. */
    readonly lateChanges?: readonly LateChange[];
  }
}

export const lateChanges = {
  name: 'late-changes',
  actions: {},
} as const;
