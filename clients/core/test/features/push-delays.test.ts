// Pushes of a sender that is slow, or whose node is.

import t from 'tap';
import { PUSH_PAUSE_MS } from '../../src/features/notifications/limits.ts';
import { stopAll } from '../../testing/index.ts';
import { subscribed } from '../../testing/subscribed.ts';
import { useRealCryptography } from '../../testing/test-seed.ts';

useRealCryptography(t);

t.test('[PUSH-4] a push is cancelled although the answer to it was lost', async (t) => {
  const { a, b, notify, texts, says } = await subscribed();
  notify.state = 'mute';
  await says('He has this one');
  t.same(texts(), []);
  await stopAll(a, b);
});

t.test('[PUSH-4] a deleted message is not pushed although an answer was lost', async (t) => {
  const { a, b, notify, texts, settle } = await subscribed();
  await b.losePower();
  notify.state = 'mute';
  await a.sendText('A mistake');
  await settle(100);
  notify.state = 'on';
  await a.succeeds(a.rockpool.retract(a.pool.id, a.pool.entries.at(-1)!.id));
  await settle(2 * PUSH_PAUSE_MS);
  t.same(texts(), []);
  await a.stop();
});

t.test('[PUSH-4] a push is dropped if its message is confirmed while it is made', async (t) => {
  const { world, a, b, texts, settle, says } = await subscribed();
  const { platform } = a.engine;
  const { crypto } = platform;
  const withSubtle: typeof crypto.withSubtle = async (run) => {
    await new Promise<void>((resolve) => world.time.after(PUSH_PAUSE_MS, resolve));
    return crypto.withSubtle!(run);
  };
  Object.assign(platform, { crypto: { ...crypto, withSubtle } });
  await says('He has this one');
  Object.assign(platform, { crypto });
  await settle(2 * PUSH_PAUSE_MS);
  t.same(texts(), []);
  await stopAll(a, b);
});
