import { BatchWriter, readLastBatch } from '@rockpool/storage';
import t from 'tap';
import { storeFailure } from '../../src/node-error.ts';
import { Random } from '../../testing/index.ts';
import { logStoreSuite } from '../../testing/log-store-suite.ts';
import { runTask } from '../../testing/sim/run-task.ts';
import { ClusterVersionModel, openModel } from '../../testing/sim/stack/cluster-version-model.ts';
import { runStack } from '../../testing/sim/stack/stack-world.ts';

const bytes = (text: string): Uint8Array => new Uint8Array(Buffer.from(text));

t.test('whole nodes satisfy every property', async (t) => {
  for (const seed of [1, 4]) {
    const { violation, coverage } = await runStack({ seed, unsafeMs: 10_000 });
    t.equal(violation, undefined, `seed ${seed}`);
    t.ok(coverage['client.acknowledged'] > 0);
  }
});

t.test('damage beyond what the cluster tolerates is refused, and no answer is wrong', async (t) => {
  const { violation, coverage } = await runStack({ seed: 40, beyond: true, unsafeMs: 60_000 });
  t.equal(violation, undefined);
  t.ok(coverage['refused.damage'] > 0);
});

t.test('a run may end while a leader is transferred to a machine that leads fewer', async (t) => {
  const { violation, coverage } = await runTask({ world: 'stack', seed: 715 });
  t.equal(violation, undefined);
  t.equal(coverage.hundredGroups, 1);
});

t.test('the same seed gives the same trace, another seed another', async (t) => {
  const hashes: string[] = [];
  for (const seed of [5, 5, 6]) hashes.push((await runStack({ seed, unsafeMs: 5_000 })).traceHash);
  t.equal(hashes[0], hashes[1]);
  t.not(hashes[0], hashes[2]);
});

t.test('LevelDB silently drops a damaged part in the middle of a log', async (t) => {
  const model = new ClusterVersionModel(100);
  for (const name of ['a', 'b', 'c', 'd']) model.append([{ key: bytes(name), value: bytes(name) }]);
  t.ok(model.damageLog(new Random(1)));
  model.open();
  t.ok(model.live.size < 4);
  t.ok(model.live.get('d'), 'the newest batch is there');
});

t.test('a truncated log shows no sign of the missing records', async (t) => {
  const model = new ClusterVersionModel(100);
  const store = openModel(model, 10);
  const writer = new BatchWriter(store, {
    lastBatch: 0,
    lazyMs: 0,
    failWith: storeFailure,
    onPoison: t.fail,
  });
  for (const name of ['a', 'b', 'c', 'd']) {
    writer.stage([{ key: bytes(name), payload: bytes(name) }], 'urgent');
    await writer.settle();
  }
  const first = model.cutLog(new Random(1));
  model.open();
  t.ok(first);
  t.equal(await readLastBatch(store, storeFailure), Number(first) - 1);
});

t.test('a damaged table is read without an error until it is verified', async (t) => {
  const model = new ClusterVersionModel(100);
  const store = openModel(model, 10);
  await store.write([{ key: bytes('a'), value: bytes('value') }]);
  model.open();
  await store.verify();
  t.ok(model.flipBit(new Random(1), '', '\uffff'));
  const [value] = await store.getMany([bytes('a')]);
  t.notSame(value, bytes('value'));
  await t.rejects(store.verify(), { code: 'STORE_DAMAGED' });
});

t.test('the simulated database passes the tests of every database', async (t) => {
  logStoreSuite(t, async () => {
    const model = new ClusterVersionModel(3);
    return {
      open: async () => {
        model.open();
        return openModel(model, 3);
      },
    };
  });
});
