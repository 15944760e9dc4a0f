// Derives a chain for a person's own pool, which has no real chain. The derived chain has the user's id, the user as
// its only member, and the heads of the user's chain.

import type { PoolState, UserState } from '@rockpool/protocol';
import type { PoolChain, UserChain } from './stored-chain.ts';

const derived = new WeakMap<UserChain, PoolChain>();

/** The result has a state for each entry of the user's chain, but no entries of its own. */
export function ownPoolChain(user: UserChain): PoolChain {
  const chain = derived.get(user) ?? { ref: user.ref, entries: [], states: [] };
  derived.set(user, chain);
  for (const state of user.states.slice(chain.states.length)) chain.states.push(asPool(state));
  return chain;
}

function asPool({ ref, seq, head, timeMs, chainBytes }: UserState): PoolState {
  const member = { user: ref, joinedSeq: 0, userHead: [seq, head], role: 'owner' } as const;
  return { ref, seq, head, timeMs, chainBytes, members: [member], invites: [] };
}
