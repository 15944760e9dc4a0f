// Decides which nodes should be members and voters of a group, and the next change towards that. Every node
// is a member of every group. Three nodes vote (in the meta group five, from nine nodes on); the others are
// learners.
//
// A vote moves only to a node where its cost (costOf) is lower. The cost counts these faults, the worst first:
// voters that share a zone, voters that share a machine, votes on nodes that are gone, and unequal shares of votes
// among machines and among nodes. Each move lowers one of them without raising a worse one, so the moves end.

import type { ConfigurationChange } from '../core/configuration.ts';
import type { Configuration, NodeId } from '../core/entry.ts';
import type { Presence } from './presence.ts';
import type { VoteShares } from './vote-shares.ts';

const VOTERS = 3;
const META_VOTERS = 5;
const META_VOTERS_FROM = 9;

/** The most important part comes first; a later one only decides between equals. */
type Cost = readonly number[];

export interface Placement {
  readonly group: number;
  readonly configuration: Configuration;
  /** The nodes that are not leaving, ordered by id. */
  readonly staying: readonly NodeId[];
  /** True for nodes that are known to leave. A node that is merely unknown here may have joined since. */
  readonly isDeparting: (node: NodeId) => boolean;
  /**
   * A leaving node that must still receive this group's log: it becomes a learner instead of being removed.
   */
  readonly mustReceiveLog: (node: NodeId) => boolean;
  /** Learners that would not delay commits as voters. */
  readonly isCaughtUp: (learner: NodeId) => boolean;
  readonly presenceOf: (node: NodeId) => Presence;
  readonly machineOf: (node: NodeId) => string;
  readonly zoneOf: (node: NodeId) => string;
  /** The votes in all groups, including this one. */
  readonly shares: Pick<VoteShares, 'ofMachine' | 'ofNode'>;
  /** The group's leader, which decides. */
  readonly leader: NodeId;
}

/** undefined if no change is needed, or none is possible yet. */
export function nextChange(placement: Placement): ConfigurationChange | undefined {
  const { configuration, staying, isDeparting, mustReceiveLog } = placement;
  const { voters, learners } = configuration;
  const missing = staying.filter((node) => !voters.includes(node) && !learners.includes(node));
  if (missing.length > 0) return { addLearners: missing };
  const leaving = voters.filter((voter) => isDeparting(voter));
  const kept = voters.length - leaving.length;
  const wanted = Math.max(0, wantedVoters(placement, kept) - kept);
  const promote = chooseVoters(placement, wanted);
  // Two voters are no safer than one: stay with one until two more can be promoted.
  if (promote.length === wanted && wanted + leaving.length > 0) {
    const demote = leaving.filter(mustReceiveLog);
    const remove = leaving.filter((voter) => !mustReceiveLog(voter));
    return demote.length > 0 ? { promote, demote, remove } : { promote, remove };
  }
  const gone = learners.filter((learner) => isDeparting(learner) && !mustReceiveLog(learner));
  if (gone.length > 0) return { remove: gone };
  if (leaving.length > 0) return undefined;
  return kept > wantedVoters(placement, kept) ? demoteVoter(placement) : moveVoter(placement);
}

/** The cheapest learners that can vote at once. */
function chooseVoters(placement: Placement, count: number): readonly NodeId[] {
  const { configuration, isDeparting, isCaughtUp } = placement;
  const voters = configuration.voters.filter((voter) => !isDeparting(voter));
  const candidates = rotatedLearners(placement).filter(isCaughtUp);
  const chosen: NodeId[] = [];
  while (chosen.length < count) {
    const left = candidates.filter((node) => !chosen.includes(node));
    const next = cheapest(left, (node) => costOf(placement, node, [...voters, ...chosen]));
    if (next === undefined) break;
    chosen.push(next);
  }
  return chosen;
}

/** For the meta group of a cluster that has shrunk. A voter that may be away goes first. */
function demoteVoter(placement: Placement): ConfigurationChange | undefined {
  const { configuration, leader, presenceOf } = placement;
  const followers = configuration.voters.filter((voter) => voter !== leader);
  const doubtful = followers.filter((voter) => presenceOf(voter) !== 'steady');
  const demoted = cheapest(doubtful.length > 0 ? doubtful : followers, (voter) =>
    costOf(placement, voter, configuration.voters, voter).map((part) => -part),
  );
  return demoted === undefined ? undefined : { demote: [demoted] };
}

