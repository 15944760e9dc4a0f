// What keeps a pool from depending on one owner, and the way on if that one is gone.

import t from 'tap';
import { SECOND_OWNER_FROM_MEMBERS } from '../../src/features/pools/limits.ts';
import { deliveryStatus, type Id } from '../../src/index.ts';
import { DAY_MS, threeApart, visit } from '../../testing/apart.ts';
import { poolAt, textsIn } from '../../testing/chats.ts';
import { act, join, restart, userOf } from '../../testing/conversation.ts';
import {
  furtherDevice,
  stopAll,
  type TestClient,
  TestWorld,
  twoInAPool,
} from '../../testing/index.ts';
import { apart } from '../../testing/subscribed.ts';
import { useRealCryptography } from '../../testing/test-seed.ts';

useRealCryptography(t);

t.test(
  'the only owner of a grown pool is asked for a second one, until they decline',
  async (t) => {
    const { world, a, b, placeA } = await twoInAPool();
    const others = [b];
    while (others.length + 1 < SECOND_OWNER_FROM_MEMBERS) {
      t.equal(a.pool.asksForOwner, undefined);
      others.push(await join(a, world.device()));
      await world.time.pass(1_000);
    }
    t.same([a.pool.asksForOwner, b.pool.asksForOwner], [true, undefined]);
    await act(a, (it, pool) => it.setRole(pool, userOf(b), 'owner'));
    t.same([a.pool.asksForOwner, b.pool.asksForOwner], [undefined, undefined]);
    await act(a, (it, pool) => it.setRole(pool, userOf(b), 'member'));
    t.ok(a.pool.asksForOwner);
    a.rockpool.declineSecondOwner(a.pool.id);
    await world.time.pass(1_000);
    const again = await restart(a, placeA);
    const { client: laptop } = await furtherDevice(placeA);
    await world.time.pass(5_000);
    t.same([again.pool.asksForOwner, laptop.pool.asksForOwner], [undefined, undefined]);
    await stopAll(again, laptop, ...others);
  },
);

t.test('[CLI-53] a deleted account is labelled and disconnected, and loses nothing', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  const id = userOf(b);
  const benAt = ({ pool }: TestClient) => pool.members.find(({ userId }) => userId === id);
  await b.sendText('Before');
  await world.time.pass(3_000);
  world.cluster.deleteAccount(id);
  await world.time.pass(1_000);
  t.has(benAt(a), { isDeleted: true, online: false, role: 'member' });
  await a.sendText('After');
  await world.time.pass(60_000);
  t.same([a.texts, b.texts], [['Before', 'After'], ['Before']]);
  t.notOk(a.pool.delivery?.length, 'nothing waits for it');

  world.cluster.refuses = () => ({ code: 'CLUSTER_UNAVAILABLE' });
  const offline = await restart(a, placeA);
  t.ok(benAt(offline)?.isDeleted, 'it is known without a node');
  world.cluster.refuses = () => undefined;
  for (const ids of [world.cluster.deleted, world.cluster.suspended]) ids.clear();
  const restored = await restart(offline, placeA);
  await world.time.pass(10_000);
  t.equal(benAt(restored)?.isDeleted, undefined, 'a restore of the servers brings it back');
  await stopAll(restored, b);
});

t.test('[CLI-53] a deleted account inherits no pool', async (t) => {
  const { world, a, userB, userC } = await threeApart();
  await visit(a, (it) => act(it, (rockpool, pool) => rockpool.setRole(pool, userB, 'owner')));
  world.cluster.deleteAccount(userB);
  await visit(a, async (it) => {
    const { rockpool, pool } = it;
    const leave = () => rockpool.endMembership(pool.id, userOf(it));
    t.equal(await it.failureOf(leave()), 'POOL_ONLY_OWNER', 'the other owner is of no use');
    // Nothing has told this device, as in a large pool.
    world.cluster.deleted.add(userC);
    t.equal(await it.failureOf(rockpool.setRole(pool.id, userC, 'owner')), 'MEMBER_DELETED');
    await it.succeeds(rockpool.endMembership(pool.id, userB));
    t.equal(await it.failureOf(leave()), 'POOL_ONLY_OWNER');
    await it.succeeds(rockpool.endMembership(pool.id, userC));
    await it.succeeds(leave());
  });
});

t.test('[PUSH-17] a successor is notified, although the founder leaves at once', async (t) => {
  const { a, b, userB, toBen, toCy } = await apart();
  await visit(b, (it) => it.succeeds(it.rockpool.setNotifyLevel(it.pool.id, 'none')));
  const pool = await visit(a, async (it) => {
    const { id } = it.pool;
    await act(it, (rockpool) => rockpool.renameMe('Ada', 0));
    await it.succeeds(it.rockpool.setRole(id, userB, 'owner'));
    await it.succeeds(it.rockpool.endMembership(id, userOf(it)));
    return id;
  });
  const text = 'I have made you an owner of this pool.';
  t.match(toBen(), [
    { says: 'owner', message: { pool, poolName: 'Harbour', author: 'Ada', text } },
  ]);
  t.same(toCy(), []);
  const notices = () => visit(b, ({ view }) => view.notices.map((it) => it.text));
  t.match(await notices(), [/made you an owner of “Harbour”/]);
  t.same(await notices(), []);
});

async function startAnew(client: TestClient, userIds: readonly Id[]) {
  const formerId = client.pool.id;
  const { poolId } = await client.createPool('Cove');
  await client.succeeds(client.rockpool.setMailbox(poolId, true));
  await client.succeeds(client.rockpool.sendText(poolId, 'Welcome back'));
  const { unreached } = await client.succeeds(client.rockpool.askToJoin(poolId, formerId, userIds));
  return { formerId, poolId, unreached };
}

