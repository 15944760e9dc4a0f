// Describes whose always-on devices keep a pool available, and finds out whether the server offers an always-on device.

import type { MemberView } from '@rockpool/client-core';
import { useEffect, useState } from 'react';
import { useServices } from '../../platform/services.ts';
import { listInWords } from '../../ui/words.ts';
import { t } from './texts.ts';

/** Returns a sentence about whose always-on devices are online in a pool, or undefined if none is. */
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

export function serverAnchorInWords(): string {
  return t('serverAnchor');
}

/** Returns whether the server's always-on device offers to join pools. The server is asked only while `isWanted` is true. */
export function useServerAnchor(isWanted = true): boolean {
  const { rockpool } = useServices();
  const [isOffered, setIsOffered] = useState(false);
  useEffect(() => {
    if (isWanted) void rockpool.hasServerAnchor().then(setIsOffered);
  }, [rockpool, isWanted]);
  return isWanted && isOffered;
}
