import type { MemberView } from '@rockpool/client-core';
import { listInWords } from '../../ui/words.ts';

/** Whose always-on devices are online in a pool, and what that means. Undefined if there is none. */
export function alwaysOnInWords(
  members: readonly Pick<MemberView, 'name' | 'isMe' | 'devices'>[],
): string | undefined {
  const keepers = members.flatMap((member) =>
    member.devices
      .filter(({ kind, path }) => kind === 'anchor' && path !== 'offline')
      .map(() => member),
  );
  if (keepers.length === 0) return undefined;
  const whose = listInWords(
    [...new Set(keepers)]
      .sort((a, b) => Number(b.isMe) - Number(a.isMe))
      .map(({ name, isMe }) => (isMe ? 'Your' : `${name}’s`)),
  );
  const purpose = 'this pool available for people who come at different times';
  return keepers.length === 1
    ? `${whose} always-on device keeps ${purpose}. It can read everything that it keeps.`
    : `${whose} always-on devices keep ${purpose}. They can read everything that they keep.`;
}

/** An always-on device does not show that its person is there. */
export function isPresent({ devices }: Pick<MemberView, 'devices'>): boolean {
  return devices.some(({ kind, path }) => kind !== 'anchor' && path !== 'offline');
}
