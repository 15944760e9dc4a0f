// The values that a person's devices share, under conflicts, wrong clocks, old copies and broken programs.

import {
  encodeCbor,
  SHARED_SECTION_VALUES_MAX,
  SHARED_SECTIONS_MAX,
  type SharedValue,
  toHex,
  USER_POOLS_MAX,
} from '@rockpool/protocol';
import fc from 'fast-check';
import t from 'tap';
import { Section } from '../../src/identity/values/section.ts';
import { positionOfEntry } from '../../src/records/logs/entry-id.ts';
import {
  furtherDevice,
  reopen,
  stopAll,
  type TestClient,
  textsOf,
  twoInAPool,
} from '../../testing/index.ts';
import { randomBytes } from '../../testing/test-seed.ts';

const YEAR_MS = 365 * 24 * 3_600_000;

/** Ada with two devices, and Ben. */
async function threeDevices() {
  const pool = await twoInAPool();
  const { place: placeC, client: c } = await furtherDevice(pool.placeA);
  await c.until('it is complete', () => c.view.me?.firstSync === undefined);
  return { ...pool, placeC, c, id: pool.a.pool.id };
}

const draft = (client: TestClient, text: string) =>
  client.succeeds(client.rockpool.shareDraft(client.pool.id, text));

function sectionOf(values: readonly SharedValue[]): Section {
  const section = new Section();
  for (const value of values) section.merge(value);
  return section;
}

t.test('[OWN-2] the order in which values arrive does not matter', async (t) => {
  const value = fc.tuple(
    fc.constantFrom('a', 'b', 'c'),
    fc.nat(3),
    fc.uint8Array({ maxLength: 2 }),
  );
  const twoOrders = fc
    .array(value)
    .chain((all) =>
      fc.tuple(fc.constant(all), fc.shuffledSubarray(all, { minLength: all.length })),
    );
  const isSame = fc.property(twoOrders, ([one, other]) => {
    return toHex(sectionOf(one).digest) === toHex(sectionOf(other).digest);
  });
  t.doesNotThrow(() => fc.assert(isSame, { seed: 20 }));
});

t.test('[OWN-13] what is read stays read after thousands of renewals in a pool', async (t) => {
  const { world, a, b, c } = await threeDevices();
  const logs = Array.from({ length: 2.5 * SHARED_SECTION_VALUES_MAX }, () =>
    [32, 16].map((bytes) => toHex(randomBytes(bytes))).join('/'),
  );
  await world.time.settled(Promise.all(logs.map((log) => a.openPool.values.markRead(log, 9))));
  await b.sendText('in a log that is shorter than all others');
  await a.until('it is unread', () => a.pool.unread === 1 && c.pool.unread === 1);
  a.rockpool.markShown(a.pool.id, 'all');
  await world.time.pass(10_000);
  const [log] = positionOfEntry(c.pool.entries.at(-1)?.id ?? '');
  t.equal(c.pool.unread, 0);
  t.ok(c.openPool.values.readLength(log) > 0, 'by a mark, because only 300 runs are shared');
  t.equal(logs.filter((it) => c.openPool.values.readLength(it) === 9).length, logs.length);
  await stopAll(a, b, c);
});

t.test('[OWN-4] a full section keeps the highest versions', async (t) => {
  const valuesOf = (count: number, bytes: number) =>
    Array.from({ length: count }, (_, at): SharedValue => [`k${at}`, at, new Uint8Array(bytes)]);
  const many = valuesOf(SHARED_SECTION_VALUES_MAX + 50, 1);
  for (const values of [many, many.toReversed()]) {
    const versions = [...sectionOf(values).values.values()].map(([, version]) => version);
    t.same([versions.length, Math.min(...versions)], [SHARED_SECTION_VALUES_MAX, 50]);
  }
  t.same([...sectionOf(valuesOf(9, 40_000)).values.keys()], ['k3', 'k4', 'k5', 'k6', 'k7', 'k8']);
});

