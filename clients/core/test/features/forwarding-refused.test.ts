// Forwarding writes into another pool than the one whose state the engine has checked for the action.

import t from 'tap';
import { say, userOf } from '../../testing/conversation.ts';
import { furtherDevice, reopen, stopAll } from '../../testing/own-devices.ts';
import { type TestClient, twoInAPool } from '../../testing/test-client.ts';

async function forwardRelation(client: TestClient, poolId: string): Promise<string> {
  const { rockpool, ownPool } = client;
  const { entryId = '' } = await client.succeeds(rockpool.sendText(ownPool.id, 'a note'));
  return client.failureOf(rockpool.forward(ownPool.id, [entryId], poolId));
}

t.test('nothing is forwarded into a pool whose chain has forked', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  const { id } = a.pool;
  const other = await furtherDevice(placeA);
  await say(a, 'before');
  await stopAll(b, other.client);
  await a.inviteFragment();
  await world.time.pass(1_000);
  world.cluster.pools.get(id)?.links.pop();
  world.cluster.pools.get(id)?.states.pop();
  await a.stop();
  const writer = await reopen(other.place);
  await world.time.pass(5_000);
  await writer.inviteFragment();
  const again = await reopen(placeA);
  await again.until('it has noticed', () => again.pool.alarm?.level === 'stop');
  t.same([await forwardRelation(again, id), again.texts], ['CHAIN_FORK', ['before']]);
  await stopAll(again, writer);
});

t.test('nothing is forwarded into a pool that the person has left', async (t) => {
  const { a, b } = await twoInAPool();
  const { id } = b.pool;
  await b.succeeds(b.rockpool.endMembership(id, userOf(b)));
  t.equal(await forwardRelation(b, id), 'CHAIN_UNKNOWN');
  await stopAll(a, b);
});
