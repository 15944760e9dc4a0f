// Finds the unsent content that a client warns about before the person closes the client, signs out or leaves a pool.

import { statusIfHere } from '../../pool/delivery/delivery-status.ts';
import type { Message } from '../../pool/relations/aggregate-entry.ts';
import { has } from '../../pool/unread/runs.ts';
import { positionOfEntry } from '../../records/logs/entry-id.ts';
import type { FileEntry } from '../../view/entries.ts';
import type { PoolView } from '../../view/pool.ts';
import type { UnsentDeletion } from './api.ts';

interface Unsent {
  readonly texts: number;
  /** Other members may have received the messages of these files, but none of them has the content. */
  readonly files: readonly FileEntry[];
  /** If true, other members would keep something that this person has deleted. */
  readonly hasDeletions: boolean;
}

/** Returns the deletions that would reach nobody if this device, or all of the person's devices, were gone. */
export function unsentDeletionsIn(
  { id, members, mailbox, unsentDeletions = [] }: PoolView,
  without: 'device' | 'person' = 'device',
): readonly UnsentDeletion[] {
  const [first] = members;
  const recipients = first?.userId === id ? first.devices : members;
  if (recipients.length === 1) return [];
  return unsentDeletions.filter((it) => {
    const [logKey, seq] = positionOfEntry(it.id);
    return !has(mailbox?.uploaded[logKey] ?? [], seq) && (without === 'person' || it.copies === 0);
  });
}

/** Returns the person's messages that would be lost if this device, or all of their devices, were gone. */
export function unsentIn(
  pools: readonly PoolView[],
  without: 'device' | 'person' = 'device',
): Unsent {
  const unsent = pools.flatMap((pool) => unsentMessages(pool, without));
  return {
    texts: unsent.filter((it) => it.kind === 'text').length,
    files: unsent.filter((it) => it.kind === 'file'),
    hasDeletions: pools.some((pool) => unsentDeletionsIn(pool, without).length > 0),
  };
}

export function unsentMessages(pool: PoolView, without: 'device' | 'person'): readonly Message[] {
  return [...pool.entries.filter((it) => it.kind === 'text'), ...pool.files].filter((entry) => {
    const status = statusIfHere(entry, pool);
    if (status === undefined) return false;
    if (entry.kind === 'file' && entry.transfer.isUnsent) return true;
    return entry.heldByOthers === 0 || (without === 'person' && status.awaited.length > 0);
  });
}

/**
 * Returns whether this device may lack some of the person's own messages. That matters before leaving, which ends the
 * person's logs at the lengths that this device has: later messages stay unconfirmed until an owner accepts them.
 */
export function mayLackOwnMessages(pool: PoolView): boolean {
  const { members, files, mailbox, missing, unheard = [] } = pool;
  if (members.every(({ isMe }) => isMe)) return false;
  if (missing !== undefined || mailbox?.waitsForKey || mailbox?.isFetching) return true;
  if (files.some(({ mine, transfer }) => mine && transfer.state === 'waiting')) return true;
  if (mailbox?.isOn && mailbox.error === undefined && !mailbox.mayLackOwn) return false;
  const others = members.flatMap(({ devices }) => devices).filter(({ isThis }) => !isThis);
  // Even a person's only device cannot be sure that it has all their messages, because it may have been restored from a
  // backup.
  return others.every(({ deviceId }) => unheard.includes(deviceId));
}
