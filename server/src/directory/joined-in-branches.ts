// Finds the users who have joined a pool in the chain entries collected during a grace period.

import { type Bytes, chooseBranch, toHex } from '@rockpool/protocol';
import type { BranchesRow } from './branch-rows.ts';

/**
 * [DIR-33] Returns the users who join in the branch that would continue the chain after `head`, if the grace period
 * ended at this moment.
 */
export function joinedInBranches(head: Bytes, branches: BranchesRow | undefined): readonly Bytes[] {
  const chainEntries = branches?.links ?? [];
  const choice = chooseBranch(head, chainEntries);
  if (choice?.kind !== 'taken') return [];
  const byHash = new Map(chainEntries.map((chainEntry) => [toHex(chainEntry.hash), chainEntry]));
  const joined: Bytes[] = [];
  for (
    let chainEntry = byHash.get(toHex(choice.tip));
    chainEntry;
    chainEntry = byHash.get(toHex(chainEntry.prev))
  )
    if (chainEntry.joined) joined.push(chainEntry.joined);
  return joined;
}
