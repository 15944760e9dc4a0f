// [CON-4] Reads from an invite whether the pool hid its history from newcomers. The invite is in the chain, so every
// device has it before it meets the newcomer. The `setting` record comes only from other members, and may be missing.

import { equalBytes, type PoolInvite, peekPoolStatement } from '@rockpool/protocol';
import type { PoolChain } from '../../identity/chains/stored-chain.ts';

/** Releases up to 0.5.0 had no `hides` field, and marked such an invite by signing exactly this lifetime. */
const HIDING_INVITE_LIFETIME_MS = 604_679_999;

export function hidesHistory({
  hides,
  time,
  expiry,
}: Pick<PoolInvite, 'hides' | 'time' | 'expiry'>): boolean {
  return hides === 1 || expiry - time === HIDING_INVITE_LIFETIME_MS;
}

/** Returns true if the chain entry with this seq is a join with an invite that hides the history. */
export function joinsWithoutHistory(
  { entries: chainEntries, states }: PoolChain,
  seq: number,
): boolean {
  const statementAt = (at: number) => {
    const peeked = chainEntries[at] && peekPoolStatement(chainEntries[at].envelope);
    return peeked?.ok ? peeked.value.statement : undefined;
  };
  const join = statementAt(seq);
  if (join?.kind !== 'pool.join') return false;
  const invite = statementAt(states.findLastIndex(({ head }) => equalBytes(head, join.invite)));
  return invite?.kind === 'pool.invite' && hidesHistory(invite);
}
