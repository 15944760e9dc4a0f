// A hook that remembers the last invite link that was created for a pool.

import type { InviteView, PoolRules, PoolView } from '@rockpool/client-core';
import { useEffect, useState } from 'react';
import { pageStorage, storeIfPossible } from '../../../platform/adapters/borrowed-computer.ts';
import { useView } from '../../../platform/services.ts';

export interface MadeInvite extends InviteView {
  /** How many people the link could admit when it was created. */
  readonly uses: number;
  /** The number of days for which the link was created. */
  readonly days?: number;
  /**
   * Whether newcomers could read earlier messages when the link was created. The link itself contains that setting, so
   * it is not offered again once the setting has changed.
   */
  readonly history?: PoolRules['history'];
}

/** The link stays in the page's storage for as long as it works. Leaving the pool erases the link along with the drafts. */
export function useMadeInvite({ id, invites }: PoolView) {
  const key = `rockpool-invite-draft/${useView().me?.userId}/${id}`;
  const [made, setMade] = useState(() => storedAt(key));
  const works = invites.some((it) => it.id === made?.id);
  useEffect(() => {
    if (made === undefined) return;
    if (works) storeIfPossible(key, JSON.stringify(made));
    // The stored link is removed only if it is this one, because another tab may have stored a newer link.
    else if (storedAt(key)?.id === made.id) pageStorage().removeItem(key);
  }, [key, made, works]);
  return [made, setMade] as const;
}

function storedAt(key: string): MadeInvite | undefined {
  const stored = pageStorage().getItem(key);
  return stored === null ? undefined : JSON.parse(stored);
}
