// Logs that were closed or written again.

import t from 'tap';
import { act, messageAt, restart, say, threeInAPool } from '../../testing/conversation.ts';
import { reopen, stopAll, twoInAPool } from '../../testing/index.ts';

const DAY_MS = 24 * 3_600_000;

t.test('[REC-10] after a device has closed its logs, nothing more of them is taken', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  await a.sendText('before');
  await world.time.until('told', () => b.texts.length === 1);
  await world.time.settled(a.openPool.logs.close());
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

for (const [days, outcome] of [
  [1, 'opens them again'],
  [30, 'does not trust keys that have expired'],
] as const) {
  t.test(`[REC-10] a backup that has closed its logs too early ${outcome}`, async (t) => {
    const { world, a, b, c, placeA, placeB, placeC } = await threeInAPool();
    await say(a, 'before the backup');
    const backup = placeA.copy();
    await c.stop();
    const id = await say(a, 'after the backup');
    await stopAll(a, b);
    world.cluster.accountsClusterVersion = 3;
    world.time.jump(61 * DAY_MS);
    const [first, third] = [await reopen(backup), await reopen(placeC)];
    await world.time.pass(30_000);
    await first.stop();
    let member = await reopen(placeB);
    await world.time.pass(60_000);
    for (const when of ['running', 'restarted']) {
      t.same(member.texts, ['before the backup', 'after the backup'], when);
      t.ok(messageAt(member, id).isUnconfirmed, when);
      member = await restart(member, placeB);
    }
    await stopAll(member, third);
    world.time.jump(days * DAY_MS);
    const [restored, holder] = [await reopen(backup), await reopen(placeB)];
    await world.time.pass(60_000);
    t.equal(restored.texts.includes('after the backup'), days === 1);
    t.equal(messageAt(holder, id).isUnconfirmed === true, days === 30);
    await stopAll(restored, holder);
  });
}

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
  const { id } = (await again.openPool.record(entry!.id))!;
  await again.sendText('three');
  world.cluster.startAll();
  await world.time.until('converged', () => again.texts.length === 4 && b.texts.length === 4);
  await world.time.pass(5_000);
  await world.time.settled(again.openPool.writeSecond('retract', { v: 1, of: id }));
  await world.time.until('gone', () => again.texts.length === 3 && b.texts.length === 3);
  t.same([...b.texts].sort(), ['one', 'three', 'two']);
  for (const client of [again, b]) await client.stop();
});

t.test('[REC-11] a deleted message does not keep a member on the losing branch', async (t) => {
  const { world, placeA, placeB, placeC, a, b, c } = await threeInAPool();
  await say(a, 'before the backup');
  const backup = placeA.copy();
  await c.stop();
  await say(a, 'lost with the disk');
  await stopAll(a, b);
  const restored = await reopen(backup);
  const member = await reopen(placeC);
  await world.time.pass(5_000);
  const mistake = await say(restored, 'a mistake');
  await act(restored, (rockpool, pool) => rockpool.retract(pool, mistake));
  await say(restored, 'after the restore');
  const holder = await reopen(placeB);
  await world.time.pass(60_000);
  for (const { texts } of [restored, member, holder]) {
    t.same(texts, ['before the backup', 'lost with the disk', 'after the restore']);
  }
  await stopAll(restored, member, holder);
});