t.test('[OWN-2] of two changes that were made apart, the later one counts on both', async (t) => {
  const { world, a, b, c, placeA, id } = await threeDevices();
  const ben = b.view.me?.userId ?? '';
  await a.stop();
  await c.succeeds(c.rockpool.ignore(id, ben, 'blocked'));
  await c.succeeds(c.rockpool.keepPool(id, false));
  world.cluster.stopAll();
  await world.time.pass(1_000);
  const again = await reopen(placeA);
  await again.succeeds(again.rockpool.ignore(id, ben, 'muted'));
  world.cluster.startAll();
  await world.time.pass(20_000);
  for (const { pool } of [again, c]) {
    t.same([pool.ignored[ben]?.how, pool.isNotKept], ['muted', true]);
  }
  await stopAll(again, b, c);
});

t.test('a draft is kept as a note only if another device replaced it unseen', async (t) => {
  const { world, a, b, c, placeA, placeC } = await threeDevices();
  for (const [client, text] of [
    [a, 'one'],
    [c, 'two'],
    [c, 'three'],
    [a, ''],
  ] as const) {
    await draft(client, text);
    await world.time.pass(1_000);
  }
  t.same(textsOf(a.ownPool), []);
  await a.stop();
  await draft(c, 'a long letter');
  await c.stop();
  const laptop = await reopen(placeA);
  await world.time.pass(1_000);
  await draft(laptop, 'hi');
  const phone = await reopen(placeC);
  await world.time.pass(2_000);
  for (const { pool, ownPool } of [laptop, phone]) {
    t.same([pool.draft, textsOf(ownPool)], ['hi', ['Not sent in Harbour:\na long letter']]);
  }
  t.match(phone.view.notices, [{ text: /newer draft/ }]);
  await stopAll(laptop, b, phone);
});

for (const clockAheadMs of [YEAR_MS, -YEAR_MS]) {
  t.test(`[OWN-2] a clock that is ${clockAheadMs} ms ahead blocks no later change`, async (t) => {
    const { world, a, b, c, placeC } = await threeDevices();
    await draft(a, 'first');
    await c.until('it came', () => c.pool.draft === 'first');
    await c.stop();
    world.cluster.stopAll();
    placeC.clockAheadMs = clockAheadMs;
    const wrong = await reopen(placeC);
    await draft(wrong, 'with a wrong clock');
    await wrong.stop();
    placeC.clockAheadMs = 0;
    world.cluster.startAll();
    const right = await reopen(placeC);
    await a.until('it came', () => a.pool.draft === 'with a wrong clock');
    await draft(a, 'last');
    await world.time.pass(1_000);
    t.same([a.pool.draft, right.pool.draft], ['last', 'last']);
    await stopAll(a, b, right);
  });
}

t.test('[OWN-3] a device that is set back to an old copy takes nothing back', async (t) => {
  const { world, a, b, c, placeC, id } = await threeDevices();
  await b.sendText('old');
  await draft(c, 'old draft');
  await world.time.pass(1_000);
  const lastMonth = placeC.store.copy();
  await b.sendText('new');
  c.rockpool.setActivePool(id);
  await draft(c, '');
  await c.succeeds(c.rockpool.sendText(c.ownPool.id, 'a note'));
  await world.time.pass(1_000);
  await c.stop();
  placeC.store = lastMonth;
  const old = await reopen(placeC);
  await old.succeeds(old.rockpool.sendText(old.ownPool.id, 'another note'));
  await world.time.pass(20_000);
  for (const { pool, ownPool } of [a, old]) {
    t.same([pool.unread, pool.draft], [0, undefined]);
    t.same(textsOf(ownPool), ['a note', 'another note']);
  }
  await stopAll(a, b, old);
});

