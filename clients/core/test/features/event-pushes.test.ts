// What closed browsers are told about events.

import t from 'tap';
import { PUSH_PAUSE_MS } from '../../src/features/notifications/limits.ts';
import { act, join } from '../../testing/conversation.ts';
import { subscribed } from '../../testing/subscribed.ts';
import { useRealCryptography } from '../../testing/test-seed.ts';

useRealCryptography(t);

t.test('[PUSH-1] a reminder wakes only those who have not answered', async (t) => {
  const { world, a, b, texts, settle, benLeaves } = await subscribed();
  const c = await join(a, world.device());
  const start = new Date(world.time.nowMs() + 3 * 86_400_000).toISOString().slice(0, 16);
  const plan = (title: string) =>
    a.succeeds(a.rockpool.planEvent(a.pool.id, { title, start, zone: 'UTC' }));
  const [answered, open] = [await plan('Regatta'), await plan('Training')];
  await settle();
  await act(b, (it, pool) => it.answerEvent(pool, answered.entryId, 'yes'));
  await c.stop();
  await benLeaves();
  for (const { entryId } of [answered, open]) {
    await a.succeeds(a.rockpool.remindOfEvent(a.pool.id, entryId));
    await settle(2 * PUSH_PAUSE_MS);
  }
  t.same(texts(), [`⏰ Reminder: Training · ${start.replace('T', ' ')} (UTC)`]);
  await a.stop();
});