t.test('[CHAT-16] a member starts anew, and the others join only if they accept', async (t) => {
  const { world, a, b, c, userC, toCy } = await apart();
  const userA = await visit(a, userOf);
  const { formerId, poolId, unreached } = await visit(b, (it) => startAnew(it, [userA, userC]));
  t.same(unreached, []);
  t.match(toCy(), [
    { says: 'anew', message: { pool: formerId, poolName: 'Harbour', author: 'Ben' } },
  ]);
  t.same(await visit(b, (it) => textsIn(poolAt(it, formerId))), [], 'the sender sees no whispers');
  await visit(c);
  await visit(c, async (it) => {
    const [request] = it.pool.poolRequests ?? [];
    t.equal(it.view.pools.length, 1);
    t.match(request, { author: { name: 'Ben' }, addsTo: { poolId, name: 'Cove' } });
    await it.succeeds(it.rockpool.acceptPoolRequest(formerId, request?.id ?? ''));
    await world.time.pass(3_000);
    t.match(poolAt(it, poolId), { name: 'Cove', role: 'member' });
    t.equal(poolAt(it, poolId).addedBy, undefined, 'whoever accepts was not added');
    t.same(textsIn(poolAt(it, poolId)), ['Welcome back']);
    t.same([poolAt(it, formerId).poolRequests, poolAt(it, formerId).unread], [undefined, 0]);
  });
  const id = await visit(a, ({ pool }) => pool.poolRequests?.[0]?.id ?? '');
  for (const days of [8, 54, 62, 62, 62, 62, 54]) {
    await world.time.pass(days * DAY_MS);
    t.equal(await visit(a, ({ pool }) => pool.poolRequests?.length), 1);
    t.match(await visit(b, (it) => poolAt(it, poolId).invites), [{ usesLeft: 1 }]);
  }
  await world.time.pass(2 * DAY_MS);
  await visit(a, async (it) => {
    t.equal(it.pool.poolRequests, undefined);
    t.equal(await it.failureOf(it.rockpool.acceptPoolRequest(formerId, id)), 'REQUEST_ENDED');
  });
});

t.test('[CHAT-16] a request of 0.5.0 is shown for the week that its invite lasts', async (t) => {
  const { world, b, c, userC } = await apart();
  await visit(b, async (it) => {
    const formerId = it.pool.id;
    const { link } = await it.succeeds(it.rockpool.invite((await it.createPool('Cove')).poolId));
    const text = `I have started a new pool with the same people: ${link}`;
    await it.succeeds(it.rockpool.sendText(formerId, text, { whisperTo: userC }));
  });
  t.equal(await visit(c, ({ pool }) => pool.poolRequests?.length), 1);
  await world.time.pass(8 * DAY_MS);
  t.equal(await visit(c, ({ pool }) => pool.poolRequests), undefined);
});

t.test('[CHAT-16] the request of a blocked person is not shown', async (t) => {
  const { b, c, userB, userC } = await apart();
  await visit(c, (it) => it.succeeds(it.rockpool.ignore(it.pool.id, userB, 'blocked')));
  await visit(b, (it) => startAnew(it, [userC]));
  await visit(c, ({ pool }) => t.same([pool.poolRequests, textsIn(pool)], [undefined, []]));
});

t.test('[CHAT-16] where only owners write, the member learns who was not asked', async (t) => {
  const { b, userC } = await apart({ writers: 'owners' });
  t.same((await visit(b, (it) => startAnew(it, [userC]))).unreached, [userC]);
});

t.test('a new owner is told once, and not again on a further device', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  const told = ({ view }: TestClient) => view.notices.filter(({ text }) => /an owner/.test(text));
  await act(a, (it, pool) => it.setRole(pool, userOf(b), 'owner'));
  t.same([told(a).length, told(b).length], [0, 1]);
  const { client: laptop } = await furtherDevice(placeB);
  await laptop.until('it has the pool', () => laptop.view.pools[0]?.role === 'owner');
  t.same(told(laptop), []);
  await world.time.pass(1_000);
  await stopAll(a, b, laptop);
});

t.test('[CHAT-16] all are asked although the phone is locked two seconds later', async (t) => {
  const { world, a, b, c, userC, toCy } = await apart();
  const userA = await visit(a, userOf);
  const ben = b.open();
  await world.time.pass(3_000);
  await startAnew(ben, [userA, userC]);
  await world.time.pass(2_000);
  await ben.stop();
  t.match(toCy(), [{ says: 'anew' }]);
  for (const place of [a, c]) t.equal(await visit(place, (it) => it.pool.poolRequests?.length), 1);
});

t.test('the message of somebody who is alone in a pool says when the backup has it', async (t) => {
  const world = new TestWorld();
  const isBackedUp = ({ pool }: TestClient) =>
    pool.entries.flatMap((it) =>
      it.kind === 'text' ? !!deliveryStatus(it, pool)?.isBackedUp : [],
    );
  const write = async (ada: TestClient) => {
    await ada.createAccount();
    await ada.createPool('Harbour');
    await ada.sendText('Saved');
    await world.time.pass(3_000);
    world.cluster.mailbox.state = 'down';
    await ada.sendText('Not saved');
    await world.time.pass(3_000);
    t.same(isBackedUp(ada), [true, false]);
  };
  await visit(world.device(), write, world.adminFragment);
});
