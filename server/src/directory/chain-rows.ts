// Handles repeated and conflicting entries for both user chains and pool chains. An entry that is already in the chain
// is answered as done, however often it is submitted. A different entry with the same seq is refused, and the refusal
// names the chain's head.

import {
  type Bytes,
  equalBytes,
  type Head,
  peekPoolStatement,
  peekUserStatement,
} from '@rockpool/protocol';
import { done, type Outcome, refusedAs } from './outcome.ts';
import { chainEntryRow } from './rows.ts';

interface Position {
  readonly seq: number;
  readonly head: Bytes;
}

export function headOf(state: Position): Head {
  return [state.seq, state.head];
}

/** Returns undefined if the chain has no entry with this seq yet. */
export function outcomeIfSeqTaken(
  state: Position | undefined,
  row: Bytes | undefined,
  chainEntry: { readonly seq: number; readonly hash: Bytes },
): Outcome | undefined {
  if (state === undefined || row === undefined) return undefined;
  const stored = chainEntryRow.decode(row);
  if (equalBytes(hashOf(stored.envelope), chainEntry.hash)) {
    return done([chainEntry.seq, chainEntry.hash], stored.time);
  }
  return refusedAs(
    'CHAIN_CONFLICT',
    `the chain has another link with seq ${chainEntry.seq}`,
    headOf(state),
  );
}

function hashOf(envelope: Bytes): Bytes {
  const user = peekUserStatement(envelope);
  const peeked = user.ok ? user : peekPoolStatement(envelope);
  if (!peeked.ok) throw new Error(`unreadable link row: ${peeked.detail}`);
  return peeked.value.hash;
}
