// A person's own pool has no chain. It has the user's id, the user as its only member, and the heads of the user's chain.

import type { PoolState, UserState } from '@rockpool/protocol';
import type { PoolChain, UserChain } from './stored-chain.ts';

const derived = new WeakMap<UserChain, PoolChain>();

/** Has a state for each link of the user's chain, and no links. */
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
