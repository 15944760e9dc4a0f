// Lists the users whose chains belong in a pool's export.

import { type Ref, toHex } from '@rockpool/protocol';
import type { PoolChain } from '../../identity/chains/stored-chain.ts';

/** Returns the members and former members of a pool, without duplicates. */
export function usersOf({ states }: PoolChain): Iterable<Ref> {
  const { members = [], former = [] } = states.at(-1) ?? {};
  return new Map([...members, ...former].map(({ user }) => [toHex(user[1]), user])).values();
}
