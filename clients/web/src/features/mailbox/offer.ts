// Helpers for suggesting that a pool's mailbox be turned on.

import type { Id, PoolView } from '@rockpool/client-core';
import { pageFlag } from '../../platform/page-flag.ts';
import { namesInWords } from '../../shell/message/people-in-words.ts';
import { t } from './texts.ts';

/**
 * The flag is set when the person has decided against the mailbox in this pool, so that a waiting message does not
 * bring the suggestion back.
 */
export function declined(poolId: Id) {
  return pageFlag(`rockpool-mailbox-declined-${poolId}`);
}

export function whomToAsk({ members }: PoolView): string {
  const owners = members.filter(({ role }) => role === 'owner').map(({ userId }) => userId);
  return t('ask', { names: namesInWords(owners, members), count: owners.length });
}
