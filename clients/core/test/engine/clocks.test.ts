// Devices whose clock is wrong for a while.

import t from 'tap';
import { twoInAPool } from '../../testing/index.ts';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

t.test(
  '[CLI-15] messages written with a clock ahead block nothing once the clock is right',
  async (t) => {
    const { world, a, b, placeA, placeB } = await twoInAPool();
    await b.sendText('before');
    await world.time.until('told', () => a.texts.length === 1);
    for (const aheadMs of [HOUR_MS, 30 * DAY_MS]) {
      const { length } = a.texts;
      placeB.clockAheadMs = aheadMs;
      await b.sendText(`${aheadMs} ahead`);
      await b.sendText('and one more');
      await world.time.pass(1_000);
      placeB.clockAheadMs = 0;
      await b.sendText('with the right clock');
      await world.time.until('all are told', () => a.texts.length === length + 3);
      t.same(a.texts, b.texts, 'in the order in which they were written');
    }
    await a.sendText('last');
    await world.time.until('told', () => b.texts.length === 8);
    t.equal(b.texts.at(-1), 'last', 'no other clock was moved');
    for (const place of [placeA, placeB]) place.clockAheadMs = 31 * DAY_MS;
    await world.time.pass(20_000);
    t.same([a.texts.length, b.texts.length], [8, 8], 'each once');
    await a.stop();
    await b.stop();
  },
);

t.test(
  'messages written with a clock ahead are shown when they arrive, and move no other clock',
  async (t) => {
    const { world, a, b, placeA, placeB } = await twoInAPool();
    placeB.clockAheadMs = 58 * 60_000;
    await world.time.until('noticed', () => b.view.server.clockAheadMs !== undefined);
    t.equal(Math.round((b.view.server.clockAheadMs ?? 0) / 60_000), 58);
    await b.sendText('early');
    await world.time.until('told', () => a.texts.length === 1);
    const [arrivedMs] = a.pool.entries.flatMap(({ kind, timeMs }) =>
      kind === 'text' ? timeMs : [],
    );
    t.ok((arrivedMs ?? 0) <= world.time.nowMs());
    await a.sendText('later');
    t.same(a.texts, ['early', 'later']);
    await world.time.pass(30_000);
    const { summary } = await b.succeeds(b.rockpool.checkConnection());
    t.match(summary, 'The clock of this device is 58 minutes ahead. Set it right');
    placeB.clockAheadMs = 0;
    await world.time.until('noticed', () => b.view.server.clockAheadMs === undefined);
    await b.sendText('last');
    await world.time.until('told', () => a.texts.length === 3);
    t.same(a.texts, ['early', 'later', 'last']);
    t.equal(b.texts.at(-1), 'last');
    for (const [place, client] of [
      [placeA, a],
      [placeB, b],
    ] as const) {
      const before = client.texts;
      await client.stop();
      const again = place.open();
      await world.time.until('kept', () => again.texts.length === 3);
      t.same(again.texts, before);
      await again.stop();
    }
  },
);

t.test('a clock that was far behind starts no new log', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  await b.sendText('one');
  await world.time.until('told', () => a.texts.length === 1);
  const logs = await placeB.store.list('log/');
  await b.stop();
  placeB.clockAheadMs = -20 * 365 * DAY_MS;
  const again = placeB.open();
  await world.time.until('noticed', () => (again.view.server.clockAheadMs ?? 0) < 0);
  await again.sendText('two');
  placeB.clockAheadMs = 0;
  await world.time.until('told', () => a.texts.length === 2);
  t.same(a.texts, ['one', 'two']);
  t.same(await placeB.store.list('log/'), logs);
  await again.stop();
  await a.stop();
});

t.test('a wrong clock of the device does not sign it out', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  await a.sendText('hello');
  await world.time.until('told', () => b.texts.length === 1);
  await b.stop();
  placeB.clockAheadMs = 400 * DAY_MS;
  const again = placeB.open();
  await world.time.until('open', () => again.texts.length === 1);
  t.equal(again.view.stage, 'signedIn');
  t.equal(again.view.me?.devices.length, 1);
  await world.time.until('online', () => again.view.server.status === 'online');
  await again.stop();
  await a.stop();
});
