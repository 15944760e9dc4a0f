// Provides helpers that name and look up the people and devices related to a message.

import type { DeviceView, Entry, Id, MemberView } from '@rockpool/client-core';
import { shownName } from '../../ui/distinct-name.ts';
import { listInWords } from '../../ui/words.ts';
import type { Message } from '../rights.ts';
import { t } from './texts.ts';

const NAMES_SHOWN = 4;

/** Returns text such as "Ada, Ben and 3 more". */
export function namesInWords(
  userIds: readonly Id[],
  members: readonly MemberView[],
  namesMax = NAMES_SHOWN,
): string {
  const unknown = members.filter(({ isNameUnknown }) => isNameUnknown).map(({ userId }) => userId);
  if (userIds.length > 0 && userIds.every((id) => unknown.includes(id)))
    return t('members', { count: userIds.length });
  const shown = userIds.length > namesMax ? userIds.slice(0, namesMax - 1) : userIds;
  const names = shown.map((id) => {
    const member = members.find(({ userId }) => userId === id);
    return member ? shownName(member) : t('formerMember');
  });
  const count = userIds.length - shown.length;
  return listInWords(count > 0 ? [...names, t('morePeople', { count })] : names);
}

/** Returns the other members who have sent no read receipt for the message. They may have seen it anyway. */
export function notSeenBy({ author, seenBy = [] }: Message, members: readonly MemberView[]): Id[] {
  const known = new Set([author.userId, ...seenBy]);
  return members.flatMap(({ userId, isMe }) => (isMe || known.has(userId) ? [] : userId));
}

/** Returns the device that wrote the entry, or undefined if that device has left the pool. */
export function deviceOf(entry: Entry, members: readonly MemberView[]): DeviceView | undefined {
  const author = members.find(({ userId }) => userId === entry.author.userId);
  return author?.devices.find(({ deviceId }) => deviceId === entry.deviceId);
}
