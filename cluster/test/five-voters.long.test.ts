// Five voters on whole nodes in virtual time, through the life of a cluster.

import t from 'tap';
import { META, type Place } from '../src/ports.ts';
import { CalmCluster } from '../testing/sim/stack/calm-cluster.ts';
import type { SimMachine } from '../testing/sim/stack/sim-machine.ts';

/** Longer than a node must be connected before its place counts. */
const SETTLE_MS = 20_000;
/** Longer than a node must be away before it can lose a vote. */
const GONE_MS = 70_000;
const SLOT_OF_EACH_GROUP = [META, 0, 30_000, 60_000];

type Five = [SimMachine, SimMachine, SimMachine, SimMachine, SimMachine];

const onMachines = (names: string) => [...names].map((machine) => ({ machine }));
const inZones = (names: string) => [...names].map((zone) => ({ zone }));

async function clusterOf(places: readonly Place[], newestClusterVersion = 3): Promise<CalmCluster> {
  const cluster = new CalmCluster(1, {
    shardGroups: 3,
    newestClusterVersion,
    clusterVersionAwayMs: GONE_MS,
  });
  for (const place of places) await cluster.add(place);
  await cluster.runFor(SETTLE_MS);
  return cluster;
}

function votersOf({ live, machines }: CalmCluster): readonly SimMachine[][] {
  const groups = live[0]?.cluster?.status().groups ?? [];
  return groups.map(({ members }) => machines.filter(({ id }) => members.voters.includes(id)));
}

/** The different numbers of voters that groups have. */
function sizesOf(cluster: CalmCluster): readonly number[] {
  return [...new Set(votersOf(cluster).map(({ length }) => length))];
}

/** Rejects unless every other node becomes ready, and commits in every group. */
async function survives(cluster: CalmCluster, lost: readonly SimMachine[]): Promise<void> {
  for (const machine of lost) machine.crash();
  for (const machine of cluster.live) {
    for (const slot of SLOT_OF_EACH_GROUP) {
      await cluster.call(machine, (node) => node.submit(slot, new Uint8Array(0)));
    }
    await cluster.runUntil(() => machine.cluster?.ready() === true);
  }
  for (const machine of lost) await cluster.start(machine);
  await cluster.runFor(3_000);
}

t.test('five machines survive the loss of each pair, and then rest', async (t) => {
  const cluster = await clusterOf(onMachines('abcde'));
  for (const [at, one] of cluster.machines.entries()) {
    for (const other of cluster.machines.slice(at + 1)) {
      await survives(cluster, [one, other]);
      t.same(sizesOf(cluster), [5], `after nodes ${one.node.name} and ${other.node.name}`);
    }
  }
  const groups = () => cluster.live.flatMap((node) => node.cluster?.status().groups ?? []);
  await cluster.runUntil(() => groups().every(({ isResting }) => isResting));
});

t.test('[STO-27] three vote until the cluster version is 3', async (t) => {
  const cluster = await clusterOf(onMachines('abcde'), 2);
  for (const machine of cluster.machines) {
    t.same(sizesOf(cluster), [3]);
    await cluster.stop(machine);
    machine.newestClusterVersion = 3;
    await cluster.start(machine);
    await cluster.runFor(SETTLE_MS);
  }
  t.same(sizesOf(cluster), [5]);
});

t.test('[STO-27] absent nodes keep their votes, also if nobody knows their places', async (t) => {
  const cluster = await clusterOf(inZones('aabbc'));
  for (const machine of cluster.machines) machine.crash();
  for (const machine of cluster.machines.slice(0, 3)) await cluster.start(machine);
  await cluster.runFor(GONE_MS);
  t.same(sizesOf(cluster), [5]);
});

t.test('three vote if five would share a machine, or three of them a zone', async (t) => {
  for (const places of [onMachines('aabcd'), inZones('aaabc'), inZones('aaabbb')]) {
    t.same(sizesOf(await clusterOf(places)), [3], JSON.stringify(places));
  }
  t.same(sizesOf(await clusterOf(inZones('aaaaa'))), [5], 'the only zone is like none');
});

t.test('each zone may fail, also after a node has moved to another one', async (t) => {
  const cluster = await clusterOf(inZones('aaabbc'));
  const survivesEachZone = async () => {
    const zones = Map.groupBy(cluster.machines, ({ place }) => place.zone);
    for (const lost of zones.values()) await survives(cluster, lost);
  };
  t.same(sizesOf(cluster), [5]);
  await survivesEachZone();
  const [, , , moved] = cluster.machines as Five;
  await cluster.stop(moved);
  moved.place = { zone: 'a' };
  await cluster.start(moved);
  await cluster.runFor(SETTLE_MS);
  t.same(sizesOf(cluster), [3]);
  await survivesEachZone();
});

t.test('two dead nodes are removed, and two new ones vote', async (t) => {
  const cluster = await clusterOf(onMachines('abcde'));
  const [a, b, , d, e] = cluster.machines as Five;
  const remove = ({ id }: SimMachine) => cluster.call(a, ({ members }) => members.remove(id));
  for (const dead of [d, e]) dead.leaveDown();
  await cluster.runFor(3_000);
  await t.rejects(remove(b), { code: 'MEMBER_NEEDED' });
  for (const dead of [d, e]) {
    await remove(dead);
    await cluster.runFor(3_000);
    t.same(sizesOf(cluster), [3]);
    await survives(cluster, [b]);
  }
  for (const place of onMachines('de')) await cluster.add(place);
  await cluster.runFor(SETTLE_MS);
  await survives(cluster, [a, b]);
});

t.test('a dead learner does not block the replacement of a voter', async (t) => {
  const cluster = await clusterOf(onMachines('abcde'));
  const [a, b, , , e] = cluster.machines as Five;
  (await cluster.add({ machine: 'f' })).leaveDown();
  e.leaveDown();
  await cluster.runFor(3_000);
  // A node that returns empty under its name can join only when the former one has left.
  await cluster.call(a, ({ members }) => members.remove(e.id));
  await cluster.add({ machine: 'e' });
  await cluster.runFor(SETTLE_MS);
  t.same(sizesOf(cluster), [5]);
  await survives(cluster, [a, b]);
});
