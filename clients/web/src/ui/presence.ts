// Determines whether members are online, away or offline.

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

/** Always-on devices are ignored, because they are online even when their person is not there. */
export function isPresent({ devices }: Pick<MemberView, 'devices'>): boolean {
  return devices.some(({ kind, path }) => kind !== 'anchor' && path !== 'offline');
}

/** Returns true while this device still waits for the person's notes and settings from another of their devices. */
export function awaitsOwnDevice(me: Me | undefined): boolean {
  return (me?.firstSync?.deviceIds.length ?? 0) > 0;
}
