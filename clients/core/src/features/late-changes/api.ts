// Edits of texts that are older than the view, and reactions to them.

import type { Id } from '../../view/entries.ts';

/** An edit of a text, or a reaction to it. A search for its time finds the text as it is now. */
export interface LateChange {
  readonly entryId: Id;
  /** When the text was written. */
  readonly timeMs: number;
  /** Omitted for an edit. */
  readonly reaction?: { readonly userId: Id; readonly emoji: string; readonly isOn: boolean };
}

declare module '../../view/pool.ts' {
  interface PoolView {
    /** What has happened to texts older than `entries` since the view before. */
    readonly lateChanges?: readonly LateChange[];
  }
}

export const lateChanges = {
  name: 'late-changes',
  actions: {},
} as const;
