// A desktop app knows when its store was copied back, before it has met anybody.

import t from 'tap';
import { prepareRestoredStore } from '../../src/index.ts';
import { RECORD_LOGS_PER_DEVICE_MAX } from '../../src/records/limits.ts';
import { say, threeInAPool } from '../../testing/conversation.ts';
import { withoutDefaults } from '../../testing/defaults.ts';
import { offer } from '../../testing/files.ts';
import { fileOf, reopen, stopAll, type TestClient, twoInAPool } from '../../testing/index.ts';

withoutDefaults(t);
t.setTimeout(120_000);

const settle = ({ world }: TestClient) => world.time.pass(30_000);
const onlyHere = async (it: TestClient) => (await it.succeeds(it.rockpool.storage())).onlyHereFiles;

t.test('[CLI-47] what a restored device writes takes the place of nothing', async (t) => {
  const { a, b, c, placeA, placeB, placeC } = await threeInAPool();
  await say(a, 'before');
  const backup = placeA.copy();
  await c.stop();
  await say(a, 'lost by the restore');
  await stopAll(a, b);
  await prepareRestoredStore(backup.store);
  const [restored, third] = [await reopen(backup), await reopen(placeC)];
  await settle(third);
  await say(restored, 'after');
  await restored.stop();
  const second = await reopen(placeB);
  await settle(second);
  const all = ['before', 'lost by the restore', 'after'];
  t.same([second.texts, third.texts], [all, all], 'they agree without the restored device');
  const again = await reopen(backup);
  await settle(again);
  t.same(again.texts, all);
  await stopAll(again, second, third);
});

t.test('[CLI-47] its copies are withdrawn, also where it never connects', async (t) => {
  const { a, b, c, placeA, placeB, placeC } = await threeInAPool();
  const backup = placeB.copy();
  await c.stop();
  await offer(a, fileOf('photo', new Uint8Array(1000).fill(1)));
  await settle(a);
  t.equal(await onlyHere(a), 0);
  await stopAll(a, b);
  await prepareRestoredStore(backup.store);
  const [restored, third] = [await reopen(backup), await reopen(placeC)];
  await settle(third);
  // This device passes the records on, and fetches no copy of its own.
  await third.succeeds(third.rockpool.setFileSettings({ askAboveBytes: 0 }));
  await restored.stop();
  const author = await reopen(placeA);
  await settle(author);
  t.equal(await onlyHere(author), 1);
  await third.stop();
  const again = await reopen(backup);
  await settle(again);
  await stopAll(author, again);
  const alone = await reopen(placeA);
  await settle(alone);
  t.equal(await onlyHere(alone), 0, 'a copy that it confirms anew counts');
  await alone.stop();
});

t.test(
  '[CLI-47] a store that seems restored at every start is heard',
  { timeout: 120_000 },
  async (t) => {
    const { a, b, placeA } = await twoInAPool();
    await a.stop();
    const texts = Array.from({ length: RECORD_LOGS_PER_DEVICE_MAX + 1 }, (_, at) => `start ${at}`);
    for (const text of texts) {
      await prepareRestoredStore(placeA.store);
      const client = await reopen(placeA);
      await say(client, text);
      await client.stop();
    }
    const last = await reopen(placeA);
    await settle(last);
    t.same([b.texts, last.texts], [texts, texts]);
    await stopAll(last, b);
  },
);
