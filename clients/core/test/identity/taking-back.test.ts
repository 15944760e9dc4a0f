// What other devices make of links that take something back.

import t from 'tap';
import { changePool } from '../../src/identity/submit-chain-entry.ts';
import { threeInAPool, userOf } from '../../testing/conversation.ts';
import { reopen, stopAll, type TestClient, twoInAPool } from '../../testing/index.ts';

const refOf = (client: TestClient) => {
  const account = client.engine.account();
  if (account === undefined) throw new Error('not signed in');
  return account.user;
};

t.test('a removed member is disconnected, and its messages stay readable', async (t) => {
  const { world, placeA, placeB, a, b } = await twoInAPool();
  await b.sendText('I was here');
  await a.until('it came', () => a.texts.length === 1);
  const { ref } = a.openPool;
  const change = { v: 2, kind: 'pool.end', user: refOf(b), logs: [] } as const;
  t.match(await world.time.settled(changePool(a.engine, ref, change)), { ok: true });
  await world.time.until('both know', () => b.view.pools.length === 0);
  t.match(b.view.notices.at(-1)?.text, /removed you from “Harbour”/);
  t.equal(a.pool.members.length, 1);
  t.equal(a.connectedDevices + world.peers.openCount, 0, 'within a moment');
  await a.sendText('alone now');
  await world.time.pass(10_000);
  await a.stop();
  const again = placeA.open();
  await again.until('it is open', () => again.texts.length === 2);
  t.same(again.texts, ['I was here', 'alone now']);
  t.equal(again.pool.alarm, undefined);
  const author = again.pool.entries.find((entry) => entry.kind === 'text')?.author;
  t.equal(author?.userId, b.view.me?.userId, 'with the name of who wrote it');

  const fragment = await again.inviteFragment();
  await b.stop();
  const back = world.device(placeB.authenticator).open(fragment);
  await back.succeeds(back.rockpool.signIn());
  await world.time.until('a member again', () => again.pool.members.length === 2);
  await back.sendText('and back');
  await again.until('it came', () => again.texts.length === 3);
  await again.stop();
  await back.stop();
});

t.test('a device that signs itself out loses its connections', async (t) => {
  const { world, a, b } = await twoInAPool();
  await b.sendText('before');
  await a.until('it came', () => a.texts.length === 1);
  await b.succeeds(b.rockpool.signOut());
  await world.time.until('it is gone', () => a.connectedDevices === 0);
  t.equal(a.pool.members.length, 2, 'the person stays a member');
  t.same(a.texts, ['before']);
  t.same(a.pool.members.find(({ isMe }) => !isMe)?.devices, []);
  await a.stop();
  await b.stop();
});

t.test('what a stolen device writes with old dates does not count', async (t) => {
  const { world, placeA, placeB, a, b } = await twoInAPool();
  await b.sendText('one');
  const logs = b.openPool.logs
    .endsOf(b.openPool.deviceId)
    .map((end) => [b.openPool.self.device, ...end] as const);
  await b.sendText('two');
  await a.until('both came', () => a.texts.length === 2);
  await a.stop();
  const again = placeA.open();
  await again.until('it is online', () => again.connectedDevices === 1);
  const change = { v: 2, kind: 'pool.end', user: refOf(b), logs } as const;
  t.match(await world.time.settled(changePool(again.engine, again.openPool.ref, change)), {
    ok: true,
  });
  await again.until('the owner is asked', () => again.pool.unconfirmed !== undefined);
  const [question] = again.pool.unconfirmed ?? [];
  await again.succeeds(again.rockpool.decideUnconfirmed(again.pool.id, question!.id, false));
  await again.until('the second is hidden', () => again.texts.length === 1);
  t.same(again.texts, ['one']);
  await again.stop();
  const later = placeA.open();
  await later.until('it is open', () => later.texts.length > 0);
  await world.time.pass(10_000);
  t.same(later.texts, ['one'], 'also after a restart');

  const fragment = await later.inviteFragment();
  await b.stop();
  const back = placeB.open(fragment);
  await back.until('it has started', () => back.view.stage !== 'starting');
  await back.succeeds(back.rockpool.acceptInvite());
  await back.sendText('three');
  await later.until('it came', () => later.texts.length === 2);
  t.same(later.texts, ['one', 'three'], 'who joins again begins a new log');
  await later.stop();
  await back.stop();
});

