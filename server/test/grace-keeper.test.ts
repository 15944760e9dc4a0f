import { createTestPerson } from '@rockpool/protocol/testing';
import { turnUntil } from '@rockpool/system/testing';
import t from 'tap';
import { createGraceKeeper } from '../src/background/create-grace-keeper.ts';
import { branchesOf, graceStatus } from '../src/directory/grace-queries.ts';
import { GRACE_ID, GRACE_MS, HOUR_MS, NOW, RestoredCluster } from './directory/restored-cluster.ts';

/** Creates a grace keeper. Each call of `runRound` runs its next round. */
function keeperOf(cluster: RestoredCluster) {
  let next: (() => void) | undefined;
  const failures: unknown[] = [];
  const keeper = createGraceKeeper({
    cluster,
    timers: {
      after: (_delayMs, run) => {
        next = run;
        return () => {
          next = undefined;
        };
      },
    },
    nowMs: () => cluster.timeMs,
    onFailure: (_group, reason) => failures.push(reason),
  });
  const runRound = async () => {
    const run = next;
    next = undefined;
    run?.();
    await turnUntil(() => next !== undefined);
  };
  return { keeper, runRound, failures };
}

t.test(
  'the leader of a group starts the grace period and has branches chosen at its end',
  async (t) => {
    const cluster = new RestoredCluster();
    const anna = createTestPerson({ nowMs: NOW });
    cluster.loadUser(anna);
    cluster.apply(0, { kind: 'openGrace', grace: GRACE_ID, lengthMs: GRACE_MS });
    cluster.timeMs += HOUR_MS;
    anna.append(anna.deviceAdd({ nowMs: NOW + 1 }).envelope, NOW + 1);
    cluster.offerUserChainEntries(anna, 0);
    const { keeper, runRound, failures } = keeperOf(cluster);
    cluster.setLeader(false);
    await runRound();
    t.equal((await cluster.grace())?.begun, undefined, 'it is for the leader to do');
    cluster.setLeader(true);
    await runRound();
    t.match(await cluster.grace(), { begun: NOW + HOUR_MS, until: NOW + HOUR_MS + GRACE_MS });
    cluster.timeMs += GRACE_MS - 1;
    const length = cluster.log.length;
    await runRound();
    t.equal(cluster.log.length, length, 'nothing is asked before its time');
    cluster.timeMs += 1;
    await runRound();
    t.equal(await branchesOf(cluster, anna.ref), undefined);
    t.same(cluster.count('U'), 2);
    const settled = cluster.log.length;
    await runRound();
    t.equal(cluster.log.length, settled, 'once is enough');
    t.same(failures, []);
    await keeper.stop();
  },
);

t.test("no more commands are submitted for a chain that needs the operator's choice", async (t) => {
  const cluster = new RestoredCluster();
  const anna = createTestPerson({ nowMs: NOW });
  cluster.loadUser(anna);
  cluster.startGracePeriod();
  for (const at of [1, 2]) {
    const fork = anna.fork();
    fork.append(fork.deviceAdd({ nowMs: NOW + at }).envelope, NOW + at);
    cluster.offerUserChainEntries(fork, 0);
  }
  cluster.endGracePeriod();
  const { keeper, runRound, failures } = keeperOf(cluster);
  await runRound();
  t.equal((await branchesOf(cluster, anna.ref))?.open?.length, 2);
  const length = cluster.log.length;
  await runRound();
  t.equal(cluster.log.length, length);
  t.same(failures, []);
  await keeper.stop();
});

t.test(
  "branches are chosen for all other chains, however many need the operator's choice",
  async (t) => {
    const cluster = new RestoredCluster();
    const people = Array.from({ length: 80 }, () => createTestPerson({ nowMs: NOW }));
    people.sort((a, b) => a.ref[0] - b.ref[0]);
    for (const person of people) cluster.loadUser(person);
    cluster.startGracePeriod();
    for (const person of people.slice(0, 70)) {
      for (const at of [1, 2]) {
        const fork = person.fork();
        fork.append(fork.deviceAdd({ nowMs: NOW + at }).envelope, NOW + at);
        cluster.offerUserChainEntries(fork, 0);
      }
    }
    for (const person of people.slice(70)) {
      person.append(person.deviceAdd({ nowMs: NOW + 1 }).envelope, NOW + 1);
      cluster.offerUserChainEntries(person, 0);
    }
    cluster.endGracePeriod();
    const { keeper, runRound, failures } = keeperOf(cluster);
    await runRound();
    await runRound();
    t.match(await graceStatus(cluster, cluster.timeMs), { chains: 70, undecided: 70 });
    t.same(failures, []);
    await keeper.stop();
  },
);

t.test('without a restore no group is searched for collected chain entries', async (t) => {
  const cluster = new RestoredCluster();
  let scans = 0;
  const { scanGroup } = cluster;
  cluster.scanGroup = (...asked) => {
    scans += 1;
    return scanGroup.apply(cluster, asked);
  };
  t.equal(await graceStatus(cluster, cluster.timeMs), undefined);
  t.equal(scans, 0);
  cluster.startGracePeriod();
  t.match(await graceStatus(cluster, cluster.timeMs), { chains: 0 });
  t.equal(scans, 1);
});
