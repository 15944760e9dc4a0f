import type { PoolView } from '@rockpool/client-core';

/** Whether the others would have no owner without this person. */
export function isOnlyOwner({ role, members }: PoolView): boolean {
  const others = members.filter(({ isMe }) => !isMe);
  return role === 'owner' && others.length > 0 && others.every((it) => it.role === 'member');
}
