import { furtherDevice, reopen, stopAll, twoInAPool } from '@rockpool/client-core/testing';
import t from 'tap';
import { handlerOf } from './kit/request-handler.ts';

t.test("a command on a new device waits a moment for its pool's name", async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  await stopAll(a, b);
  const { client, place } = await furtherDevice(placeA);
  await client.until('it has the pool', () => client.view.pools.length === 1);
  const handle = await handlerOf(client.rockpool, place, world.time);
  const gone = new AbortController().signal;
  const caller = { gone, sendProgress() {}, read: async () => new Uint8Array(0) };
  const choose = () => handle({ op: 'pool', choice: 'harbour' }, caller);
  await t.rejects(world.time.settled(choose()), { code: 'POOL_UNKNOWN' }, 'nobody tells it');
  const chosen = choose().catch(String);
  const back = await reopen(placeA);
  t.match(await world.time.settled(chosen), { value: { name: 'Harbour' } });
  await stopAll(client, back);
});
