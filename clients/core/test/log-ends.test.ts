// Logs that were closed or written again.

import t from 'tap';
import { HIDDEN_RECORDS_KEPT_MS } from '../src/limits.ts';
import { twoInAPool } from '../testing/index.ts';

t.test('[REC-10] after a device has closed its logs, nothing more of them is taken', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  await a.sendText('before');
  await world.time.until('told', () => b.texts.length === 1);
  await world.time.settled(a.room.logs.close());
  await world.time.pass(2_000);
  await a.sendText('with the old keys');
  await b.sendText('still here');
  await world.time.until('told', () => a.texts.includes('still here'));
  await world.time.pass(60_000);
  t.same(b.texts, ['before', 'still here']);
  await b.stop();
  const again = placeB.open();
  await world.time.until('opened', () => again.texts.length === 2);
  await world.time.pass(60_000);
  t.same(again.texts, ['before', 'still here']);
  for (const client of [a, again]) await client.stop();
});

t.test(
  '[REC-10] what lies beyond the end of a log is hidden, and deleted after a month',
  async (t) => {
    const { world, a, b, placeB } = await twoInAPool();
    await a.sendText('written by a thief');
    await b.sendText('mine');
    await world.time.until('told', () => b.texts.length === 2);
    const rows = async () => (await placeB.store.list('record/')).length;
    const before = await rows();
    await world.time.settled(a.room.writeSecond('closed', { v: 1, logs: [] }));
    await world.time.until('hidden', () => b.texts.length === 1);
    await a.stop();
    t.equal(await rows(), before, 'kept, because an owner may correct the end');
    await b.stop();
    const again = placeB.open();
    await world.time.until('opened', () => again.view.pools.length === 1);
    t.same(again.texts, ['mine']);
    await again.stop();
    await world.time.pass(HIDDEN_RECORDS_KEPT_MS);
    const later = placeB.open();
    await world.time.until('opened', () => later.view.pools.length === 1);
    await world.time.pass(1_000);
    t.ok((await rows()) < before);
    t.same(later.texts, ['mine']);
    await later.stop();
  },
);

t.test('[REC-11] a retraction also applies to what was written again in another log', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  await a.sendText('one');
  await world.time.pass(3_000);
  const older = placeA.store.copy();
  await a.sendText('two');
  await world.time.until('told', () => b.texts.length === 2);
  await a.stop();
  world.cluster.stopAll();
  placeA.store = older;
  const again = placeA.open();
  await world.time.until('restored', () => again.texts.length === 1);
  await again.sendText('secret');
  const [entry] = again.pool.entries.filter(
    (each) => each.kind === 'text' && each.text === 'secret',
  );
  const { id } = (await again.room.record(entry!.id))!;
  await again.sendText('three');
  world.cluster.startAll();
  await world.time.until('converged', () => again.texts.length === 4 && b.texts.length === 4);
  await world.time.pass(5_000);
  await world.time.settled(again.room.writeSecond('retract', { v: 1, of: id }));
  await world.time.until('gone', () => again.texts.length === 3 && b.texts.length === 3);
  t.same([...b.texts].sort(), ['one', 'three', 'two']);
  for (const client of [again, b]) await client.stop();
});
