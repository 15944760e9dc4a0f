// Checks whether a chain accepts new entries. After a restore, a chain is closed while clients may return lost entries
// (the grace period), and then until one of the returned histories (branches) has been chosen.

import type { Bytes } from '@rockpool/protocol';
import { branchesRow } from './branch-rows.ts';
import { headOf } from './chain-rows.ts';
import { graceIn, isCollecting } from './grace.ts';
import { branchesKey, GRACE_KEY } from './keys.ts';
import { type Outcome, type Rows, refusedAs } from './outcome.ts';

/** Returns the row keys that refusalIfClosed reads. */
export function closingKeys(chainId: Bytes): readonly Bytes[] {
  return [GRACE_KEY, branchesKey(chainId)];
}

/** Returns undefined if the chain accepts new entries. */
export function refusalIfClosed(
  rows: Rows,
  state: { readonly ref: readonly [number, Bytes]; readonly seq: number; readonly head: Bytes },
  timeMs: number,
): Outcome | undefined {
  if (isCollecting(graceIn(rows), timeMs)) {
    return refusedAs(
      'CHAIN_GRACE',
      'changes are refused while lost links are collected',
      headOf(state),
    );
  }
  const row = rows(branchesKey(state.ref[1]));
  if (row === undefined) return undefined;
  return branchesRow.decode(row).open === undefined
    ? refusedAs('CHAIN_GRACE', 'a branch of the chain is about to be chosen', headOf(state))
    : refusedAs(
        'CHAIN_UNDECIDED',
        'the operator has not chosen a branch of the chain yet',
        headOf(state),
      );
}
