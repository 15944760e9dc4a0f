// The records of second logs, and the link that records cite.

import { FLAG_SHOWN } from '@rockpool/protocol';
import t from 'tap';
import { type TestClient, TestWorld } from '../../testing/index.ts';

const kindsOf = (client: TestClient) => client.pool.entries.map(({ kind }) => kind);

/** Writes a record of a kind that this version does not know. */
const writeLaterKind = (client: TestClient, kind: string, flags: number) =>
  client.world.time.settled(
    client.openPool.writeSecond(kind as 'retract', { v: 1, of: new Uint8Array(32) }, flags),
  );

/** A pool with this many people. */
async function poolOf(world: TestWorld, count: number) {
  const places = Array.from({ length: count }, () => world.device());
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
  const { places, clients } = await poolOf(world, 2);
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

t.test('[REC-8] a message cites the newest join, after links of whatever kind', async (t) => {
  const world = new TestWorld();
  const { clients } = await poolOf(world, 2);
  const [a, b] = clients as [TestClient, TestClient];
  await a.succeeds(a.rockpool.setRole(a.pool.id, b.view.me?.userId ?? '', 'owner'));
  const c = world.device().open(await a.inviteFragment());
  await c.succeeds(c.rockpool.createAccount());
  await a.until('it knows of the join', () => a.pool.members.length === 3);
  const [joinSeq] = a.openPool.head;
  await a.inviteFragment();
  const record = await world.time.settled(
    a.openPool.logs.writer.write('text', { v: 1, text: 'after' }),
  );
  t.same([record.header.poolSeq, a.openPool.head[0]], [joinSeq, joinSeq + 1]);
  await c.stop();
  for (const client of clients) await client.stop();
});

t.test('[REC-7] a long name is whole, also after a restart', async (t) => {
  const world = new TestWorld();
  const { places, clients } = await poolOf(world, 2);
  const [a, b] = clients as [TestClient, TestClient];
  const name = 'Александра Константиновна Преображенская-Вознесенская';
  const pool = `${'Семья '.repeat(20)}👨‍👩‍👧‍👦`;
  await world.time.settled(a.openPool.write('profile', { v: 1, name, hue: 1 }));
  await world.time.settled(a.openPool.write('pool', { v: 1, name: pool }));
  const nameOf = ({ pool }: TestClient) => pool.members.find(({ role }) => role === 'owner')?.name;
  await world.time.until('told', () => b.pool.name === pool && nameOf(b) === name);
  t.equal(a.pool.name, pool);
  t.equal(nameOf(a), name);
  await b.stop();
  const again = places[1]!.open();
  await world.time.until('opened', () => again.view.pools.length === 1);
  t.same([again.pool.name, nameOf(again)], [pool, name]);
  await world.time.settled(a.openPool.write('profile', { v: 1, name: 'Ada', hue: 1 }));
  await world.time.until('told', () => nameOf(again) === 'Ada');
  const renamed = again.pool.entries.findLast(({ kind }) => kind === 'renamed');
  t.match(renamed, { nameBefore: name, name: 'Ada' });
  for (const client of [a, again]) await client.stop();
});
