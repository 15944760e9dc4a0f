// Who can be reached, judged from the network alone, and whether they are. Only honest members count, as ends and as
// ways between them.

import { FULL_MESH_DEVICES_MAX } from '../../src/net/limits.ts';
import type { Machine } from './network.ts';
import type { Program } from './program.ts';
import type { World } from './world.ts';

/** A device tries about this many others within minutes. In a larger pool, it must have a path to this share of them. */
const SEARCHED_DEVICES = 64;
const PARTNERS_MIN = 1 / 8;

export type Group = readonly Program[];
type Relation = (a: Program, b: Program) => boolean;

function componentsOf(programs: Group, areLinked: Relation): readonly Group[] {
  const left = new Set(programs);
  const groups: Program[][] = [];
  for (const first of left) {
    const group = [first];
    left.delete(first);
    for (const member of group) {
      for (const other of left)
        if (areLinked(member, other) && left.delete(other)) group.push(other);
    }
    groups.push(group);
  }
  return groups;
}

const arePeers: Relation = (a, b) => a.peers.has(b.owner.id) && b.peers.has(a.owner.id);

/** Pairs with a direct connection that carries packets. */
function directPairs({ network }: World): Relation {
  const reached = new Map<Machine, Set<Machine | undefined>>();
  for (const { machine, reached: other, isFirst } of network.connections.values()) {
    if (isFirst) reached.set(machine, (reached.get(machine) ?? new Set()).add(other));
  }
  const isDirect: Relation = (a, b) => a.peers.get(b.owner.id)?.through === undefined;
  return (a, b) =>
    arePeers(a, b) && isDirect(a, b) && reached.get(a.machine)?.has(b.machine) === true;
}

function canBeIntroduced({ servers, network }: World): Relation {
  return ({ machine: a }, { machine: b }) =>
    servers.reaches(a) && servers.reaches(b) && network.canConnect(a, b);
}

/**
 * Devices are in one group if a chain of pairs joins them, of which each is connected, or has a path and the servers to
 * introduce it. So a device that has neither a connection nor the servers is alone.
 */
export function reachableGroups(world: World): readonly Group[] {
  const [areDirect, canMeet] = [directPairs(world), canBeIntroduced(world)];
  const honest = world.honest();
  const { size } = world.programs;
  const hasPartners = (a: Program) =>
    size <= SEARCHED_DEVICES || honest.filter((b) => canMeet(a, b)).length >= size * PARTNERS_MIN;
  const found = new Set(honest.filter(hasPartners));
  return componentsOf(
    honest,
    (a, b) => (found.has(a) && found.has(b) && canMeet(a, b)) || areDirect(a, b),
  );
}

/** Blocks pass at most one device that does not keep them: the relay, which must be a neighbour of the receiver. */
export function canServe(world: World, group: Group): Relation {
  const [areDirect, canMeet] = [directPairs(world), canBeIntroduced(world)];
  const haveWay: Relation = (a, b) => canMeet(a, b) || areDirect(a, b);
  return (holder, receiver) =>
    arePeers(holder, receiver) ||
    haveWay(holder, receiver) ||
    group.some((it) => it.owner.mayRelay && areDirect(it, receiver) && haveWay(holder, it));
}

/** Says who is not reached; undefined if everybody is. */
export function unreached(world: World, group: Group): string | undefined {
  const parts = componentsOf(group, arePeers).toSorted((a, b) => a.length - b.length);
  if (parts.length > 1) {
    const names = parts[0]?.slice(0, 8).map(({ owner }) => owner);
    return `no chain of connections leads from ${names?.join(', ')} to the others`;
  }
  return world.devices.size <= FULL_MESH_DEVICES_MAX ? missingPair(world, group) : undefined;
}

/** In a small pool, two devices with a common neighbour connect if they have a path, or if that neighbour may relay. */
function missingPair(world: World, group: Group): string | undefined {
  const [areDirect, canMeet] = [directPairs(world), canBeIntroduced(world)];
  for (const [at, a] of group.entries()) {
    for (const b of group.slice(at + 1)) {
      const common = group.filter((third) => areDirect(a, third) && areDirect(b, third));
      const hasPath = world.network.canConnect(a.machine, b.machine);
      const pair = `${a.owner} and ${b.owner}`;
      if ((canMeet(a, b) || (hasPath && common.length > 0)) && !areDirect(a, b)) {
        return `${pair} have a path, and no direct connection`;
      }
      const relay = common.find(({ owner }) => owner.mayRelay);
      if (relay && !arePeers(a, b))
        return `${pair} are not connected, although ${relay.owner} could relay`;
    }
  }
  return undefined;
}
