import t from 'tap';
import { act, userOf } from '../../testing/conversation.ts';
import { furtherDevice, reopen, stopAll } from '../../testing/own-devices.ts';
import { twoInAPool } from '../../testing/test-client.ts';

t.test('somebody who was removed while away is told, until one device dismisses it', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  const { client: phone, place } = await furtherDevice(placeB);
  await world.time.pass(5_000);
  const [poolId, user] = [a.pool.id, userOf(b)];
  await stopAll(b, phone);
  await act(a, (rockpool) => rockpool.endMembership(poolId, user));
  const back = await reopen(placeB);
  await world.time.pass(60_000);
  await back.stop();
  const again = await reopen(placeB);
  t.match(again.view.me?.removedFrom, [{ poolId, pool: 'Harbour', by: a.view.me?.name }]);
  again.rockpool.dismissRemoval(poolId);
  const later = await reopen(place);
  await world.time.pass(5_000);
  t.same([again.view.me?.removedFrom, later.view.me?.removedFrom], [undefined, undefined]);
  await stopAll(a, again, later);
});

t.test('the note ends with joining again, and leaving makes none', async (t) => {
  const { world, a, b } = await twoInAPool();
  await act(a, (rockpool, pool) => rockpool.endMembership(pool, userOf(b)));
  t.equal(b.view.me?.removedFrom?.length, 1);
  const { link } = await a.succeeds(a.rockpool.invite(a.pool.id));
  await b.succeeds(b.rockpool.acceptInvite(link.slice(link.indexOf('#') + 1)));
  await world.time.pass(5_000);
  t.equal(b.view.me?.removedFrom, undefined);
  await act(b, (rockpool, pool) => rockpool.endMembership(pool, userOf(b)));
  t.same([b.view.pools, b.view.me?.removedFrom], [[], undefined]);
  await stopAll(a, b);
});
