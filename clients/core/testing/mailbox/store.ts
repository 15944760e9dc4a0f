// What the two stores of the fake mailbox share, and how tests see their content.

import type { Bytes } from '@rockpool/protocol';
import type { BackupRequest, MailboxAnswer } from '@rockpool/protocol/mailbox';
import type { NewItem } from '../../src/mailbox/namespace.ts';

export interface StoredItem extends NewItem {
  /** In a backup: it was dropped or replaced, and is kept until `endMs` for an `undo`. */
  readonly isDeleted?: boolean;
  /** Hex. */
  readonly pool: string;
  readonly account: Bytes;
  readonly endMs: number;
  readonly version: number;
}

/** All that the mailbox has on its disk. The maps are by pool (hex). */
export interface MailboxDisk {
  readonly items: readonly StoredItem[];
  readonly switches: ReadonlyMap<string, NonNullable<MailboxAnswer<'look'>['switch']>>;
  readonly limits?: ReadonlyMap<string, BackupRequest<'limit'>>;
}

export interface StoreDeps {
  readonly quotas: Readonly<Record<'quotaBytes' | 'poolBytes' | 'accountBytes', number>>;
  nowMs(): number;
  newId(): number;
  lie(item: StoredItem): readonly StoredItem[];
}

/** The entries for one item in the answer to a `read`. */
export function told({ lie }: StoreDeps, place: number, item: StoredItem | undefined) {
  if (item === undefined) throw new Error('a listed item is not stored');
  return lie(item).map(({ from, to, data }) => [place, from, to, data]);
}
