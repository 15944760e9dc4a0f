// Which devices count as reachable, for announcements and the offers of shared folders.

import t from 'tap';
import { stopAll } from '../../testing/index.ts';
import { deviceOf, relayedPair } from '../../testing/relayed-pair.ts';

t.test('a device is reachable until it stops', async (t) => {
  const { world, relay, a, b } = await relayedPair();
  const id = deviceOf(b);
  t.ok(a.engine.mesh.isReachable(a.pool.id, id));
  await b.stop();
  await world.time.pass(5_000);
  t.notOk(a.engine.mesh.isReachable(a.pool.id, id));
  await stopAll(a, relay);
});

t.test('it stays reachable through a member, unreported or without servers', async (t) => {
  const { world, relay, a, b } = await relayedPair();
  const [{ mesh }, pool, id] = [a.engine, a.pool.id, deviceOf(b)];
  b.engine.session.stop();
  await world.time.pass(60_000);
  t.same([mesh.isOnline(pool, id), mesh.isReachable(pool, id)], [false, true]);
  world.cluster.stopAll();
  await world.time.pass(60_000);
  t.ok(mesh.isReachable(pool, id));
  await stopAll(a, b, relay);
});
