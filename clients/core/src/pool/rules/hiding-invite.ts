// [CON-4] Reads and writes the invites whose signed lifetime tells that the pool hid its history. Every device has read the
// invite before it meets the newcomer, while the `setting` record comes only from other members.

import {
  EXPIRY_MARGIN_MS,
  equalBytes,
  INVITE_LIFE_MAX_MS,
  peekPoolStatement,
} from '@rockpool/protocol';
import type { PoolChain } from '../../identity/chains/held-chain.ts';
import type { PoolRules } from '../../view/pool.ts';

/** How long an invite lasts, from the statement's `time` to its `expiry`. */
export const INVITE_LIFE_MS: Readonly<Record<PoolRules['history'], number>> = {
  all: INVITE_LIFE_MAX_MS - EXPIRY_MARGIN_MS,
  sinceJoining: INVITE_LIFE_MAX_MS - 2 * EXPIRY_MARGIN_MS - 1,
};

/** Whether the link with this seq is a join with such an invite. */
export function joinsWithoutHistory({ links, states }: PoolChain, seq: number): boolean {
  const statementAt = (at: number) => {
    const peeked = links[at] && peekPoolStatement(links[at].envelope);
    return peeked?.ok ? peeked.value.statement : undefined;
  };
  const join = statementAt(seq);
  if (join?.kind !== 'pool.join') return false;
  const invite = statementAt(states.findLastIndex(({ head }) => equalBytes(head, join.invite)));
  return (
    invite?.kind === 'pool.invite' && invite.expiry - invite.time === INVITE_LIFE_MS.sinceJoining
  );
}
