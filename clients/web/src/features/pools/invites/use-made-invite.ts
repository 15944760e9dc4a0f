import type { InviteView, PoolRules, PoolView } from '@rockpool/client-core';
import { useEffect, useState } from 'react';
import { keepIfPossible, pageStorage } from '../../../platform/adapters/borrowed-computer.ts';
import { useView } from '../../../platform/services.ts';

export interface MadeInvite extends InviteView {
  /** The link was made for this number of people. */
  readonly uses: number;
  /** The number of days that was chosen for it. */
  readonly days?: number;
  /** The link itself says whether the history is hidden, so it is not offered again once that has changed. */
  readonly history?: PoolRules['history'];
}

/** The last link that was made in a pool. It is stored while it works, and leaving the pool erases it with the drafts. */
export function useMadeInvite({ id, invites }: PoolView) {
  const key = `rockpool-invite-draft/${useView().me?.userId}/${id}`;
  const [made, setMade] = useState(() => storedAt(key));
  const works = invites.some((it) => it.id === made?.id);
  useEffect(() => {
    if (made === undefined) return;
    if (works) keepIfPossible(key, JSON.stringify(made));
    // Another tab may have stored a newer link.
    else if (storedAt(key)?.id === made.id) pageStorage().removeItem(key);
  }, [key, made, works]);
  return [made, setMade] as const;
}

function storedAt(key: string): MadeInvite | undefined {
  const stored = pageStorage().getItem(key);
  return stored === null ? undefined : JSON.parse(stored);
}
