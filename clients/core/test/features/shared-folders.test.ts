import { encodeCbor } from '@rockpool/protocol';
import t from 'tap';
import { act, threeInAPool, userOf } from '../../testing/conversation.ts';
import { stopAll } from '../../testing/index.ts';

t.test('a device without folders knows the names of those that others offer', async (t) => {
  const { a, b, c } = await threeInAPool();
  const quiet = { onFrame() {}, onAnnounced() {}, wanted: () => [], stop() {} };
  const { announce } = a.openPool.topics.add('folders', (deps) => ({ ...quiet, ...deps }));
  const folder = (name: string) => ({ name, nonce: new Uint8Array(16) });
  announce(encodeCbor([folder('Minutes'), { ...folder('Newer'), more: 1 }, folder('Maps')]));
  await a.world.time.pass(1_000);
  t.same(b.pool.sharedFolders, ['Maps', 'Minutes']);
  await act(b, (rockpool, pool) => rockpool.ignore(pool, userOf(a), 'blocked'));
  t.same([b.pool.sharedFolders, c.pool.sharedFolders], [undefined, ['Maps', 'Minutes']]);
  announce();
  await a.world.time.pass(5_000);
  t.equal(c.pool.sharedFolders, undefined);
  await stopAll(a, b, c);
});
