// A machine with a wrong clock, on whole nodes in virtual time.

import t from 'tap';
import { META } from '../src/ports.ts';
import { CalmCluster } from '../testing/sim/stack/calm-cluster.ts';

const HOUR_MS = 3_600_000;

/** The servers' nodes send each other a lease of their presence every second. */
async function exchangeMessages(cluster: CalmCluster, seconds: number): Promise<void> {
  for (let second = 0; second < seconds; second++) {
    for (const machine of cluster.live) {
      await cluster.call(machine, async ({ nodes }) => {
        for (const { node } of nodes.peers()) nodes.send(node.id, new Uint8Array(1));
      });
    }
    await cluster.runFor(1_000);
  }
}

for (const machines of ['aaabc', 'aabc', 'abc']) {
  t.test(`nodes on machines ${machines} commit at the right time while a is ahead`, async (t) => {
    const cluster = new CalmCluster(1, { shardGroups: 1 });
    // The first three nodes vote, until the votes are spread some seconds after the last has joined.
    for (const machine of machines) {
      await cluster.add({ machine });
      await exchangeMessages(cluster, 3);
    }
    const wrong = cluster.machines.filter(({ place }) => place?.machine === 'a');
    for (const { machineClock } of wrong) machineClock.offsetMs += HOUR_MS;
    const commits = async (when: string) => {
      for (const machine of cluster.live) {
        for (const slot of [META, 0])
          await cluster.call(machine, (node) => node.submit(slot, new Uint8Array(0)));
      }
      const ageMs = cluster.machines.at(-1)!.machineClock.nowMs - cluster.newestEntryTimeMs;
      t.ok(ageMs >= 0 && ageMs < 5_000, `${when}, the newest entry is ${ageMs} ms old`);
    };
    await commits('at once');
    await exchangeMessages(cluster, 1);
    t.same(
      cluster.machines.map((it) => it.cluster?.status().isClockOff),
      [...machines].map((machine) => machine === 'a'),
      'each node knows whether its clock is wrong',
    );
    await cluster.stop(cluster.machines[0]!);
    await commits('after an election');
  });
}
