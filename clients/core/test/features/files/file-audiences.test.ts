// One file that is offered to several audiences: in two pools, or in a pool and in a whisper.

import { BLOCK_BYTES, toHex } from '@rockpool/protocol';
import t from 'tap';
import type { Id } from '../../../src/index.ts';
import { tagOf } from '../../../src/mailbox/statuses.ts';
import { FileUploader } from '../../../src/mailbox/upload-files.ts';
import { joinApart, threeApart, visit } from '../../../testing/apart.ts';
import { offer, transferOf, untilComplete } from '../../../testing/files.ts';
import { fileOf, stopAll, type TestClient } from '../../../testing/index.ts';
import { randomBytes } from '../../../testing/test-seed.ts';

const photo = fileOf('seal.jpg', randomBytes(BLOCK_BYTES + 100), 'image/jpeg');
const map = fileOf('map.png', randomBytes(100));

/** `a` and `b` are in Harbour and Cove, and `d` is in Cove only. `a` has sent a photo in Harbour. All are closed. */
async function twoPools({ hasMailbox }: { readonly hasMailbox: boolean }) {
  const { world, a, b, userB } = await threeApart();
  const made = await visit(a, async (it) => {
    const harbour = it.pool.id;
    const original = await offer(it, photo);
    const offered = it.openPool.files.ofEntry(original);
    const { poolId: cove } = await it.createPool('Cove');
    if (hasMailbox) await it.succeeds(it.rockpool.setMailbox(cove, true));
    const invite = async () =>
      (await it.succeeds(it.rockpool.invite(cove))).link.split('#')[1] ?? '';
    return { harbour, cove, original, offered, forB: await invite(), forD: await invite() };
  });
  const { harbour, cove, original, offered } = made;
  const { place: d, userId: userD } = await joinApart(world, made.forD);
  /** Makes a client offer a file in the pool Cove, knowing only its root hash and size. */
  const guess = async (
    it: TestClient,
    file: { root: Uint8Array; size: number } | undefined = offered,
  ) => {
    const { root, size } = file ?? {};
    const body = { v: 1, hash: 'sha256', root, size, type: 'image/jpeg', name: 'guess.jpg' };
    const entryId = await world.time.settled(it.openPool.write('file', body as never));
    await it.succeeds(it.rockpool.fetchFile(cove, entryId));
    return entryId;
  };
  const forward = async (it: TestClient, to: Id) =>
    (await it.succeeds(it.rockpool.forward(harbour, [original], to))).entryIds[0] ?? '';
  await visit(b, (it) => it.succeeds(it.rockpool.acceptInvite(made.forB)));
  for (const place of [a, b, d]) await visit(place);
  return { world, a, b, d, userB, userD, harbour, cove, guess, forward };
}

t.test('[BOX-15] a status treats a file from another pool like one that is missing', async (t) => {
  const { a, b, d, guess } = await twoPools({ hasMailbox: true });
  const guessed = await visit(d, guess);
  for (const place of [a, b]) await visit(place);
  await visit(d, (it) => t.has(transferOf(it, guessed), { bytesHeld: 0, completeOn: 0 }));
});

t.test('[BOX-15] a status wants a file only where the person has asked for it', async (t) => {
  const { a, b, d, harbour, cove, guess } = await twoPools({ hasMailbox: true });
  for (const place of [a, b])
    await visit(place, (it) => it.succeeds(it.rockpool.setFileSettings({ askAboveBytes: 0 })));
  const [original, offered] = await visit(a, async (it) => {
    await it.succeeds(it.rockpool.setMailbox(harbour, false));
    const entryId = await offer(it, map, harbour);
    return [entryId, it.engine.openPools.get(harbour)?.files.ofEntry(entryId)] as const;
  });
  const guessed = await visit(d, (it) => guess(it, offered));
  await visit(a, async ({ world }) => {
    const client = b.open();
    await client.until('the offer', () => transferOf(client, original) !== undefined);
    await world.time.pass(3_000);
    await client.stop();
  });
  const wantsAfter = async (poolId: Id, entryId: Id) => {
    await visit(b, (it) => it.succeeds(it.rockpool.fetchFile(poolId, entryId)));
    // The request must outlast a restart.
    await visit(b);
    const said = t.capture(FileUploader.prototype, 'onStatus', FileUploader.prototype.onStatus);
    await visit(d);
    said.restore();
    return said.calls.filter(({ args: [{ wants }] }) => wants.has(toHex(tagOf(guessed)))).length;
  };
  t.equal(await wantsAfter(harbour, original), 0);
  t.equal(await wantsAfter(cove, guessed), 1);
});