t.test('owners name owners, and the last one cannot leave the others alone', async (t) => {
  const { world, a, b } = await twoInAPool();
  const [pool, self, other] = [a.pool.id, a.view.me?.userId ?? '', b.view.me?.userId ?? ''];
  t.equal(await a.failureOf(a.rockpool.endMembership(pool, self)), 'POOL_ONLY_OWNER');
  t.equal(await b.failureOf(b.rockpool.setRole(pool, other, 'owner')), 'CHAIN_AUTHORITY');
  await a.succeeds(a.rockpool.setRole(pool, other, 'owner'));
  await a.succeeds(a.rockpool.setRole(pool, other, 'owner'));
  await b.until('it knows', () => b.pool.role === 'owner');
  t.same(
    b.pool.members.map(({ isRemovable }) => isRemovable),
    [false, false],
  );
  t.same(
    a.pool.members.map(({ isRemovable }) => isRemovable),
    [false, true],
  );
  const invite = await b.succeeds(b.rockpool.invite(pool, 20));
  t.match(b.pool.invites, [{ id: invite.id, usesLeft: 20, expiryMs: invite.expiryMs }]);
  await b.succeeds(b.rockpool.withdrawInvite(pool, invite.id));
  await a.succeeds(a.rockpool.withdrawInvite(pool, invite.id));
  t.same(b.pool.invites, []);
  await a.succeeds(a.rockpool.endMembership(pool, self));
  t.same(a.view.pools, []);
  await world.time.until('b is alone', () => b.pool.members.length === 1);
  const changes = b.pool.entries.filter((entry) => entry.kind === 'membership');
  t.match(changes, [
    { change: 'owner', mine: true, by: { isMe: false } },
    { change: 'ended', mine: false, by: undefined },
  ]);
  await a.stop();
  await b.stop();
});

t.test('an invite leaves the list at the moment it expires', async (t) => {
  const { world, a, b } = await twoInAPool();
  await b.stop();
  const { expiryMs } = await a.succeeds(a.rockpool.invite(a.pool.id));
  world.time.jump(expiryMs - world.time.nowMs() - 200_000);
  await world.time.pass(198_000);
  t.equal(a.pool.invites.length, 1);
  await world.time.pass(4_000);
  t.same(a.pool.invites, []);
  await a.stop();
});

t.test('who was removed does not come back by an invite that was withdrawn', async (t) => {
  const { world, placeB, a, b } = await twoInAPool();
  const fragment = await a.inviteFragment();
  await a.succeeds(a.rockpool.endMembership(a.pool.id, b.view.me?.userId ?? ''));
  const [open] = a.pool.invites;
  await a.succeeds(a.rockpool.withdrawInvite(a.pool.id, open?.id ?? ''));
  await b.until('it is removed', () => b.view.pools.length === 0);
  t.equal(await b.failureOf(b.rockpool.acceptInvite(fragment)), 'CHAIN_UNKNOWN');
  await b.stop();
  const again = placeB.open(fragment);
  await again.until('the page says so', () => again.view.arrival.kind === 'broken');
  await world.time.pass(10_000);
  t.equal(a.pool.members.length, 1);
  for (const client of [a, again]) await client.stop();
});

t.test('of two owners who remove each other at one moment, the older one stays', async (t) => {
  const { world, a, b } = await twoInAPool();
  const [idOfA, idOfB] = [a, b].map((client) => client.view.me?.userId ?? '');
  await a.succeeds(a.rockpool.setRole(a.pool.id, idOfB ?? '', 'owner'));
  await b.until('it is an owner', () => b.pool.role === 'owner');
  const { id } = a.pool;
  const both = Promise.all([
    b.rockpool.endMembership(id, idOfA ?? ''),
    a.rockpool.endMembership(id, idOfB ?? ''),
  ]);
  const [byB, byA] = await world.time.settled(both);
  t.match([byB.ok, byA.ok], [false, true]);
  await b.until('it is removed', () => b.view.pools.length === 0);
  t.same(
    a.pool.members.map(({ userId }) => userId),
    [idOfA],
  );
  for (const client of [a, b]) await client.stop();
});

t.test('two devices of one person change the account at one moment', async (t) => {
  const { world, placeA, a, b } = await twoInAPool();
  const devices = [
    world.device(placeA.authenticator).open(),
    world.device(placeA.authenticator).open(),
  ];
  for (const device of devices) await device.succeeds(device.rockpool.signIn());
  const [, third] = devices.map((device) => device.view.me?.deviceId ?? '');
  await world.time.until('all are listed', () => a.view.me?.devices.length === 3);
  const both = Promise.all([a.rockpool.shutOutDevice(third ?? ''), devices[0]?.rockpool.signOut()]);
  t.match(await world.time.settled(both), [{ ok: true }, { ok: true }]);
  await a.until('both count', () => a.view.me?.devices.length === 1);
  for (const client of [a, b, ...devices]) await client.stop();
});

t.test(
  'who has left and joined again is listed last, also by a device that was away',
  async (t) => {
    const { world, placeC, a, b, c } = await threeInAPool();
    await c.stop();
    await b.succeeds(b.rockpool.endMembership(b.pool.id, userOf(b)));
    await world.time.pass(2_000);
    await b.succeeds(b.rockpool.acceptInvite(await a.inviteFragment()));
    const late = await reopen(placeC);
    await world.time.pass(30_000);
    const listed = late.pool.members.map(({ userId }) => userId);
    t.same(listed, [a, late, b].map(userOf));
    await stopAll(a, b, late);
  },
);
