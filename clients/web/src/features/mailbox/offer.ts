import type { Id, PoolView } from '@rockpool/client-core';
import { pageFlag } from '../../platform/page-flag.ts';
import { namesInWords } from '../../shell/message/people-in-words.ts';
import { t } from './texts.ts';

/** The person has decided against the mailbox in this pool, so it is not offered at a message again. */
export function declined(poolId: Id) {
  return pageFlag(`rockpool-mailbox-declined-${poolId}`);
}

export function whomToAsk({ members }: PoolView): string {
  const owners = members.filter(({ role }) => role === 'owner').map(({ userId }) => userId);
  return t('ask', { names: namesInWords(owners, members), count: owners.length });
}
