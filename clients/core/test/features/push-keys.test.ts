// The keys of pushes are derived while the person writes.

import { webcrypto } from 'node:crypto';
import { toHex } from '@rockpool/protocol';
import { decodePush } from '@rockpool/protocol/push';
import { createTestSubscription } from '@rockpool/protocol/testing';
import t from 'tap';
import { preparePush } from '../../src/features/notifications/encrypt-push.ts';
import { PUSH_PAUSE_MS } from '../../src/features/notifications/limits.ts';
import { twoInAPool } from '../../testing/index.ts';
import { useRealCryptography } from '../../testing/test-seed.ts';

useRealCryptography(t);

const { decrypt, ...browser } = createTestSubscription('https://push.example/send/ben');

t.test('[PUSH-5] typing derives the key of the next push, and no key is used twice', async (t) => {
  const { world, a, b } = await twoInAPool();
  const settle = () => world.time.pass(3 * PUSH_PAUSE_MS);
  await b.succeeds(b.rockpool.setPushSubscription({ ...browser, zone: 'UTC' }));
  await settle();
  await b.stop();
  await settle();
  const newKeys = t.capture(webcrypto.subtle, 'generateKey', webcrypto.subtle.generateKey);
  const texts = ['typed', 'not typed', 'typed again'];
  const counts = [];
  for (const text of texts) {
    for (const _ of text) a.rockpool.setTyping(a.pool.id, text !== 'not typed');
    await settle();
    const before = newKeys().length;
    await a.sendText(text);
    await settle();
    counts.push(`${before} before Send, ${newKeys().length} after`);
  }
  t.same(counts, ['1 before Send, 0 after', '0 before Send, 1 after', '1 before Send, 0 after']);
  const bodies = world.cluster.notify.pushes.map(({ body }) => body);
  t.same(
    bodies.map((body) => decodePush(decrypt(body))?.message.text),
    texts,
  );
  t.equal(new Set(bodies.map((body) => toHex(body.subarray(21, 86)))).size, 3, 'public keys');
  await a.stop();
});

t.test('a prepared key refuses a second message', async (t) => {
  const options = { ...browser, salt: new Uint8Array(16), paddedBytes: 8 };
  const encrypt = await preparePush(webcrypto.subtle, options);
  await encrypt(Uint8Array.of(1));
  await t.rejects(encrypt(Uint8Array.of(2)), /used before/);
});
