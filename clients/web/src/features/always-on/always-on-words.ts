import type { MemberView } from '@rockpool/client-core';
import { listInWords } from '../../ui/words.ts';
import { t } from '../pools/members/texts.ts';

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
  const others = [...new Set(keepers)].filter(({ isMe }) => !isMe);
  const names = others.map(({ name }) => t('keeps.owner', { name }));
  const count = keepers.length;
  if (others.length === 0) return t('keeps.mine', { count });
  if (!keepers.some(({ isMe }) => isMe))
    return t('keeps.others', { count, names: listInWords(names) });
  return t('keeps.both', { names: listInWords([t('keeps.me'), ...names]) });
}

/** An always-on device does not show that its person is there. */
export function isPresent({ devices }: Pick<MemberView, 'devices'>): boolean {
  return devices.some(({ kind, path }) => kind !== 'anchor' && path !== 'offline');
}
