import type { Id, InviteView, PoolRules } from '@rockpool/client-core';
import { useEffect, useState } from 'react';
import { keepIfPossible, pageStorage } from '../../../platform/adapters/borrowed-computer.ts';

export interface MadeInvite extends InviteView {
  /** The link was made for this number of people. */
  readonly uses: number;
  /** The link itself says whether the history is hidden, so it is not offered again once that has changed. */
  readonly history?: PoolRules['history'];
}

/** The last link that was made in a pool. It is stored while its dialog is open, so that a reload makes no further one. */
export function useMadeInvite(poolId: Id, isOpen: boolean) {
  const key = `rockpool-shown-invite/${poolId}`;
  const state = useState<MadeInvite | undefined>(() => {
    const stored = isOpen ? pageStorage().getItem(key) : null;
    return stored === null ? undefined : JSON.parse(stored);
  });
  const shown = isOpen ? state[0] : undefined;
  useEffect(() => {
    if (shown === undefined) return;
    keepIfPossible(key, JSON.stringify(shown));
    return () => pageStorage().removeItem(key);
  }, [key, shown]);
  return state;
}
