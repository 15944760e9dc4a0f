// Once the faults have ended, votes and leaders must spread. The check does not use the code that moves them: it
// tries every single move, and rates the whole cluster before and after it.

import type { Place } from '../../../src/ports.ts';
import type { Random } from '../random.ts';
import type { SimMachine } from './sim-machine.ts';

const UNTOLD_CHANCE = 0.4;
/** That five founders have a machine each, which would otherwise be rare. */
const APART_CHANCE = 0.7;

type PlaceOf = (node: SimMachine) => Place | undefined;

interface Group {
  readonly voters: readonly SimMachine[];
  readonly leader: SimMachine;
}

/** In some runs nodes share machines, and these share zones. */
export function drawPlaces(
  machines: readonly SimMachine[],
  random: Random,
  founders: number,
): void {
  if (random.chance(UNTOLD_CHANCE)) return;
  const zones = random.between(1, 3);
  const areApart = founders === 5 && random.chance(APART_CHANCE);
  for (const [at, each] of machines.entries()) {
    const machine = areApart && at < founders ? at + 1 : random.between(1, machines.length);
    each.place = { machine: `machine-${machine}`, zone: `zone-${machine % zones}` };
  }
}

/** Changes whenever the members or the leader of a group do. */
export function changesOf(live: readonly SimMachine[]): string {
  const node = live[0];
  const statuses = node?.cluster?.groups.map((group) => node.driver?.member(group)?.raft.status());
  return (statuses ?? []).map((status) => `${status?.term} ${status?.configurationIndex}`).join();
}

/** A move that is still due, in words. `live` must agree on all logs and leaders. */
export function unevenness(
  live: readonly SimMachine[],
  all: readonly SimMachine[],
): string | undefined {
  const [status, meta] = [live[0]?.cluster?.status(), live[0]?.meta];
  if (status === undefined || meta === undefined) return 'no node runs';
  const named = (ids: readonly (string | undefined)[]) => all.filter(({ id }) => ids.includes(id));
  const groups = status.groups.flatMap(({ members, leader }) => {
    return named([leader]).map((node) => ({ voters: named(members.voters), leader: node }));
  });
  const { staying, leaving } = meta;
  const running = live.filter(({ id }) => staying.includes(id));
  const isRising = status.level.risesAtMs !== undefined && live.length === meta.nodes.length;
  if (isRising) return 'the level is about to rise';
  if (meta.clusterVersion >= 3 && staying.length >= 5 && running.length === staying.length) {
    const target = canBeFive([], running, ({ place }) => place) ? 5 : 3;
    if (meta.voterTarget !== target) return `the target is not ${target} voters`;
  }
  const wantedIn = (at: number, kept: readonly SimMachine[], { leader }: Group) => {
    if (meta.voterTarget === undefined) return at === 0 && staying.length >= 9 ? 5 : 3;
    const isFive = kept.length === 5 || canBeFive(kept, running, placesKnownTo(leader, running));
    return isFive ? meta.voterTarget : 3;
  };
  for (const [at, group] of groups.entries()) {
    const { voters } = group;
    const kept = voters.filter(({ id }) => !leaving.includes(id));
    const lacks = wantedIn(at, kept, group) - kept.length;
    const canFill = running.filter((node) => !kept.includes(node)).length >= lacks;
    if (lacks !== 0 && canFill) return `group ${at} has ${kept.length} voters that stay`;
    const vote = lacks === 0 ? dueVote(groups, at, running) : undefined;
    const fault = vote ?? dueLeader(groups, group, running);
    if (fault !== undefined) return `in group ${at} ${fault}`;
  }
  return undefined;
}

/** Tries every way to fill up to five voters on five machines, without three in one of several zones. */
function canBeFive(
  voters: readonly SimMachine[],
  live: readonly SimMachine[],
  placeOf: PlaceOf,
): boolean {
  const machines = new Set(voters.map((node) => placeOf(node)?.machine ?? node.id));
  const zones = [...Map.groupBy(voters, (node) => placeOf(node)?.zone).values()];
  const hasZones = new Set(live.map(({ place }) => place.zone)).size > 1;
  if (machines.size < voters.length) return false;
  if (hasZones && zones.some(({ length }) => length > 2)) return false;
  return voters.length === 5 || live.some((node) => canBeFive([...voters, node], live, placeOf));
}

/** The judge may have started after a node died, and then cannot know where that one ran. */
function placesKnownTo(judge: SimMachine, live: readonly SimMachine[]): PlaceOf {
  const peers = judge.cluster?.nodes.peers() ?? [];
  return (node) => {
    return live.includes(node) ? node.place : peers.find((it) => it.node.id === node.id)?.node;
  };
}

function dueVote(
  groups: readonly Group[],
  at: number,
  live: readonly SimMachine[],
): string | undefined {
  const { voters, leader } = groups[at] as Group;
  const learners = live.filter((node) => !voters.includes(node));
  const dead = voters.filter((node) => !live.includes(node));
  for (const from of dead.length > 0 ? dead : voters.filter((node) => node !== leader)) {
    for (const to of learners) {
      const moved = voters.with(voters.indexOf(from), to);
      const rating = (each: readonly Group[]) => {
        return ratingOf(each, leader, live);
      };
      const after = rating(groups.with(at, { voters: moved, leader }));
      const difference = rating(groups).map((part, index) => part - (after[index] ?? 0));
      const isBetter = (difference.find((part) => part !== 0) ?? 0) > 0;
      if (isBetter) return `node ${to.node.name} should vote in place of ${from.node.name}`;
    }
  }
  return undefined;
}

/** Lower is better, and an earlier part matters more. */
function ratingOf(
  groups: readonly Group[],
  judge: SimMachine,
  live: readonly SimMachine[],
): readonly number[] {
  const placeOf = placesKnownTo(judge, live);
  const machineOf = (node: SimMachine) => placeOf(node)?.machine ?? node.id;
  const votes = groups.flatMap(({ voters }) => voters);
  const withinGroups = (nameOf: (node: SimMachine) => string) => {
    return squares(groups.flatMap(({ voters }, at) => voters.map((it) => `${at} ${nameOf(it)}`)));
  };
  return [
    withinGroups((node) => placeOf(node)?.zone ?? ''),
    withinGroups(machineOf),
    votes.filter((node) => !live.includes(node)).length,
    squares(votes.map(machineOf)),
    squares(votes.map(({ id }) => id)),
  ];
}

function dueLeader(
  groups: readonly Group[],
  { voters, leader }: Group,
  live: readonly SimMachine[],
): string | undefined {
  const ledBy = ({ machineName }: SimMachine) => {
    return groups.filter((group) => group.leader.machineName === machineName).length;
  };
  const better = voters.find((node) => live.includes(node) && ledBy(leader) - ledBy(node) > 1);
  return better && `node ${better.node.name} should lead in place of ${leader.node.name}`;
}

/** The sum of the squares of how often each name occurs. */
function squares(names: readonly string[]): number {
  const counts = Map.groupBy(names, (name) => name);
  return [...counts.values()].reduce((sum, { length }) => sum + length ** 2, 0);
}
