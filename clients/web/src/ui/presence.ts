import type { MemberView } from '@rockpool/client-core';
import { isPresent } from '../features/always-on/always-on-words.ts';

/** A person is away if only their always-on device is online. */
export function presenceOf(member: MemberView): 'online' | 'away' | 'offline' {
  if (member.isMe || isPresent(member)) return 'online';
  return member.online ? 'away' : 'offline';
}

export function onlineFirst(members: readonly MemberView[]): readonly MemberView[] {
  const rank = (member: MemberView) => Number(presenceOf(member) !== 'online');
  return members.toSorted((a, b) => rank(a) - rank(b));
}
