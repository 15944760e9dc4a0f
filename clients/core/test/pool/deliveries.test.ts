// For whom a person's messages wait.

import { fromHex, readChannelFrame } from '@rockpool/protocol';
import t from 'tap';
import { deliveryInWords } from '../../src/index.ts';
import { FULL_MESH_DEVICES_MAX } from '../../src/net/limits.ts';
import { nextHops } from '../../src/net/mesh/next-hops.ts';
import { join } from '../../testing/conversation.ts';
import {
  fileOf,
  furtherDevice,
  reopen,
  stopAll,
  type TestClient,
  twoInAPool,
} from '../../testing/index.ts';
import { randomBytes } from '../../testing/test-seed.ts';

const words = ({ pool }: TestClient) => deliveryInWords(pool.delivery ?? []);

t.test('[CLI-18] two people who are never online together talk through a third', async (t) => {
  const { world, a, b, placeA, placeB } = await twoInAPool();
  const keeper = world.device();
  keeper.kind = 'anchor';
  const agent = keeper.open(await a.inviteFragment());
  await agent.succeeds(agent.rockpool.createAccount());
  await agent.succeeds(agent.rockpool.renameMe('Keeper', 1));
  await b.succeeds(b.rockpool.renameMe('Ben', 1));
  await world.time.pass(2_000);
  await b.stop();
  t.equal(a.pool.delivery, undefined);
  for (const text of ['one', 'two']) await a.sendText(text);
  await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('a.txt', randomBytes(9_000))));
  await world.time.pass(2_000);
  t.equal(words(a), '3 messages wait for Ben. Keeper has them.', 'the file counts');
  await a.stop();
  const ben = await reopen(placeB);
  await ben.until('the file came', () => ben.files[0]?.transfer.state === 'complete');
  await world.time.pass(2_000);
  await stopAll(ben, agent);
  const [ada, agentAgain] = [await reopen(placeA), await reopen(keeper)];
  await world.time.pass(2_000);
  t.equal(words(ada), 'Ben and Keeper have your messages.');
  await stopAll(ada, agentAgain);
  const alone = await reopen(placeA);
  await alone.sendText('three');
  t.equal(words(alone), '1 message waits for Ben and Keeper.');
  await alone.stop();
});

t.test('[CLI-18] the news travels through several members', async (t) => {
  const { world, a, b, placeA, placeB } = await twoInAPool();
  const places = [placeA, placeB, world.device(), world.device()];
  for (const place of places.slice(2)) {
    const client = place.open(await a.inviteFragment());
    await client.succeeds(client.rockpool.createAccount());
    await client.stop();
  }
  await b.stop();
  await a.sendText('pass it on');
  await a.stop();
  for (const at of [0, 1, 2, 1, 0]) {
    const pair = await Promise.all(places.slice(at, at + 2).map(reopen));
    await world.time.pass(3_000);
    await stopAll(...pair);
  }
  const ada = await reopen(placeA);
  t.same(
    ada.pool.delivery?.map(({ waiting }) => waiting),
    [0, 0, 0],
  );
  await ada.stop();
});

t.test('[CLI-18] a message makes devices tell only the lengths that have grown', async (t) => {
  const { world, a, b } = await twoInAPool();
  const away = world.device().open(await a.inviteFragment());
  await away.succeeds(away.rockpool.createAccount());
  await a.sendText('one');
  await world.time.pass(5_000);
  await away.stop();
  await world.time.pass(5_000);
  const told = new Set<number>();
  world.peers.tamper = (label, bytes) => {
    const frame = label === 'control' ? readChannelFrame(bytes) : undefined;
    const logs = frame?.ok && frame.value.type === 'delivered' ? frame.value.logs : [];
    for (const [, , lengths] of logs) for (const [, length] of lengths) told.add(length);
    return bytes;
  };
  await a.sendText('two');
  await world.time.pass(5_000);
  t.equal(told.size, 1, 'not the shorter one of the member who is away');
  await stopAll(a, b);
});

t.test(
  '[CLI-18] in a skip graph, news goes to the author, and to all once that has left',
  async (t) => {
    const { world, a, b, placeA } = await twoInAPool();
    const others = [b];
    while (others.length < FULL_MESH_DEVICES_MAX + 2) others.push(await join(a, world.device()));
    await world.time.pass(10_000);
    const reached = ({ pool }: TestClient) =>
      pool.delivery?.filter((it) => it.waiting === 0).length;
    let frames = 0;
    world.peers.tamper = (label, bytes) => {
      const frame = label === 'control' ? readChannelFrame(bytes) : undefined;
      if (frame?.ok && frame.value.type === 'delivered') frames++;
      return bytes;
    };
    await a.sendText('one');
    await world.time.pass(6_000);
    t.equal(reached(a), others.length);
    t.ok(frames <= 4 * others.length, `${frames} frames`);
    await a.sendText('two');
    await world.time.pass(200);
    await a.stop();
    await world.time.pass(10_000);
    await stopAll(...others.slice(1));
    const ada = await reopen(placeA);
    await world.time.pass(3_000);
    t.equal(reached(ada), others.length, 'any member can tell');
    await stopAll(ada, b);
  },
);

t.test('the next hop is the neighbour whose id is closest, if any is closer', async (t) => {
  t.same(nextHops('50', ['10', '40', '60', '90'], ['a0', '38', '60']), ['90', '40', '60']);
  t.equal(nextHops('50', ['10', '40'], ['38', 'a0']), undefined);
});

t.test('[CLI-18] a false claim covers no message that is written later', async (t) => {
  const { world, a, b } = await twoInAPool();
  await a.sendText('one');
  const [device, incarnation] = (a.pool.entries.at(-1)?.id ?? '').split('-').map(fromHex);
  const claims = [1, 2, 3].map((recipient) => [recipient, 1_000_000] as const);
  b.engine.mesh
    .connections()[0]
    ?.send({ type: 'delivered', logs: [[device!, incarnation!, claims]] });
  await world.time.pass(2_000);
  await b.stop();
  await a.sendText('two');
  t.match(a.pool.delivery, [{ waiting: 1 }]);
  await a.stop();
});

t.test('[CLI-18] in the own pool, notes wait for devices', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  const { place, client } = await furtherDevice(placeA, 'phone', 'Phone');
  await world.time.pass(2_000);
  await client.stop();
  await a.succeeds(a.rockpool.sendText(a.ownPool.id, 'https://example.org'));
  t.equal(deliveryInWords(a.ownPool.delivery ?? []), '1 message waits for Phone.');
  const phone = await reopen(place);
  await world.time.pass(2_000);
  t.equal(deliveryInWords(a.ownPool.delivery ?? []), 'Phone has your messages.');
  await stopAll(a, b, phone);
});

t.test('many recipients are named in one short line', async (t) => {
  const of = (...counts: number[]) =>
    deliveryInWords(
      counts.map((waiting, at) => ({ id: `${at}`, name: 'ABCDEF'.charAt(at), waiting })),
    );
  t.equal(of(), '');
  t.equal(of(1, 0), '1 message waits for A. B has it.');
  t.equal(of(2, 5, 5, 5, 0, 0), 'Up to 5 messages wait for A, B and 2 others. E and F have them.');
  t.equal(of(199, 3), 'Many messages wait for A and B.', 'only the newest are counted');
  t.equal(of(0, 0, 0), 'A, B and C have your messages.');
});
