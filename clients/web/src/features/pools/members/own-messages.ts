import type { PoolView } from '@rockpool/client-core';

/** Leaving ends a person's logs where this device has them, so what it lacks counts only after an owner's ruling. */
export function mayLackOwnMessages(pool: PoolView): boolean {
  const { members, entries, mailbox, missing, unheard = [] } = pool;
  if (members.every(({ isMe }) => isMe)) return false;
  if (missing !== undefined || mailbox?.waitsForKey || mailbox?.isFetching) return true;
  if (mailbox?.isOn && mailbox.trouble === undefined) return false;
  const others = members.flatMap(({ devices }) => devices).filter(({ isThis }) => !isThis);
  const hasHeard = others.some(({ deviceId }) => !unheard.includes(deviceId));
  // A phone that replaces a removed one is the person's only device, and has none of their messages.
  const hasOnlyThis = members.find(({ isMe }) => isMe)?.devices.length === 1;
  return !hasHeard && !(hasOnlyThis && entries.some(({ kind, mine }) => mine && kind === 'text'));
}
