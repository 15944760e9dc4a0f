import type { Entry, FileEntry, PoolView } from '@rockpool/client-core';
import { isDelivered, isForRecipients, recipientsOf } from '../../shell/conversation/recipients.ts';

export interface Unsent {
  readonly texts: number;
  /** Others may have a file's card, but none of them has its content. */
  readonly files: readonly FileEntry[];
}

type Pool = Pick<PoolView, 'entries' | 'files' | 'delivery'>;

/** What this person has sent, and would be lost without this device, or without all of their devices. */
export function unsentIn(pools: readonly Pool[], without: 'device' | 'person' = 'device'): Unsent {
  const unsent = pools.map((pool) => {
    const waiting = new Set(without === 'person' ? waitingForAll(pool) : []);
    const isUnsent = (entry: Entry) =>
      waiting.has(entry.id) ||
      (entry.mine && entry.heldByOthers === 0 && !isDelivered(entry, pool));
    return {
      texts: pool.entries.filter((entry) => entry.kind === 'text' && isUnsent(entry)),
      files: pool.files.filter((file) => file.transfer.isUnsent || isUnsent(file)),
    };
  });
  return {
    texts: unsent.flatMap((it) => it.texts).length,
    files: unsent.flatMap((it) => it.files),
  };
}

/** The ids of the person's newest messages that no recipient has. */
function waitingForAll(pool: Pool): readonly string[] {
  const newestFirst = pool.delivery ? pool.entries.filter(isForRecipients).reverse() : [];
  return newestFirst.flatMap((entry, newer) => {
    const recipients = recipientsOf(entry, pool);
    return recipients.length > 0 && recipients.every(({ waiting }) => newer < waiting)
      ? entry.id
      : [];
  });
}
