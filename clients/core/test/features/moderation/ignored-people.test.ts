// Muting and blocking somebody for oneself.

import t from 'tap';
import { threeApart, visit } from '../../../testing/apart.ts';
import { fileOf, twoInAPool } from '../../../testing/index.ts';
import { randomBytes } from '../../../testing/test-seed.ts';

t.test(
  'who is muted is not counted, and who is blocked sends no files by themselves',
  async (t) => {
    const { world, a, b, placeA } = await twoInAPool();
    const ben = b.view.me?.userId ?? '';
    await b.sendText('counted');
    await a.until('it came', () => a.pool.unread === 1);
    await a.succeeds(a.rockpool.ignore(a.pool.id, ben, 'muted'));
    await b.sendText('not counted');
    await a.until('it came', () => a.texts.length === 2);
    t.equal(a.pool.unread, 1);

    await a.succeeds(a.rockpool.ignore(a.pool.id, ben, 'blocked'));
    await b.succeeds(b.rockpool.offerFile(b.pool.id, fileOf('a.txt', randomBytes(1000))));
    await a.until('it is offered', () => a.files.length === 1);
    await world.time.pass(20_000);
    t.match(a.files[0]?.transfer, { state: 'waiting', onRequest: true });
    t.same(b.pool.ignored, {}, 'the other person learns nothing');
    await a.stop();

    const again = placeA.open();
    await again.until('connected', () => again.connectedDevices === 1);
    await world.time.pass(20_000);
    t.match(again.pool.ignored, { [ben]: { how: 'blocked' } });
    t.match(again.files[0]?.transfer, { state: 'waiting', onRequest: true });
    await again.succeeds(again.rockpool.ignore(again.pool.id, ben));
    await again.until('it comes', () => again.files[0]?.transfer.state === 'complete');
    t.same(again.pool.ignored, {});
    await again.stop();
    await b.stop();
  },
);

t.test('who was removed from the pool can still be unblocked', async (t) => {
  const { a, b, placeA } = await twoInAPool();
  const ben = b.view.me?.userId ?? '';
  await b.succeeds(b.rockpool.renameMe('Ben', 10));
  await b.sendText('hello');
  await a.until('it came', () => a.texts.length === 1);
  await a.succeeds(a.rockpool.ignore(a.pool.id, ben, 'blocked'));
  await a.succeeds(a.rockpool.endMembership(a.pool.id, ben));
  await a.until('Ben is gone', () => a.pool.members.length === 1);
  t.match(a.pool.ignored, { [ben]: { name: 'Ben', how: 'blocked' } });
  await a.stop();

  const again = placeA.open();
  await again.until('the messages are read', () => again.texts.length === 1);
  t.match(again.pool.ignored, { [ben]: { name: 'Ben', how: 'blocked' } });
  await again.succeeds(again.rockpool.ignore(again.pool.id, ben));
  t.same(again.pool.ignored, {});
  await again.stop();
  await b.stop();
});

t.test(
  'what has come before a block is not unread any more, also in a sleeping pool',
  async (t) => {
    const { world, a, b, c, userB } = await threeApart();
    const other = await visit(Object.assign(a, { poolsSleep: true }), async (it) => {
      const { id } = it.pool;
      return { id, sales: (await it.createPool('Sales')).poolId };
    });
    await visit(b, (it) => it.sendText('Buy my boat'));
    await visit(c, (it) => it.sendText('Training is at six'));
    await visit(a, async (it) => {
      const pool = () => it.view.pools.find(({ id }) => id === other.id);
      await world.time.pass(120_000);
      t.match(pool(), { unread: 2, isAsleep: true });
      await it.succeeds(it.rockpool.ignore(other.sales, userB, 'blocked'));
      await world.time.pass(1_000);
      t.equal(pool()?.unread, 1);
    });
  },
);
