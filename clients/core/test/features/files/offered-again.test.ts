import t from 'tap';
import { act } from '../../../testing/conversation.ts';
import { offer, transferOf, untilComplete } from '../../../testing/files.ts';
import { fileOf, stopAll, twoInAPool } from '../../../testing/index.ts';
import { randomBytes } from '../../../testing/test-seed.ts';

t.test('a file that was deleted here comes by itself when it is sent again', async (t) => {
  const { world, a, b } = await twoInAPool();
  const content = randomBytes(1000);
  const first = await offer(a, fileOf('a', content));
  await untilComplete(b, first);
  await act(b, (rockpool, pool) => rockpool.deleteFileHere(pool, first));
  await world.time.pass(2_000);
  t.match(transferOf(b, first), { onRequest: true, bytesHeld: 0 });
  const second = await offer(a, fileOf('b', content));
  await world.time.pass(2_000);
  t.equal(transferOf(b, second)?.state, 'complete');
  await stopAll(a, b);
});
