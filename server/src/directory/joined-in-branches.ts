// Finds the users whose join is among the lost entries of a pool's chain that clients have returned after a restore.

import { type Bytes, chooseBranch, toHex } from '@rockpool/protocol';
import type { BranchesRow } from './branch-rows.ts';

/** [DIR-33] If the returned histories (branches) conflict, only the one that would win at this moment counts. */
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
