import { type Ref, toHex } from '@rockpool/protocol';
import type { PoolChain } from '../../identity/chains/stored-chain.ts';

/** The members and former members of a pool, each once. */
export function usersOf({ states }: PoolChain): Iterable<Ref> {
  const { members = [], former = [] } = states.at(-1) ?? {};
  return new Map([...members, ...former].map(({ user }) => [toHex(user[1]), user])).values();
}
