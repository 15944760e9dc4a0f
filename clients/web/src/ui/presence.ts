import type { Me, MemberView } from '@rockpool/client-core';

/** A person is away if only their always-on device is online. */
export function presenceOf(member: MemberView): 'online' | 'away' | 'offline' {
  if (member.isMe || isPresent(member)) return 'online';
  return member.online ? 'away' : 'offline';
}

export function onlineFirst(members: readonly MemberView[]): readonly MemberView[] {
  const rank = (member: MemberView) => Number(presenceOf(member) !== 'online');
  return members.toSorted((a, b) => rank(a) - rank(b));
}

/** An always-on device does not show that its person is there. */
export function isPresent({ devices }: Pick<MemberView, 'devices'>): boolean {
  return devices.some(({ kind, path }) => kind !== 'anchor' && path !== 'offline');
}

/** Whether notes and settings have not arrived yet. */
export function awaitsOwnDevice(me: Me | undefined): boolean {
  return (me?.firstSync?.deviceIds.length ?? 0) > 0;
}
