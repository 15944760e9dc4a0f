import { encodeCbor, utf8 } from '@rockpool/protocol';
import { decodeWhisperContent, encodeWhisperContent } from '@rockpool/protocol/conversation';
import t from 'tap';
import type { AlbumPlace, FilePreview, Id, SendOptions } from '../../../src/index.ts';
import {
  act,
  join,
  messageAt,
  restart,
  say,
  storedText,
  threeInAPool,
  userOf,
} from '../../../testing/conversation.ts';
import { stopAll, type TestClient } from '../../../testing/index.ts';
import type { MemoryStore } from '../../../testing/memory-store.ts';
import { useRealCryptography } from '../../../testing/test-seed.ts';

const DAY_MS = 24 * 3600 * 1000;
const PIXELS = 'the pixels of a small picture';
const FACTS = { width: 400, height: 300, durationMs: 1_500, waveform: [0, 128, 255] };
const PREVIEW = { ...FACTS, image: utf8(PIXELS) };
const ALBUM = { id: '0123456789abcdef', index: 1, count: 2 };
const PHOTO = { name: 'a.jpg', size: 1, mediaType: 'image/jpeg', read: async () => utf8('x') };

type Options = SendOptions & { preview?: FilePreview; album?: AlbumPlace };

async function sendPhoto(client: TestClient, options: Options = {}): Promise<Id> {
  const { rockpool, pool, world } = client;
  const offered = rockpool.offerFile(pool.id, PHOTO, { preview: PREVIEW, ...options });
  const { entryId } = await client.succeeds(offered);
  await world.time.pass(1_000);
  return entryId;
}

const previewAt = (client: TestClient, id: Id) =>
  client.succeeds(client.rockpool.readPreview(client.pool.id, id));
const storesPixels = async ({ openPool }: TestClient) =>
  (await storedText(openPool.deps.platform.store as MemoryStore)).includes(PIXELS);

t.test(
  '[CON-10] a preview and its album travel with the file, and only from its author',
  async (t) => {
    const { world, a, b, c, placeC } = await threeInAPool();
    const album = { ...ALBUM, captionId: await say(a, 'From the summit') };
    const id = await sendPhoto(a, { album });
    const { id: of } = (await world.time.settled(b.openPool.record(id)))!;
    await world.time.settled(
      b.openPool.writeSecond('preview', { v: 1, of, image: utf8('forged') }),
    );
    await world.time.pass(1_000);
    const again = await restart(c, placeC);
    for (const client of [a, b, again]) {
      t.strictSame([messageAt(client, id).preview, messageAt(client, id).album], [FACTS, album]);
      t.same(await previewAt(client, id), PREVIEW);
    }
    t.same(await previewAt(b, album.captionId), {});
    for (const wrong of [
      { preview: { image: new Uint8Array(10 * 1024 + 1) } },
      { preview: { width: -1, height: 1.5 } },
      { album: { ...ALBUM, id: 'short' } },
    ])
      t.equal(
        await a.failureOf(a.rockpool.offerFile(a.pool.id, PHOTO, wrong)),
        'PROTOCOL_MALFORMED',
      );
    await stopAll(a, b, again);
  },
);

t.test('[CON-10] a preview is deleted with its file, whichever version deletes that', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  const first = await sendPhoto(b);
  t.equal(await storesPixels(c), true);
  const { id: of } = (await world.time.settled(b.openPool.record(first)))!;
  await world.time.settled(b.openPool.writeSecond('retract', { v: 1, of }));
  await world.time.pass(1_000);
  for (const client of [a, b, c]) t.equal(await storesPixels(client), false);

  const second = await sendPhoto(b);
  const record = (await world.time.settled(a.openPool.record(second)))!;
  const [note] = await world.time.settled(a.openPool.logs.messages.partsOf(record.id));
  await act(a, (rockpool, poolId) => rockpool.retract(poolId, second));
  const unknownKind = { ...note!, wire: { record: note!.wire.record } };
  t.equal(c.openPool.logs.isDeleted(unknownKind), true, 'its own id is retracted too');
  t.same(await previewAt(c, second), {});
  await stopAll(a, b, c);
});

t.test('[CON-10] a preview is withheld from newcomers, and expires', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  await act(a, (rockpool, poolId) => rockpool.setRules(poolId, { history: 'sinceJoining' }));
  await sendPhoto(b);
  const newcomer = await join(a, world.device());
  await world.time.pass(5_000);
  t.equal(await storesPixels(newcomer), false);
  await stopAll(b, c, newcomer);
  await act(a, (rockpool, poolId) => rockpool.setRules(poolId, { keptDays: 1 }));
  t.equal(await storesPixels(a), true);
  await world.time.pass(DAY_MS + 2 * 3600_000);
  t.equal(await storesPixels(a), false);
  await stopAll(a);
});

t.test('[CON-11] the preview of a whispered file is sealed with it', async (t) => {
  const { a, b, c } = await threeInAPool();
  const whisperTo = userOf(b);
  const album = { ...ALBUM, captionId: await say(a, 'Only for you', { whisperTo }) };
  const id = await sendPhoto(a, { whisperTo, album });
  for (const client of [a, b]) {
    t.strictSame([messageAt(client, id).preview, messageAt(client, id).album], [FACTS, album]);
    t.same(await previewAt(client, id), PREVIEW);
  }
  t.same(await previewAt(c, id), {});
  for (const client of [a, b, c]) t.equal(await storesPixels(client), false);
  await act(a, (rockpool, poolId) => rockpool.retract(poolId, id));
  t.same(await previewAt(b, id), {});
  await stopAll(a, b, c);
});

t.test('[CON-11] a whisper keeps its file for those who cannot read its preview', async (t) => {
  const root = new Uint8Array(32);
  const file = { v: 1, hash: 'sha256', root, size: 1, type: 'image/png', name: 'a' } as const;
  const content = { v: 1, to: root, file } as const;
  const preview = { v: 1, image: new Uint8Array(10 * 1024).fill(0x80) } as const;
  const padded = encodeWhisperContent({ ...content, preview });
  t.equal(padded.length, 16_384);
  t.same(decodeWhisperContent(padded), { ok: true, value: { ...content, preview } });
  const end = padded.lastIndexOf(0x80);
  t.same(padded.subarray(0, end), encodeCbor(content), 'the content comes before the preview');
  padded[end + 1] = 0x21;
  t.same(decodeWhisperContent(padded), { ok: true, value: content });
});

t.test('deleting twenty photos waits for the disk about as often as deleting two', async (t) => {
  // Writes are gathered while a signature takes time, and the seeded ones take none.
  useRealCryptography(t);
  const { world, a, b, c } = await threeInAPool();
  const writesFor = async (count: number) => {
    const ids: Id[] = [];
    for (let at = 0; at < count; at++) ids.push(await sendPhoto(a));
    const stores = [a, b].map(({ openPool }) => openPool.deps.platform.store);
    const writes = stores.map((store) => t.capture(store, 'write', store.write));
    await Promise.all(ids.map((id) => a.succeeds(a.rockpool.retract(a.pool.id, id))));
    await world.time.pass(1_000);
    for (const it of writes) it.restore();
    t.same([a.pool.files, await storesPixels(a), await storesPixels(b)], [[], false, false]);
    return Math.max(...writes.map(({ calls }) => calls.length));
  };
  const [few, many] = [await writesFor(2), await writesFor(20)];
  t.ok(many <= 2 * few, `${many} writes against ${few}`);
  await stopAll(a, b, c);
});
