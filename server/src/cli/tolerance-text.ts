// Builds the line of `rockpool status` that says how many machines may fail.

import type { ClusterStatus } from '@rockpool/cluster';
import { machineCount, machineOf } from '../findings/next-step.ts';

const FIVE_VOTERS_NEED =
  'five voters need level 3, all nodes running, and at most two in each of several zones';

/** Returns no line while a majority is missing or the members are unknown, because other lines explain those states. */
export function toleranceLines(cluster: ClusterStatus): readonly string[] {
  const { groups, peers } = cluster;
  const sets = groups.flatMap(({ members: { voters, outgoing } }) =>
    outgoing.length === 0 ? [voters] : [voters, outgoing],
  );
  const count = Math.min(...sets.map((voters) => lossesSurvived(voters, cluster)));
  if (count < 0 || sets.length === 0) return [];
  const further = peers.some(({ connected, isBehind }) => !connected || isBehind) ? 'further ' : '';
  const line =
    count > 1
      ? `any ${count} ${further}machines may fail at once`
      : count === 1
        ? `any 1 ${further}machine may fail`
        : `the loss of 1 ${further}machine can stop all changes`;
  const lacksVoters = machineCount(cluster) >= 5 && sets.some(({ length }) => length < 5);
  return [lacksVoters ? `${line}; ${FIVE_VOTERS_NEED}` : line];
}

/** Returns how many machines may fail if those with the most votes fail first, or -1 if the majority is already missing. */
function lossesSurvived(voters: readonly string[], { self, peers }: ClusterStatus): number {
  const others = peers.filter(({ connected, isBehind }) => connected && !isBehind);
  const voting = [self, ...others.map(({ node }) => node)].filter(({ id }) => voters.includes(id));
  const machines = [...Map.groupBy(voting, machineOf).values()].sort((a, b) => b.length - a.length);
  return machines.findLastIndex(
    (_, lost) => machines.slice(lost).flat().length > voters.length / 2,
  );
}