t.test('[OWN-1] a device that was shut out neither learns nor changes anything', async (t) => {
  const { world, a, b, c, placeC } = await threeDevices();
  await c.succeeds(c.rockpool.sendText(c.ownPool.id, 'before'));
  await world.time.pass(1_000);
  // It stays connected, as if the servers were on its side.
  world.cluster.tamper = (frame, to) =>
    toHex(to.device ?? new Uint8Array()) === c.view.me?.deviceId ? undefined : frame;
  await a.succeeds(a.rockpool.shutOutDevice(c.view.me?.deviceId ?? ''));
  await c.stop();
  const thief = await reopen(placeC);
  await draft(a, 'secret');
  await a.succeeds(a.rockpool.sendText(a.ownPool.id, 'after'));
  await draft(thief, 'planted');
  await thief.succeeds(thief.rockpool.sendText(thief.ownPool.id, 'planted'));
  await world.time.pass(60_000);
  t.same([a.pool.draft, textsOf(a.ownPool)], ['secret', ['before', 'after']]);
  t.same([thief.pool.draft, textsOf(thief.ownPool)], ['planted', ['before', 'planted']]);
  await stopAll(a, b, thief);
});

t.test('a full store says so, and gets the values again later', async (t) => {
  const { world, a, b, c, placeC, id } = await threeDevices();
  const { write } = placeC.store;
  placeC.store.write = () => Promise.reject(new DOMException('full', 'QuotaExceededError'));
  await draft(a, 'from the laptop');
  await world.time.pass(1_000);
  t.equal(c.pool.draft, 'from the laptop');
  t.match(c.view.notices, [{ tone: 'bad', text: /Free some space/ }]);
  t.equal(await c.failureOf(c.rockpool.keepPool(id, false)), 'STORE_FULL');
  await c.stop().catch(() => {});
  placeC.store.write = write;
  const again = await reopen(placeC);
  await again.until('it is back', () => again.pool.draft === 'from the laptop');
  await stopAll(a, b, again);
});

t.test('[OWN-5] 10,000 pools in the list of a broken program cost little', async (t) => {
  const { world, a, b, c, placeA } = await threeDevices();
  let fetches = 0;
  world.cluster.refuses = (frame) =>
    void (frame.type === 'fetch' && frame.chain === 'pool' && fetches++);
  const [peer] = c.engine.mesh.connections().filter(({ pool }) => pool === c.ownPool.id);
  const [nowMs, listed] = [world.time.nowMs(), encodeCbor({ name: 'x' })];
  for (let page = 0; page < 20; page++) {
    const values = Array.from({ length: 500 }, (_, at): SharedValue => {
      return [toHex(randomBytes(32)), nowMs + page * 500 + at, listed];
    });
    peer?.send({ type: 'values', section: 'pool', values });
  }
  for (let at = 0; at < 2 * SHARED_SECTIONS_MAX; at++) {
    peer?.send({ type: 'values', section: `s${at}`, values: [['k', 1, listed]] });
  }
  const unusable: SharedValue[] = [
    ['../account', 1, listed],
    [a.pool.id, Number.MAX_SAFE_INTEGER, listed],
  ];
  peer?.send({ type: 'values', section: 'pool', values: unusable });
  peer?.send({ type: 'valuesSent' });
  await world.time.pass(60_000);
  const rows = [...placeA.store.rows.keys()].filter((key) => key.startsWith('shared/'));
  t.ok(rows.length <= SHARED_SECTION_VALUES_MAX + SHARED_SECTIONS_MAX + 10, `${rows.length} rows`);
  t.notOk(rows.some((key) => key.includes('account') || key.includes(a.pool.id)));
  t.equal(fetches, USER_POOLS_MAX);
  t.equal(a.view.pools.length, 1);
  await draft(a, 'still shared');
  await c.until('it came', () => c.pool.draft === 'still shared');
  await stopAll(a, b, c);
});

t.test('[OWN-5] a new device finds and names a pool that the nodes leave out', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  await b.stop();
  world.cluster.tamper = (frame) => {
    if (frame.type === 'pools') return { ...frame, pools: [] };
    return frame.type === 'signal' && toHex(frame.pool[1]) === a.pool.id ? undefined : frame;
  };
  const { client } = await furtherDevice(placeA);
  await client.until('it is open', () => client.view.pools.length === 1);
  t.same([client.pool.name, client.pool.hasInventedName], ['Harbour', undefined]);
  await stopAll(a, client);
});
