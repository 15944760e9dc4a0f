// Lists the mutants of the cluster, which are mistakes that real Raft systems have made.

import { COMMIT_AND_LOG } from './commit-and-log.ts';
import { DURABILITY } from './durability.ts';
import { FLOW } from './flow.ts';
import { MEMBERSHIP, WHO_COUNTS } from './membership.ts';
import type { ClusterMutant } from './mutant.ts';
import { READS } from './reads.ts';
import { VOTES } from './votes.ts';

export const MUTANTS: readonly ClusterMutant[] = [
  ...COMMIT_AND_LOG,
  ...WHO_COUNTS,
  ...VOTES,
  ...READS,
  ...DURABILITY,
  ...MEMBERSHIP,
  ...FLOW,
];

export function mutantOf(id: string): ClusterMutant {
  const found = MUTANTS.find((mutant) => mutant.id === id);
  if (found === undefined) throw new Error(`unknown mutant: ${id}`);
  return found;
}
