// Decides which nodes should be members and voters of a group, and the next change towards that. Every node
// is a member of every group. Three or five nodes vote (ADR 0063); the others are learners.
//
// A vote moves only to a node where its cost (costOf) is lower. The cost counts these faults, the worst first:
// voters that share a zone, voters that share a machine, votes on nodes that are gone, and unequal shares of votes
// among machines and among nodes. Each move lowers one of them without raising a worse one, so the moves end.

import type { ConfigurationChange } from '../core/configuration.ts';
import type { Configuration, NodeId } from '../core/entry.ts';
import type { VoterTarget } from '../meta/voter-target.ts';
import type { Presence } from './presence.ts';
import type { VoteShares } from './vote-shares.ts';

const VOTERS = 3;
const MORE_VOTERS = 5;
/** Of five voters, so that the others are a majority. */
const ZONE_VOTERS_MAX = 2;
/** Without a target, the meta group has five voters from so many nodes on. */
const META_VOTERS_FROM = 9;

/** The most important part comes first; a later one only decides between equals. */
type Cost = readonly number[];

export interface Placement {
  readonly group: number;
  readonly configuration: Configuration;
  /** The nodes that are not leaving, ordered by id. */
  readonly staying: readonly NodeId[];
  readonly target?: VoterTarget | undefined;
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

type NodePlaces = Pick<Placement, 'staying' | 'presenceOf' | 'machineOf' | 'zoneOf'>;

/** undefined while a node may be away, because its place may then be unknown, and if five cannot vote anyway. */
export function voterTargetOf(places: NodePlaces): VoterTarget | undefined {
  const { staying, presenceOf } = places;
  if (staying.length < MORE_VOTERS) return undefined;
  if (staying.some((node) => presenceOf(node) !== 'steady')) return undefined;
  return hasFiveApart(staying, places) ? MORE_VOTERS : VOTERS;
}

/** Whether five of these nodes keep a majority without any two machines, and without any one of several zones. */
function hasFiveApart(nodes: readonly NodeId[], places: NodePlaces): boolean {
  const { staying, presenceOf, machineOf, zoneOf } = places;
  const machinesOf = (some: readonly NodeId[]) => new Set(some.map(machineOf)).size;
  if (machinesOf(nodes) < MORE_VOTERS) return false;
  const zones = new Set(staying.filter((node) => presenceOf(node) !== 'gone').map(zoneOf));
  if (zones.size === 1) return true;
  const byZone = [...Map.groupBy(nodes, zoneOf).values()];
  const votes = byZone.reduce((sum, zone) => sum + Math.min(machinesOf(zone), ZONE_VOTERS_MAX), 0);
  return votes >= MORE_VOTERS;
}

/** undefined if no change is needed, or none is possible yet. */
export function nextChange(placement: Placement): ConfigurationChange | undefined {
  const { configuration, staying, isDeparting, mustReceiveLog } = placement;
  const { voters, learners } = configuration;
  const missing = staying.filter((node) => !voters.includes(node) && !learners.includes(node));
  if (missing.length > 0) return { addLearners: missing };
  const leaving = voters.filter((voter) => isDeparting(voter));
  const kept = voters.length - leaving.length;
  const size = canHaveFive(placement) ? MORE_VOTERS : neededVoters(placement, kept);
  const wanted = Math.max(0, size - kept);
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
  return kept > size ? demoteVoter(placement) : moveVoter(placement);
}

/**
 * Five voters stay whoever is away. A vacancy that no learner can fill at once is not waited for, because that
 * learner may be dead. Three vote meanwhile, since four survive no more losses.
 */
function canHaveFive(placement: Placement): boolean {
  const { target, configuration, isDeparting } = placement;
  if (target !== MORE_VOTERS) return false;
  const kept = configuration.voters.filter((voter) => !isDeparting(voter));
  if (kept.length >= MORE_VOTERS) return true;
  return hasFiveApart([...kept, ...chooseVoters(placement, MORE_VOTERS - kept.length)], placement);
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

/** For a group that returns to three voters. A voter that may be away goes first. */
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
  readonly target: VoterTarget | undefined;
  readonly isLive: (node: NodeId) => boolean;
}): readonly NodeId[] {
  const { configuration, staying, isLive } = after;
  const kept = staying.filter((node) => configuration.voters.includes(node));
  const others = staying.filter((node) => !kept.includes(node));
  const vacancies = Math.max(0, neededVoters(after, kept.length) - kept.length);
  const filled = Math.min(vacancies, others.filter(isLive).length);
  const voting = kept.filter(isLive).length + filled;
  if (filled === vacancies && voting > (kept.length + vacancies) / 2) return [];
  return staying.filter((node) => !isLive(node));
}

/** A leaving voter stays until the group has so many others. */
function neededVoters(
  { group, staying, target }: Pick<Placement, 'group' | 'staying' | 'target'>,
  kept: number,
): number {
  if (staying.length < VOTERS) return Math.max(1, kept);
  if (target !== undefined) return VOTERS;
  return group === 0 && staying.length >= META_VOTERS_FROM ? MORE_VOTERS : VOTERS;
}

/** Rotates the list by group number, so that the groups have different voters. */
function rotatedLearners({ group, configuration, staying }: Placement): NodeId[] {
  const first = group % Math.max(1, staying.length);
  const turned = [...staying.slice(first), ...staying.slice(0, first)];
  return turned.filter((node) => configuration.learners.includes(node));
}
