// The rules for votes and leaders together, in random clusters of 17 groups. Each node decides by its own view.

import fc from 'fast-check';
import t from 'tap';
import { leaveJoint, nextConfiguration } from '../src/core/configuration.ts';
import type { Configuration } from '../src/core/entry.ts';
import { nextTransfer } from '../src/driver/leader-balance.ts';
import { nextChange } from '../src/driver/placement.ts';
import { VoteShares } from '../src/driver/vote-shares.ts';
import { Random } from '../testing/index.ts';

const GROUPS = 17;
const ROUNDS_MAX = 200;
const RUNS = { seed: 46, numRuns: 60 };

interface Group {
  configuration: Configuration;
  leader: string;
}

/** How a node sees the cluster. By default it reaches all others, and knows their places. */
interface Setting {
  readonly nodes: readonly string[];
  readonly machineOf: (node: string) => string;
  readonly zoneOf?: (node: string) => string;
  readonly reaches?: (self: string, node: string) => boolean;
  readonly isLagging?: (node: string) => boolean;
}

const nodesOf = (count: number) => Array.from({ length: count }, (_, at) => String(at));

/** As a cluster begins, or with random voters and leaders among `first`. */
function groupsOf(first: readonly string[], random: Random): Group[] {
  return Array.from({ length: GROUPS }, () => {
    const voters = random.shuffled(first).slice(0, 3);
    return { configuration: { voters, outgoing: [], learners: [] }, leader: voters[0] ?? '' };
  });
}

/** One turn of a node. Returns how many changes it has made. */
function decide(self: string, groups: Group[], setting: Setting): number {
  const { nodes, reaches = () => true, isLagging = () => false } = setting;
  const isHeard = (node: string) => node === self || reaches(self, node);
  const machineOf = (node: string) => (isHeard(node) ? setting.machineOf(node) : `host ${node}`);
  const zoneOf = (node: string) => (isHeard(node) && setting.zoneOf?.(node)) || '';
  const isReady = (node: string) => isHeard(node) && !isLagging(node);
  const led = groups.map(({ configuration: { voters }, leader }, group) => {
    const successors = leader === self ? voters.filter(isReady) : [];
    return { group, leader: isHeard(leader) ? leader : undefined, successors };
  });
  const transfer = nextTransfer(led, machineOf);
  if (transfer) groups[transfer.group]!.leader = transfer.to;
  let changes = transfer ? 1 : 0;
  for (const [at, group] of groups.entries()) {
    if (group.leader !== self) continue;
    const voters = groups.flatMap(({ configuration }) => configuration.voters);
    const change = nextChange({
      group: at,
      ...group,
      staying: nodes,
      isDeparting: () => false,
      mustReceiveLog: () => false,
      isCaughtUp: isReady,
      presenceOf: (node) => (isHeard(node) ? 'steady' : 'gone'),
      machineOf,
      zoneOf,
      shares: new VoteShares(voters, machineOf),
    });
    if (change === undefined) continue;
    const next = nextConfiguration(group.configuration, change);
    if (typeof next === 'string') throw new Error(next);
    if (!(change.promote ?? []).every(isReady)) throw new Error('a vote for a dead or slow node');
    group.configuration = leaveJoint(next);
    changes += 1;
  }
  return changes;
}

/** Throws unless the cluster comes to rest. */
function settled(seed: number, first: readonly string[], setting: Setting): readonly Group[] {
  const random = new Random(seed);
  const groups = groupsOf(first, random);
  for (let round = 0; round < ROUNDS_MAX; round += 1) {
    const changes = random.shuffled(setting.nodes).map((node) => decide(node, groups, setting));
    if (changes.every((count) => count === 0)) return groups;
  }
  throw new Error('the cluster does not come to rest');
}

function differenceOf(holders: readonly string[], { nodes, machineOf }: Setting): number {
  const shares = nodes.map((node) => holders.filter((it) => machineOf(it) === machineOf(node)));
  const counts = shares.map(({ length }) => length);
  return Math.max(...counts) - Math.min(...counts);
}

/** For up to twelve nodes: a number below `count` for each. */
const drawn = (count: number) => {
  const numbers = fc.array(fc.nat(count - 1), { minLength: 12, maxLength: 12 });
  return numbers.map((all) => (node: string) => all[Number(node)] ?? 0);
};

t.test('votes and leaders end up even on 4, 5 and 9 machines, from any beginning', (t) => {
  const cases = [fc.nat(), fc.constantFrom(4, 5, 9), fc.constantFrom(1, 3, 4)] as const;
  const property = fc.property(...cases, (seed, count, founders) => {
    const setting = { nodes: nodesOf(count), machineOf: (node: string) => node };
    const groups = settled(seed, nodesOf(founders), setting);
    const votes = groups.flatMap(({ configuration }) => configuration.voters);
    const leaders = groups.map(({ leader }) => leader);
    const isEven = differenceOf(votes, setting) <= 2 && differenceOf(leaders, setting) <= 2;
    return isEven && votes.length === 3 * GROUPS + (count === 9 ? 2 : 0);
  });
  fc.assert(property, RUNS);
  t.end();
});

t.test('three voters are in as many zones and on as many machines as there are', (t) => {
  const cases = [fc.nat(), fc.integer({ min: 3, max: 12 }), drawn(6), drawn(4)] as const;
  const property = fc.property(...cases, (seed, count, machines, zones) => {
    const nodes = nodesOf(count);
    const machineOf = (node: string) => String(machines(node));
    const zoneOf = (node: string) => `zone ${zones(machineOf(node))}`;
    const shards = settled(seed, ['0'], { nodes, machineOf, zoneOf }).slice(1);
    return shards.every(({ configuration: { voters } }) =>
      [zoneOf, machineOf].every((placeOf) => {
        return new Set(voters.map(placeOf)).size === Math.min(3, new Set(nodes.map(placeOf)).size);
      }),
    );
  });
  fc.assert(property, RUNS);
  t.end();
});

t.test('the moves end beside dead and lagging nodes, and with broken links', (t) => {
  const cases = [fc.nat(), fc.integer({ min: 4, max: 12 }), drawn(6), drawn(8), drawn(12)] as const;
  const property = fc.property(...cases, (seed, count, machines, kinds, enemies) => {
    const isDead = (node: string) => kinds(node) === 7 && Number(node) >= 3;
    const isCut = (from: string, to: string) => kinds(from) === 6 && enemies(from) === Number(to);
    settled(seed, nodesOf(3), {
      nodes: nodesOf(count),
      machineOf: (node) => String(machines(node)),
      zoneOf: (node) => `zone ${machines(node) % 3}`,
      reaches: (self, node) => !isDead(node) && !isCut(self, node) && !isCut(node, self),
      isLagging: (node) => kinds(node) === 5,
    });
  });
  fc.assert(property, RUNS);
  t.end();
});
