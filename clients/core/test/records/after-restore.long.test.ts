// A desktop app knows when its store was copied back, before it has met anybody.

import t from 'tap';
import { prepareRestoredStore } from '../../src/index.ts';
import { RECORD_LOGS_PER_DEVICE_MAX } from '../../src/records/limits.ts';
import { say, threeInAPool } from '../../testing/conversation.ts';
import { withoutDefaults } from '../../testing/defaults.ts';
import { offer } from '../../testing/files.ts';
import {
  fileOf,
  reopen,
  stopAll,
  type TestClient,
  type TestDevice,
  twoInAPool,
} from '../../testing/index.ts';

withoutDefaults(t);

const settle = ({ world }: TestClient) => world.time.pass(30_000);
const copies = ({ pool }: TestClient) =>
  pool.entries.flatMap((it) => (it.kind === 'text' ? it.heldByOthers : []));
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

t.test('[CLI-47] a store that seems restored at every start is heard', async (t) => {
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
});

/** Three devices that all have the message "before". */
async function talking(hasMailbox: boolean) {
  const three = await threeInAPool();
  await stopAll(three.a, three.b, three.c);
  const { mailbox } = three.world.cluster;
  if (hasMailbox) mailbox.state = 'up';
  const [a, b, c] = [
    await reopen(three.placeA),
    await reopen(three.placeB),
    await reopen(three.placeC),
  ];
  await settle(a);
  if (hasMailbox) await a.succeeds(a.rockpool.setMailbox(a.pool.id, true));
  await say(a, 'before');
  await settle(a);
  return { ...three, a, b, c, mailbox };
}

/** Runs the device for a while, and resolves to what it counts then. */
async function copiesOn(place: TestDevice): Promise<readonly number[]> {
  const client = await reopen(place);
  await settle(client);
  const counts = copies(client);
  await client.stop();
  return counts;
}

for (const hasMailbox of [false, true]) {
  const way = hasMailbox ? 'with a mailbox' : 'without a mailbox';

  t.test(`[CLI-47] its copies of messages are withdrawn, ${way}`, async (t) => {
    const { a, b, c, placeA, placeB, placeC, mailbox } = await talking(hasMailbox);
    const backup = placeB.copy();
    await c.stop();
    await say(a, 'lost by the restore');
    await settle(a);
    t.same(copies(a), [2, 1]);
    await stopAll(a, b);
    // The mailbox keeps the status from before the restore.
    const { state } = mailbox;
    if (hasMailbox) mailbox.state = 'down';
    await prepareRestoredStore(backup.store);
    const [restored, third] = [await reopen(backup), await reopen(placeC)];
    await settle(third);
    await restored.stop();
    t.same(await copiesOn(placeA), [1, 1], 'only the third device counts');
    await third.stop();
    mailbox.state = state;
    t.same(await copiesOn(placeA), [1, 1], 'also after a restart');
    const again = await reopen(backup);
    await settle(again);
    if (hasMailbox) await again.stop();
    await copiesOn(placeA);
    if (!hasMailbox) await again.stop();
    t.same(await copiesOn(placeA), [2, 2], 'what it confirms anew counts, also after a restart');
  });

  t.test(`[CLI-47] what it has confirmed anew outlasts a late withdrawal, ${way}`, async (t) => {
    const { a, b, c, placeA, placeB } = await talking(hasMailbox);
    await stopAll(a, b, c);
    await prepareRestoredStore(placeB.store);
    const restored = await reopen(placeB);
    await settle(restored);
    if (hasMailbox) await restored.stop();
    t.same(await copiesOn(placeA), [2]);
    if (!hasMailbox) await restored.stop();
  });
}
