import t from 'tap';
import { act, restart, say } from '../../testing/conversation.ts';
import { stopAll, twoInAPool } from '../../testing/index.ts';
import { furtherDevice } from '../../testing/own-devices.ts';

t.test('[OWN-12] a pool is pinned or archived on all devices of one person', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  await act(a, (rockpool, pool) => rockpool.setListPlace(pool, 'pinned'));
  const further = await furtherDevice(placeA);
  await a.until('it has come', () => further.client.view.pools[0]?.listPlace === 'pinned');
  t.equal(b.pool.listPlace, undefined);
  await act(further.client, (rockpool, pool) => rockpool.setListPlace(pool, 'archived'));
  await say(b, 'Anybody there?');
  t.has(a.pool, { listPlace: 'archived', unread: 1 });
  const phone = await restart(further.client, further.place);
  t.equal(phone.pool.listPlace, 'archived');
  await act(a, (rockpool, pool) => rockpool.setListPlace(pool, 'usual'));
  await a.until('it is undone', () => phone.pool.listPlace === undefined);
  await world.time.settled(
    a.openPool.values.shared.set('list', a.pool.id, { v: 2, place: 'pinned' }),
  );
  await world.time.pass(1_000);
  t.equal(phone.pool.listPlace, undefined, 'a newer form is not read');
  await stopAll(a, b, phone);
});
