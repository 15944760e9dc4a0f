// Messages that owners have pinned, or marked as important.

import type { Acted } from '../../engine/feature.ts';
import { inPool } from '../../engine/feature.ts';
import type { FileEntry, Id, TextEntry } from '../../view/entries.ts';

/** An owner has marked the message. It counts as important once enough owners support that. */
export interface Importance {
  /** The owners who marked or confirmed it. */
  readonly userIds: readonly Id[];
  /** How many more must confirm it; 0 if it counts. */
  readonly missing: number;
}

declare module '../../view/entries.ts' {
  interface Aggregations {
    readonly isPinned?: true;
    readonly importance?: Importance;
  }
}

declare module '../../view/pool.ts' {
  interface PoolView {
    /** The messages that are pinned or have `importance`, however old, oldest first. Omitted if there are none. */
    readonly marked?: readonly (TextEntry | FileEntry)[];
  }
}

export const pins = {
  name: 'pins',
  actions: {
    /** For owners. `confirm` supports the `important` of another owner. Not for whispers. */
    markEntry:
      inPool<
        (poolId: Id, entryId: Id, mark: 'pin' | 'important' | 'confirm', isOn: boolean) => Acted
      >(),
  },
} as const;
