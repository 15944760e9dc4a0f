// Declares the action with which owners pin messages or mark them as important.

import type { AsyncActionResult } from '../../engine/feature.ts';
import { inPool } from '../../engine/feature.ts';
import type { FileEntry, Id, TextEntry } from '../../view/entries.ts';

/** Describes a message that an owner has marked as important. The message counts as important once enough owners confirm that. */
export interface Importance {
  /** These owners have marked or confirmed the message. */
  readonly userIds: readonly Id[];
  /** This many more owners must confirm the message. At 0, the message counts as important. */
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
    /**
     * Lists the messages that are pinned or have `importance`, however old, oldest first. The field is omitted if there
     * are none.
     */
    readonly marked?: readonly (TextEntry | FileEntry)[];
  }
}

export const pins = {
  name: 'pins',
  actions: {
    /**
     * Lets an owner pin a message or mark it as important. `confirm` supports another owner's `important`. Whispers
     * cannot be marked.
     */
    markEntry:
      inPool<
        (
          poolId: Id,
          entryId: Id,
          mark: 'pin' | 'important' | 'confirm',
          isOn: boolean,
        ) => AsyncActionResult
      >(),
  },
} as const;
