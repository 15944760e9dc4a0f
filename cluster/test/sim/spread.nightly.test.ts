// Votes and leaders of 17 groups on whole nodes, through the life of a cluster.

import t, { type Test } from 'tap';
import { CalmCluster } from '../../testing/sim/stack/calm-cluster.ts';
import type { SimMachine } from '../../testing/sim/stack/sim-machine.ts';
import { changesOf, unevenness } from '../../testing/sim/stack/spread-checker.ts';

const SPREAD_SECONDS_MAX = 180;
/** More than an imbalance of the leaders must last. */
const REST_MS = 30_000;

function sharesOf({ live }: CalmCluster): { votes: number[]; leads: number[] } {
  const groups = live[0]?.cluster?.status().groups ?? [];
  const countOf = (ids: readonly (string | undefined)[]) => {
    return live.map((node) => ids.filter((id) => id === node.id).length);
  };
  return {
    votes: countOf(groups.flatMap(({ members }) => members.voters)),
    leads: countOf(groups.map(({ leader }) => leader)),
  };
}

function isSettled({ live }: CalmCluster): boolean {
  const isWhole = live.every(({ cluster, meta }) => cluster?.ready() && meta?.leaving.length === 0);
  return isWhole && new Set(live.map((node) => changesOf([node]))).size === 1;
}

async function spreads(test: Test, cluster: CalmCluster, when: string): Promise<void> {
  const fault = () => (isSettled(cluster) ? unevenness(cluster.live, cluster.machines) : 'busy');
  let seconds = 0;
  do {
    await cluster.runFor(1_000);
    seconds += 1;
  } while (seconds < SPREAD_SECONDS_MAX && fault() !== undefined);
  const { votes, leads } = sharesOf(cluster);
  test.equal(fault(), undefined, `${when}: votes ${votes} and leaders ${leads} after ${seconds} s`);
  for (const shares of [votes, leads]) test.ok(Math.max(...shares) - Math.min(...shares) <= 2);
}

async function rests(test: Test, cluster: CalmCluster, when: string): Promise<void> {
  const before = changesOf(cluster.live);
  await cluster.runFor(REST_MS);
  test.equal(changesOf(cluster.live), before, `${when}, nothing moves any more`);
}

function votersOf({ live }: CalmCluster): readonly (readonly string[])[] {
  return live[0]?.cluster?.status().groups.map(({ members }) => members.voters) ?? [];
}

for (const newestClusterVersion of [2, 3]) {
  t.test(
    `at level ${newestClusterVersion}, a cluster grows, restarts, and loses and replaces a node`,
    async (t) => {
      const cluster = new CalmCluster(1, { newestClusterVersion });
      // A dead node loses its votes only if another one is free to take them.
      for (const size of newestClusterVersion === 2 ? [4, 5] : [4, 5, 6]) {
        while (cluster.machines.length < size) await cluster.add({});
        await spreads(t, cluster, `${size} nodes`);
      }
      await rests(t, cluster, 'with all nodes');
      const voters = votersOf(cluster);
      for (const machine of cluster.machines) {
        await cluster.stop(machine);
        await cluster.runFor(3_000);
        await cluster.start(machine);
        await cluster.runFor(3_000);
      }
      t.same(votersOf(cluster), voters, 'a rolling restart moves no vote');
      await spreads(t, cluster, 'after it');
      const dead = cluster.machines[1] as SimMachine;
      dead.leaveDown();
      await spreads(t, cluster, 'without a node');
      t.notOk(votersOf(cluster).flat().includes(dead.id), 'the dead node has no vote');
      await rests(t, cluster, 'with a dead node');
      await cluster.add({}, dead);
      await spreads(t, cluster, 'with its successor');
    },
  );

  t.test(
    `at level ${newestClusterVersion}, nine nodes vote in three zones, and shrink to eight`,
    async (t) => {
      const cluster = new CalmCluster(2, { newestClusterVersion });
      for (let at = 0; at < 9; at += 1) await cluster.add({ zone: `zone-${Math.floor(at / 3)}` });
      await spreads(t, cluster, '9 nodes');
      await rests(t, cluster, 'with 9 nodes');
      const zoneOf = (id: string) => cluster.machines.find((node) => node.id === id)?.place.zone;
      t.ok(votersOf(cluster).every((voters) => new Set(voters.map(zoneOf)).size === 3));
      t.equal(votersOf(cluster)[0]?.length, 5);
      const [first, last] = [cluster.machines[0], cluster.machines[8]] as [SimMachine, SimMachine];
      await cluster.call(first, ({ members }) => members.remove(last.id));
      last.leaveDown();
      await cluster.runFor(5_000);
      t.equal(votersOf(cluster)[0]?.length, newestClusterVersion === 2 ? 3 : 5);
    },
  );
}

