// The end of a chain is reserved for links that take something back. Nodes keep this rule when they append a link; a
// reader accepts every link within the chain's own limits.

import { type Refusal, refuse } from '../encoding/result.ts';
import {
  CHAIN_BYTES_MAX,
  CHAIN_ENTRIES_MAX,
  CHAIN_RESERVED_BYTES,
  CHAIN_RESERVED_ENTRIES,
} from '../limits.ts';
import type { Position } from './position.ts';
import type { PoolStatement, UserStatement } from './statements.ts';
import type { ValidatedChainEntry } from './validated-chain-entry.ts';

/** Why a node may not append this link, although it is valid; undefined if it may. */
export function checkReservedSpace({
  state,
  statement,
}: ValidatedChainEntry<Position, UserStatement | PoolStatement>): Refusal | undefined {
  const isOpen =
    state.seq <= CHAIN_ENTRIES_MAX - CHAIN_RESERVED_ENTRIES &&
    state.chainBytes <= CHAIN_BYTES_MAX - CHAIN_RESERVED_BYTES;
  return isOpen || revokesAccess(statement)
    ? undefined
    : refuse('CHAIN_QUOTA', 'the rest of the chain is reserved for links that take something back');
}

/** Whether the statement shuts out, ends, lowers or withdraws. */
export function revokesAccess(statement: UserStatement | PoolStatement): boolean {
  switch (statement.kind) {
    case 'user.change':
      return (statement.devices ?? statement.passkeys) !== undefined;
    case 'pool.end':
    case 'pool.withdraw':
      return true;
    case 'pool.role':
      return statement.role === 'member';
    default:
      return false;
  }
}
