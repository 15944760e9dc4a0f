// Records of later kinds, which devices of the first release never receive.

import { decodeChannelFrame, FLAG_SHOWN, isOfSecondLog } from '@rockpool/protocol';
import t from 'tap';
import { type TestClient, TestWorld } from '../../testing/index.ts';

const kindsOf = (client: TestClient) => client.pool.entries.map(({ kind }) => kind);

/** Writes a record of a kind that this version does not know. */
const writeLaterKind = (client: TestClient, kind: string, flags: number) =>
  client.world.time.settled(
    client.room.writeSecond(kind as 'retract', { v: 1, of: new Uint8Array(32) }, flags),
  );

/** A pool with a person on each of these devices. */
async function poolOf(world: TestWorld, levels: readonly (1 | 2)[]) {
  const places = levels.map((level) => Object.assign(world.device(), { level }));
  const [first, ...others] = places;
  const a = first!.open(world.adminFragment);
  await a.succeeds(a.rockpool.createAccount());
  await a.succeeds(a.rockpool.createPool('Harbour'));
  const clients = [a];
  for (const place of others) {
    const client = place.open(await a.inviteFragment());
    await client.succeeds(client.rockpool.createAccount());
    clients.push(client);
  }
  await world.time.until('all are connected', () =>
    clients.every(({ connectedDevices }) => connectedDevices === others.length),
  );
  return { places, clients };
}

t.test('[REC-6] an unknown kind is kept, passed on, and shown as one line', async (t) => {
  const world = new TestWorld();
  const { places, clients } = await poolOf(world, [2, 2]);
  const [a, b] = clients as [TestClient, TestClient];
  await a.sendText('before');
  await writeLaterKind(a, 'hologram', FLAG_SHOWN);
  await writeLaterKind(a, 'silent', 0);
  await a.sendText('after');
  await world.time.until('told', () => b.texts.length === 2);
  await world.time.until('shown', () => kindsOf(b).includes('unreadable'));
  t.same(kindsOf(b).slice(-3), ['text', 'unreadable', 'text'], 'both logs share one order');
  const invite = await a.inviteFragment();
  await a.stop();
  await b.stop();
  const again = places[1]!.open();
  await world.time.until('opened', () => again.view.pools.length === 1);
  t.same(kindsOf(again).slice(-3), ['text', 'unreadable', 'text'], 'also after a restart');
  const d = world.device().open(invite);
  await d.succeeds(d.rockpool.createAccount());
  await world.time.until('passed on', () => kindsOf(d).includes('unreadable'));
  for (const client of [again, d]) await client.stop();
});

t.test(
  '[REC-6] a device of level 1 gets nothing of a second log, and misses nothing else',
  async (t) => {
    const world = new TestWorld();
    let ofSecond = 0;
    const { places, clients } = await poolOf(world, [2, 1, 2]);
    const [a, old, b] = clients as [TestClient, TestClient, TestClient];
    const oldRows = places[1]!.store;
    await a.sendText('before');
    await writeLaterKind(a, 'hologram', FLAG_SHOWN);
    await a.sendText('after');
    await world.time.until(
      'told',
      () => old.texts.length === 2 && kindsOf(b).includes('unreadable'),
    );
    // This engine only speaks level 1, and still writes a second log of its own.
    const isOwn = (key: string) => key.includes(`/${old.view.me?.deviceId}/`);
    t.same(
      (await oldRows.list('record2/')).filter(([key]) => !isOwn(key)),
      [],
    );
    await world.time.pass(2_000);
    let frames = 0;
    world.peers.tamper = (label, frame) => {
      const decoded = label === 'control' ? decodeChannelFrame(frame) : undefined;
      if (decoded?.ok && decoded.value.type === 'records') {
        frames++;
        ofSecond += decoded.value.records.filter(({ record }) => isOfSecondLog(record)).length;
      }
      return frame;
    };
    await world.time.pass(60_000);
    t.same([frames, ofSecond], [0, 0], 'nothing is sent again');
    for (const client of clients) await client.stop();
  },
);

t.test('[REC-7] a long name is whole, and shortened on a device of level 1', async (t) => {
  const world = new TestWorld();
  const { places, clients } = await poolOf(world, [2, 1, 2]);
  const [a, old, b] = clients as [TestClient, TestClient, TestClient];
  const name = 'Александра Константиновна Преображенская-Вознесенская';
  const pool = `${'Семья '.repeat(20)}👨‍👩‍👧‍👦`;
  await world.time.settled(a.room.write('profile', { v: 1, name, hue: 1 }));
  await world.time.settled(a.room.write('pool', { v: 1, name: pool }));
  const nameOf = ({ pool }: TestClient) => pool.members.find(({ role }) => role === 'owner')?.name;
  await world.time.until('told', () => b.pool.name === pool && nameOf(b) === name);
  await world.time.until('told', () => old.pool.name.startsWith('Семья'));
  t.equal(a.pool.name, pool);
  t.same([nameOf(old), nameOf(a)], ['Александра Константиновна Преобра', name]);
  t.ok(pool.startsWith(old.pool.name) && old.pool.name !== pool);
  await b.stop();
  const again = places[2]!.open();
  await world.time.until('opened', () => again.view.pools.length === 1);
  t.same([again.pool.name, nameOf(again)], [pool, name]);
  await world.time.settled(a.room.write('profile', { v: 1, name: 'Ada', hue: 1 }));
  await world.time.until('told', () => nameOf(again) === 'Ada');
  const renamed = again.pool.entries.findLast(({ kind }) => kind === 'renamed');
  t.match(renamed, { nameBefore: name, name: 'Ada' });
  for (const client of [a, old, again]) await client.stop();
});
