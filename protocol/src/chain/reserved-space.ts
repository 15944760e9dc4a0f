// Reserves the last part of a chain's capacity for entries that revoke access. Nodes enforce this rule when they append
// an entry; a reader accepts every entry within the chain's full limits.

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

/** Returns a refusal if a valid chain entry would use the reserved space without revoking access, and undefined otherwise. */
export function checkReservedSpace({
  state,
  statement,
}: ValidatedChainEntry<Position, UserStatement | PoolStatement>): Refusal | undefined {
  const hasUnreservedSpace =
    state.seq <= CHAIN_ENTRIES_MAX - CHAIN_RESERVED_ENTRIES &&
    state.chainBytes <= CHAIN_BYTES_MAX - CHAIN_RESERVED_BYTES;
  return hasUnreservedSpace || revokesAccess(statement)
    ? undefined
    : refuse('CHAIN_QUOTA', 'the rest of the chain is reserved for links that take something back');
}

/** Returns true if the statement revokes a device or passkey, ends a membership, demotes an owner or withdraws an invite. */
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