for (const [what, file] of [
  ['a file that its recipient has', photo],
  ['a new file', map],
] as const) {
  t.test(`[FILE-19] whispering ${what} does not give it to who named its root`, async (t) => {
    const { world, cove, userB, guess, ...places } = await twoPools({ hasMailbox: false });
    const [a, b, d] = [places.a.open(), places.b.open(), places.d.open()];
    await world.time.pass(3_000);
    const guessed = await guess(d, await world.time.settled(a.engine.swarm.importFile(file)));
    await world.time.pass(3_000);
    await a.succeeds(a.rockpool.offerFile(cove, file, { whisperTo: userB }));
    await world.time.pass(5_000);
    t.has(transferOf(b, guessed), { state: 'complete' });
    t.has(transferOf(d, guessed), { bytesHeld: 0, completeOn: 0 });
    await stopAll(a, b, d);
  });
}

t.test('[FILE-19] who got a file in a whisper passes it on once the pool has it', async (t) => {
  const { world, cove, userB, ...places } = await twoPools({ hasMailbox: false });
  const [a, b] = [places.a.open(), places.b.open()];
  await world.time.pass(3_000);
  const whisper = await a.succeeds(a.rockpool.offerFile(cove, map, { whisperTo: userB }));
  await untilComplete(b, whisper.entryId);
  const forAll = await offer(a, map, cove);
  await world.time.pass(3_000);
  await a.stop();
  const d = places.d.open();
  await world.time.pass(5_000);
  t.has(transferOf(d, forAll), { state: 'complete' });
  await stopAll(b, d);
});

for (const isAutomatic of [true, false]) {
  const how = isAutomatic ? 'by itself' : 'only on request';
  t.test(`[BOX-19] the box proves a known file that comes ${how}`, async (t) => {
    const { a, b, harbour, cove, forward } = await twoPools({ hasMailbox: true });
    if (!isAutomatic)
      await visit(b, (it) => it.succeeds(it.rockpool.setFileSettings({ askAboveBytes: 0 })));
    const copy = await visit(a, (it) => forward(it, cove));
    await visit(b, async (it) =>
      t.equal(await it.failureOf(it.rockpool.forward(cove, [copy], harbour)), 'succeeded'),
    );
  });

  t.test(`[BOX-19] a status asks for the proof of a file that comes ${how}`, async (t) => {
    const { world, a, b, harbour, cove, forward } = await twoPools({ hasMailbox: true });
    // The backup would give the proof, and no status would have to ask.
    await visit(a, (it) => it.succeeds(it.rockpool.setBackup(cove, false)));
    if (!isAutomatic)
      await visit(b, (it) => it.succeeds(it.rockpool.setFileSettings({ askAboveBytes: 0 })));
    const copy = await visit(a, (it) => forward(it, cove));
    const { mailbox } = world.cluster;
    const items = mailbox.disk.items.filter(({ kind }) => kind !== 'file');
    mailbox.restore({ ...mailbox.disk, items });
    const passOn = (it: TestClient) => it.failureOf(it.rockpool.forward(cove, [copy], harbour));
    if (isAutomatic) await visit(b);
    else t.equal(await visit(b, passOn), 'FORWARD_FILE_MISSING');
    await visit(a);
    t.equal(await visit(b, passOn), 'succeeded');
  });
}

t.test('[BOX-17] an offer without content does not hold up another one of its root', async (t) => {
  const { b, d, cove, userD, guess, forward } = await twoPools({ hasMailbox: true });
  await visit(d, guess);
  const copy = await visit(b, async (it) =>
    forward(it, (await it.succeeds(it.rockpool.startChat(cove, userD))).poolId),
  );
  await visit(d, (it) => t.has(transferOf(it, copy), { state: 'complete' }));
});
