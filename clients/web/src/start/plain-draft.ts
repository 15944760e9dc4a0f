// Reads a pool's draft for the snapshot that is shown at startup, whose message field can only send a new message to
// the whole pool.

import type { Id } from '@rockpool/client-core';
import { keysIn, type PageStorage } from '../platform/adapters/borrowed-computer.ts';
import type { Screen } from './stored-screen.tsx';

/**
 * Returns the draft's text. Returns undefined if only the fully loaded app can tell what the field should contain or
 * what Send would do, as for an edit or a reply.
 */
export function plainDraft(
  storage: PageStorage,
  poolId: Id,
  { userId, lastSentMs }: Pick<Screen, 'userId' | 'lastSentMs'>,
): string | undefined {
  const read = (part = '') => storage.getItem(`rockpool-draft/${userId}/${poolId}${part}`) ?? '';
  if (['/open', '/edit', '/reply'].some(read)) return undefined;
  const text = read();
  // A page that has since closed may have sent the draft without removing it. Showing that draft would let the person
  // send it twice.
  const mayBeSent =
    Number(read('/after')) < (lastSentMs ?? Infinity) ||
    keysIn(storage).some((key) => /^rockpool-(early|unsent)\//.test(key));
  return text !== '' && mayBeSent ? undefined : text;
}
