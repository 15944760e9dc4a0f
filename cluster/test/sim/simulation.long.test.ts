import t from 'tap';
import { runSimulation } from '../../testing/index.ts';
import { runSeeds } from '../../testing/sim/run-seeds.ts';

t.test('twelve seeds of the core satisfy every property', async (t) => {
  const seen: number[] = [];
  const set = { firstSeed: 1, seeds: 12, stackEvery: 0 };
  const result = await runSeeds(set, ({ task, result: { coverage } }) => {
    seen.push(task.seed);
    const { crash, repeatedCrashes, powerLoss, membershipChange, leadershipTransfer } = coverage;
    const crashes = crash + repeatedCrashes + powerLoss;
    const snapshots = coverage['raft.snapshotSent'];
    const mix = [crashes, membershipChange, leadershipTransfer, snapshots];
    t.ok(
      mix.every((times) => times > 0),
      `seed ${task.seed} has restarts, changes, transfers, snapshots`,
    );
  });
  t.same(result.violations, []);
  t.equal(seen.length, 12);
  t.ok(result.virtualHours > 1);
  t.ok(result.coverage['client.acknowledged'] > 2_000);
});

t.test('the same seed gives the same trace, another seed another', async (t) => {
  const run = (seed: number) => runSimulation({ seed, unsafeMs: 20_000 });
  const hashes = [2, 2, 3].map((seed) => run(seed).traceHash);
  t.equal(hashes[0], hashes[1]);
  t.not(hashes[0], hashes[2]);
});
