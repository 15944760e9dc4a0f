import { encodeCbor } from '@rockpool/protocol';
import t from 'tap';
import { TYPING_IDLE_MS } from '../../src/features/typing/limits.ts';
import { act, say, threeInAPool, userOf } from '../../testing/conversation.ts';
import { stopAll, type TestClient, twoInAPool } from '../../testing/index.ts';
import { furtherDevice } from '../../testing/own-devices.ts';

function types(client: TestClient, isTyping = true): Promise<void> {
  client.rockpool.setTyping(client.pool.id, isTyping);
  return client.world.time.pass(1_000);
}

t.test('[LIVE-3] typing is shown until the person sends, empties the text or pauses', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  const { client: phone } = await furtherDevice(placeA);
  await a.until('all are connected', () => a.connectedDevices === 2);
  await types(a);
  t.same([a.pool.typing, phone.pool.typing, b.pool.typing], [undefined, undefined, [userOf(a)]]);
  await say(a, 'Hello');
  t.equal(b.pool.typing, undefined);
  await types(a);
  await types(a, false);
  t.equal(b.pool.typing, undefined);
  for (let seconds = 0; seconds < 30; seconds++) await types(a);
  t.same(b.pool.typing, [userOf(a)]);
  await world.time.pass(TYPING_IDLE_MS);
  t.equal(b.pool.typing, undefined);
  await types(a);
  await a.losePower();
  await world.time.pass(25_000);
  t.equal(b.pool.typing, undefined);
  await stopAll(b, phone);
});

t.test('[LIVE-3] a blocked person, and one who may not write, is not shown', async (t) => {
  const { a, b, c } = await threeInAPool();
  await act(a, (rockpool, pool) => rockpool.ignore(pool, userOf(b), 'blocked'));
  await types(b);
  t.same([a.pool.typing, c.pool.typing], [undefined, [userOf(b)]]);
  await act(a, (rockpool, pool) => rockpool.setRules(pool, { writers: 'owners' }));
  t.equal(c.pool.typing, undefined);
  await stopAll(a, b, c);
});

t.test('who turns it off neither tells nor sees it, on any device', async (t) => {
  const { a, b, placeA } = await twoInAPool();
  const { client: phone } = await furtherDevice(placeA);
  await a.until('all are connected', () => a.connectedDevices === 2);
  await types(b);
  await act(a, (rockpool) => rockpool.shareTyping(false));
  await types(phone);
  t.equal(phone.view.me?.hidesTyping, true);
  t.same([a.pool.typing, phone.pool.typing, b.pool.typing], [undefined, undefined, undefined]);
  await act(a, (rockpool) => rockpool.shareTyping(true));
  t.same(phone.pool.typing, [userOf(b)]);
  await stopAll(a, b, phone);
});

t.test('[LIVE-3] the body of a newer version is ignored', async (t) => {
  const { world, a, b } = await twoInAPool();
  const quiet = { onFrame() {}, onAnnounced() {}, wanted: () => [], stop() {} };
  const { announce } = a.openPool.topics.add('typing', (deps) => ({ ...quiet, ...deps }));
  const shownFor = async (v: number) => {
    announce(encodeCbor({ v }));
    await world.time.pass(1_000);
    return b.pool.typing;
  };
  t.same([await shownFor(1), await shownFor(2)], [[userOf(a)], undefined]);
  await stopAll(a, b);
});
