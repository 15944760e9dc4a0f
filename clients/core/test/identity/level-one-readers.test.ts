// What devices of the first release can verify, once a pool's chain has links that they do not know.

import {
  type ChannelFrame,
  decodeChannelFrame,
  decodeRecord,
  encodeCbor,
  encodeEnvelope,
  linkHash,
  peekPoolStatement,
  type StoredLink,
  signInput,
  toHex,
} from '@rockpool/protocol';
import { createTestPerson } from '@rockpool/protocol/testing';
import t from 'tap';
import { newestState } from '../../src/identity/chains/held-chain.ts';
import { levelOnePoolLinks, levelOneUserLinks } from '../../src/pool/members/level-one-readers.ts';
import { type TestClient, TestWorld, twoInAPool } from '../../testing/index.ts';
import { useRealCryptography } from '../../testing/test-seed.ts';

useRealCryptography(t);

/** Adds a link of a later kind to the pool's chain at the nodes, and on those devices that know the kind. */
async function addLaterLink(world: TestWorld, readers: readonly TestClient[]): Promise<StoredLink> {
  const [{ engine, room }] = readers as [TestClient];
  const account = engine.account()!;
  const held = newestState(engine.chains.pool(room.ref)!);
  const own = newestState(engine.chains.user(account.user)!);
  const link = encodeCbor({
    v: 1,
    kind: 'pool.rename',
    pool: room.ref,
    seq: held.seq + 1,
    prev: held.head,
    time: world.time.nowMs(),
    author: { user: account.user, head: [own.seq, own.head], device: account.device },
  });
  const sig = await world.time.settled(engine.sign(signInput('stmt', link)));
  const sigs = [{ by: 'device', device: account.device, sig } as const];
  const stored = { envelope: encodeEnvelope({ v: 1, link, sigs }), time: world.time.nowMs() };
  const atNodes = world.cluster.pools.get(toHex(room.ref[1]))!;
  for (const chain of [atNodes, ...readers.map((one) => one.engine.chains.pool(room.ref)!)]) {
    chain.links.push(stored);
    chain.states.push({ ...held, seq: held.seq + 1, head: linkHash(link) });
  }
  for (const reader of readers) reader.room.chainChanged();
  return stored;
}

t.test('[REC-8] the released part of a chain ends before the first later link', async (t) => {
  const { world, a, b } = await twoInAPool();
  const { chains } = a.engine;
  const pool = chains.pool(a.room.ref)!;
  const all = () => Number.MAX_SAFE_INTEGER;
  t.equal(levelOnePoolLinks(pool, all), pool.links.length);
  const joined = peekPoolStatement(pool.links.at(-1)!.envelope);
  if (!joined.ok) throw new Error(joined.detail);
  const { user, head } = joined.value.author;
  t.equal(levelOneUserLinks(chains.user(user)!), head[0] + 1);
  const withoutJoin = levelOnePoolLinks(pool, (of) => (toHex(of[1]) === toHex(user[1]) ? 0 : 9));
  t.equal(withoutJoin, pool.links.length - 1, 'its author cites an own link of a later kind');
  const before = pool.links.length;
  await addLaterLink(world, [a]);
  t.equal(levelOnePoolLinks(pool, all), before);
  t.equal(levelOnePoolLinks(pool, all, before), before);
  for (const client of [a, b]) await client.stop();
});

t.test(
  '[REC-8] messages reach a device of level 1 after a link that it does not know',
  async (t) => {
    const world = new TestWorld();
    const old = Object.assign(world.device(), { level: 1 as const });
    const a = world.device().open(world.adminFragment);
    await a.succeeds(a.rockpool.createAccount());
    await a.succeeds(a.rockpool.createPool('Harbour'));
    const clients = [a];
    for (const place of [old, world.device()]) {
      const client = place.open(await a.inviteFragment());
      await client.succeeds(client.rockpool.createAccount());
      clients.push(client);
    }
    const [, b, c] = clients as [TestClient, TestClient, TestClient];
    const connected = () => clients.every(({ connectedDevices }) => connectedDevices === 2);
    await world.time.until('all are connected', connected);
    const readable = a.room.head;
    await addLaterLink(world, [a, c]);
    const sent: ChannelFrame[] = [];
    world.peers.tamper = (label, frame) => {
      const decoded = label === 'control' ? decodeChannelFrame(frame) : undefined;
      if (decoded?.ok) sent.push(decoded.value);
      return frame;
    };
    world.peers.closeAll();
    for (const [at, client] of clients.entries()) await client.sendText(`from ${at}`);
    const told = () => clients.every(({ texts }) => texts.length === 3);
    await world.time.until('all are told', () => told() && connected());
    const cited = sent.flatMap((frame) => (frame.type === 'records' ? frame.records : []));
    for (const { record } of cited) {
      const signed = decodeRecord(record);
      if (signed.ok) t.ok(signed.value.header.poolSeq <= readable[0]);
    }
    const heads = sent.flatMap((frame) => (frame.type === 'hello' ? [frame.poolHead[0]] : []));
    t.same(
      [...new Set(heads)].sort(),
      [readable[0], readable[0] + 1],
      'to those who can verify it',
    );
    t.equal(b.pool.alarm, undefined);
    await world.time.pass(2_000);
    sent.length = 0;
    await world.time.pass(60_000);
    t.same(
      sent.filter(({ type }) => type !== 'ping' && type !== 'pong'),
      [],
      'nothing repeats',
    );
    for (const client of clients) await client.stop();
  },
);

t.test('[REC-8] a device of level 1 gets nothing that cites a later join', async (t) => {
  const world = new TestWorld();
  const old = Object.assign(world.device(), { level: 1 as const });
  const place = world.device();
  const a = world.device().open(world.adminFragment);
  await a.succeeds(a.rockpool.createAccount());
  await a.succeeds(a.rockpool.createPool('Harbour'));
  const reader = old.open(await a.inviteFragment());
  await reader.succeeds(reader.rockpool.createAccount());
  const b = place.open(await a.inviteFragment());
  await b.succeeds(b.rockpool.createAccount());
  await b.sendText('before');
  await reader.until('it came', () => reader.texts.length === 1);
  await b.succeeds(b.rockpool.endMembership(b.pool.id, b.view.me?.userId ?? ''));
  const fragment = await a.inviteFragment();
  await b.stop();
  const back = place.open(fragment);
  await back.until('it has started', () => back.view.stage !== 'starting');
  await back.succeeds(back.rockpool.acceptInvite());
  await back.sendText('after');
  await a.until('it came', () => a.texts.length === 2);
  await a.sendText('from somebody else');
  await reader.until('that came', () => reader.texts.includes('from somebody else'));
  await world.time.pass(10_000);
  t.same(reader.texts, ['before', 'from somebody else']);
  for (const client of [a, reader, back]) await client.stop();
});

t.test('the first release stops at a sign-in under a later host name', async (t) => {
  const person = createTestPerson();
  const states = [person.state];
  for (const origin of ['https://pool.example', 'https://moved.example']) {
    person.append(person.deviceAdd({ origin }).envelope);
    states.push(person.state);
  }
  t.equal(levelOneUserLinks({ ref: person.ref, links: [...person.links], states }), 2);
});
