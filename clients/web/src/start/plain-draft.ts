// Reads a pool's draft for the stored screen, whose field can only send a new message to everybody.

import type { Id } from '@rockpool/client-core';
import { keysIn, type PageStorage } from '../platform/adapters/borrowed-computer.ts';
import type { Screen } from './stored-screen.tsx';

/** Undefined if only the panes can tell what the field holds, or what Send would do with it. */
export function plainDraft(
  storage: PageStorage,
  poolId: Id,
  { userId, lastSentMs }: Pick<Screen, 'userId' | 'lastSentMs'>,
): string | undefined {
  const read = (part = '') => storage.getItem(`rockpool-draft/${userId}/${poolId}${part}`) ?? '';
  if (['/open', '/edit', '/reply'].some(read)) return undefined;
  const text = read();
  // An ended page may have sent the draft and not removed it, and a second tap would send it again.
  const mayBeSent =
    Number(read('/after')) < (lastSentMs ?? Infinity) ||
    keysIn(storage).some((key) => /^rockpool-(early|unsent)\//.test(key));
  return text !== '' && mayBeSent ? undefined : text;
}
