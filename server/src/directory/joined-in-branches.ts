import { type Bytes, chooseBranch, toHex } from '@rockpool/protocol';
import type { BranchesRow } from './branch-rows.ts';

/** [DIR-33] The users who join in the branch that would continue the chain after `head`, if the grace period ended now. */
export function joinedInBranches(head: Bytes, branches: BranchesRow | undefined): readonly Bytes[] {
  const links = branches?.links ?? [];
  const choice = chooseBranch(head, links);
  if (choice?.kind !== 'taken') return [];
  const byHash = new Map(links.map((link) => [toHex(link.hash), link]));
  const joined: Bytes[] = [];
  for (let link = byHash.get(toHex(choice.tip)); link; link = byHash.get(toHex(link.prev)))
    if (link.joined) joined.push(link.joined);
  return joined;
}