/** The move of one vote that saves most, if any does. */
function moveVoter(placement: Placement): ConfigurationChange | undefined {
  const { configuration, isCaughtUp, presenceOf } = placement;
  const learners = rotatedLearners(placement).filter((node) => {
    return presenceOf(node) === 'steady' && isCaughtUp(node);
  });
  const moves = movableVoters(placement).flatMap((from) => {
    const before = costOf(placement, from, configuration.voters, from);
    return learners.map((to) => {
      const after = costOf(placement, to, configuration.voters, from);
      return { from, to, change: after.map((part, at) => part - (before[at] ?? 0)) };
    });
  });
  const saving = moves.filter(({ change }) => isLower(change, []));
  const best = cheapest(saving, ({ change }) => change);
  return best && { promote: [best.to], demote: [best.from] };
}

/**
 * While a voter is missing, the majority needs the others, and its place may be unknown here. The leader stays,
 * because its replacement would interrupt the group, and because leaders then come to rest whatever votes do.
 */
function movableVoters({ configuration, leader, presenceOf }: Placement): readonly NodeId[] {
  const followers = configuration.voters.filter((voter) => voter !== leader);
  if (followers.every((voter) => presenceOf(voter) === 'steady')) return followers;
  return followers.filter((voter) => presenceOf(voter) === 'gone');
}

/**
 * The cost of a vote on this node, beside `voters`. The vote of `replaced` does not count. A node that is gone
 * keeps its vote rather than two voters sharing a zone or machine: it may return when that one is lost.
 */
function costOf(
  { zoneOf, machineOf, presenceOf, shares }: Placement,
  node: NodeId,
  voters: readonly NodeId[],
  replaced?: NodeId,
): Cost {
  const others = voters.filter((voter) => voter !== replaced);
  const isBesideReplaced = replaced !== undefined && machineOf(replaced) === machineOf(node);
  return [
    others.filter((voter) => zoneOf(voter) === zoneOf(node)).length,
    others.filter((voter) => machineOf(voter) === machineOf(node)).length,
    Number(presenceOf(node) === 'gone'),
    shares.ofMachine(node) - Number(isBesideReplaced),
    shares.ofNode(node) - Number(node === replaced),
  ];
}

/** The first one with the lowest cost. */
function cheapest<T>(all: readonly T[], costOfEach: (each: T) => Cost): T | undefined {
  let best: { readonly each: T; readonly cost: Cost } | undefined;
  for (const each of all) {
    const cost = costOfEach(each);
    if (best === undefined || isLower(cost, best.cost)) best = { each, cost };
  }
  return best?.each;
}

/** Parts that `other` lacks count as zero. */
function isLower(cost: Cost, other: Cost): boolean {
  const differences = cost.map((part, at) => part - (other[at] ?? 0));
  return (differences.find((difference) => difference !== 0) ?? 0) < 0;
}

/**
 * Called before a node leaves. Returns the nodes whose absence prevents it: none if enough of the future
 * voters are running, otherwise all remaining nodes that are not running.
 */
export function nodesBlockingRemoval(after: {
  readonly group: number;
  readonly configuration: Configuration;
  readonly staying: readonly NodeId[];
  readonly isLive: (node: NodeId) => boolean;
}): readonly NodeId[] {
  const { configuration, staying, isLive } = after;
  const kept = staying.filter((node) => configuration.voters.includes(node));
  const others = staying.filter((node) => !kept.includes(node));
  const vacancies = Math.max(0, wantedVoters(after, kept.length) - kept.length);
  const filled = Math.min(vacancies, others.filter(isLive).length);
  const voting = kept.filter(isLive).length + filled;
  if (filled === vacancies && voting > (kept.length + vacancies) / 2) return [];
  return staying.filter((node) => !isLive(node));
}

function wantedVoters(
  { group, staying }: Pick<Placement, 'group' | 'staying'>,
  kept: number,
): number {
  if (staying.length < VOTERS) return Math.max(1, kept);
  return group === 0 && staying.length >= META_VOTERS_FROM ? META_VOTERS : VOTERS;
}

/** Rotates the list by group number, so that the groups have different voters. */
function rotatedLearners({ group, configuration, staying }: Placement): NodeId[] {
  const first = group % Math.max(1, staying.length);
  const turned = [...staying.slice(first), ...staying.slice(0, first)];
  return turned.filter((node) => configuration.learners.includes(node));
}