t.test('a node that missed a join catches up although the new node leads META', async (t) => {
  const cluster = new CalmCluster(5);
  for (let at = 0; at < 3; at += 1) await cluster.add({ machine: 'old' });
  await cluster.runFor(4_000);
  const [first, , away] = cluster.machines as [SimMachine, SimMachine, SimMachine];
  await cluster.stop(away);
  const joined = await cluster.add({ machine: 'old' });
  await cluster.runFor(3_000);
  const meta = first.driver?.member(0)?.raft;
  first.driver?.wake(0);
  t.ok(meta?.proposeConfiguration({ promote: [joined.id], demote: [away.id] }).ok);
  await cluster.runFor(500);
  meta?.transfer(joined.id);
  await cluster.runFor(500);
  t.ok(joined.cluster?.isLeader(0));
  await cluster.start(away);
  await cluster.runFor(10_000);
  t.ok(away.cluster?.ready());
  t.ok(away.meta?.node(joined.id));
});

t.test('[PEER-15] a node catches up although it knows no voter of META', async (t) => {
  const cluster = new CalmCluster(6);
  for (let at = 0; at < 3; at += 1) await cluster.add({ machine: 'old' });
  await cluster.runFor(4_000);
  const [first, second, away] = cluster.machines as [SimMachine, SimMachine, SimMachine];
  await cluster.stop(away);
  for (const machine of ['a', 'b', 'c']) await cluster.add({ machine });
  await cluster.runFor(150_000);
  const oldVoters = () =>
    [first, second, away].filter(({ id }) => votersOf(cluster)[0]?.includes(id));
  const joined = cluster.machines.slice(3).map(({ id }) => id);
  const leader = cluster.live.find((node) => node.cluster?.isLeader(0));
  const promote = joined.filter((id) => !votersOf(cluster)[0]?.includes(id));
  leader?.driver?.wake(0);
  const demote = oldVoters().map(({ id }) => id);
  leader?.driver?.member(0)?.raft.proposeConfiguration({ promote, demote });
  await cluster.runFor(3_000);
  t.same(oldVoters().length, 0);
  await cluster.start(away);
  await cluster.runFor(10_000);
  t.ok(away.cluster?.ready());
  const peers = away.cluster?.nodes.peers() ?? [];
  t.same(
    peers.map(({ connected }) => connected),
    [true, true, true, true, true],
  );
});

t.test('nodes that do not all reach each other come to rest', async (t) => {
  const cluster = new CalmCluster(3);
  for (const machine of ['a', 'a', 'b', 'c', 'd']) await cluster.add({ machine });
  await cluster.runFor(12_000);
  const [one, other] = [cluster.machines[1], cluster.machines[2]] as [SimMachine, SimMachine];
  cluster.network.cut(one.id, other.id);
  cluster.network.cut(other.id, one.id);
  await cluster.runFor(120_000);
  await rests(t, cluster, 'after two minutes');
  t.ok(sharesOf(cluster).leads[0]! < 9, 'the first node has still given groups away');
});
