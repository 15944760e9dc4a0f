import { BLOCK_BYTES } from '@rockpool/protocol';
import t from 'tap';
import type { Id } from '../../src/index.ts';
import { act, join, restart, say, userOf } from '../../testing/conversation.ts';
import { hashOf, offer, transferOf, untilComplete } from '../../testing/files.ts';
import { fileOf, stopAll, type TestClient, twoInAPool } from '../../testing/index.ts';
import { randomBytes } from '../../testing/test-seed.ts';

const DAY_MS = 24 * 60 * 60 * 1000;
const PHOTO = randomBytes(6 * BLOCK_BYTES);

const poolAt = ({ view }: TestClient, poolId: Id) => view.pools.find(({ id }) => id === poolId);
const messagesAt = (client: TestClient, poolId: Id) =>
  poolAt(client, poolId)?.entries.filter((it) => it.kind === 'text' || it.kind === 'file') ?? [];

/** Counts the bytes of files that arrive at a device from now on. */
function countReceived({ engine }: TestClient) {
  const { exchange } = engine.swarm;
  const onBulk = exchange.onBulk.bind(exchange);
  const count = { bytes: 0 };
  exchange.onBulk = (peer, frame) => {
    count.bytes += frame.length;
    onBulk(peer, frame);
  };
  return count;
}

/** `a` and `b` are in Harbour and Cove. `c` is in Cove only. */
async function twoPools() {
  const two = await twoInAPool();
  const { world, a, placeB } = two;
  const harbour = a.pool.id;
  await a.createPool('Cove');
  const cove = a.view.pools.find(({ id }) => id !== harbour)?.id ?? '';
  const invite = async () => (await a.succeeds(a.rockpool.invite(cove))).link.split('#')[1];
  await two.b.stop();
  const b = placeB.open(await invite());
  await b.until('it is invited', () => b.view.stage === 'signedIn');
  await b.succeeds(b.rockpool.acceptInvite());
  const placeC = world.device();
  const c = placeC.open(await invite());
  await c.createAccount();
  await c.until('all are connected', () => c.connectedDevices === 2);
  await world.time.pass(2_000);
  const forward = async (entryIds: readonly Id[]) =>
    (await a.succeeds(a.rockpool.forward(harbour, entryIds, cove))).entryIds;
  const sendPhoto = async () => {
    const entryId = await offer(b, fileOf('seal.jpg', PHOTO, 'image/jpeg'), harbour);
    await untilComplete(a, entryId);
    return entryId;
  };
  const hashAt = async (client: TestClient, poolId: Id, entryId: Id) => {
    const file = await client.succeeds(client.rockpool.openFile(poolId, entryId));
    return hashOf(await world.time.settled(file.read(0, file.size)));
  };
  return { ...two, b, c, placeC, harbour, cove, forward, sendPhoto, hashAt };
}

t.test('[CON-12] forwarded texts keep their order, are marked, and tag nobody', async (t) => {
  const { world, a, b, c, harbour, cove, forward } = await twoPools();
  const send = async (client: TestClient, text: string) =>
    (await client.succeeds(client.rockpool.sendText(harbour, text))).entryId ?? '';
  const ids = [await send(b, '@all low water at six'), await send(a, 'I bring the net')];
  await world.time.pass(1_000);
  const [copy = ''] = await forward(ids);
  await world.time.pass(1_000);
  const [first, second] = messagesAt(c, cove);
  t.has(first, { text: '@all low water at six', isForwarded: true, author: { userId: userOf(a) } });
  t.same(first?.mentions, []);
  t.has(second, { text: 'I bring the net' });
  t.equal(second?.isForwarded, undefined, 'what one has written oneself is not marked');
  await a.succeeds(a.rockpool.forward(cove, [copy], harbour));
  t.equal(messagesAt(a, harbour).at(-1)?.isForwarded, true, 'the mark stays on a further way');
  await stopAll(a, b, c);
});

t.test('[FILE-5] the bytes of a forwarded file go only to who lacks them', async (t) => {
  const { world, a, b, c, placeA, cove, forward, sendPhoto, hashAt } = await twoPools();
  const photo = await sendPhoto();
  await world.time.pass(2_000);
  const [atB, atC] = [countReceived(b), countReceived(c)];
  const [copy = ''] = await forward([photo]);
  await a.until('both have it', () => transferOf(a, copy)?.delivery.devices === 2);
  await world.time.pass(2_000);
  t.equal(atB.bytes, 0);
  t.ok(atC.bytes >= PHOTO.length);
  t.equal((await placeA.blobs.names()).length, 1, 'the content is stored once');
  for (const client of [b, c]) t.equal(await hashAt(client, cove, copy), hashOf(PHOTO));
  t.has(messagesAt(c, cove), [{ name: 'seal.jpg', mediaType: 'image/jpeg', isForwarded: true }]);
  await stopAll(a, b, c);
});

t.test('[FILE-5] who had a forwarded file already passes it on to who comes later', async (t) => {
  const { world, a, b, c, placeC, cove, forward, sendPhoto, hashAt } = await twoPools();
  await c.stop();
  const photo = await sendPhoto();
  await world.time.pass(2_000);
  const before = world.peers.bytesCarried;
  const [copy = ''] = await forward([photo]);
  await world.time.pass(2_000);
  const carried = world.peers.bytesCarried - before;
  t.ok(carried < 8_000, `${carried} bytes`);
  await a.stop();
  const later = placeC.open();
  await untilComplete(later, copy);
  t.equal(await hashAt(later, cove, copy), hashOf(PHOTO));
  await stopAll(b, later);
});

for (const ending of ['deleted', 'expired', 'deleted where it was forwarded'] as const) {
  t.test(`a file that is ${ending} stays in the other pool`, async (t) => {
    const { world, a, b, c, placeA, placeB, harbour, cove, ...steps } = await twoPools();
    const photo = await steps.sendPhoto();
    const [copy = ''] = await steps.forward([photo]);
    await untilComplete(c, copy);
    const [original, forwarded] = [[harbour, photo] as const, [cove, copy] as const];
    const isCopyGone = ending === 'deleted where it was forwarded';
    const [gone, stays] = isCopyGone ? [forwarded, original] : [original, forwarded];
    if (ending === 'expired') await a.succeeds(a.rockpool.setRules(harbour, { keptDays: 1 }));
    else await a.succeeds(a.rockpool.retract(...gone));
    await world.time.pass(2_000);
    await stopAll(a, b, c);
    if (ending === 'expired') await world.time.pass(2 * DAY_MS);
    for (const again of [await restart(a, placeA), await restart(b, placeB)]) {
      await again.until('it is gone', () => messagesAt(again, gone[0]).length === 0);
      await world.time.pass(2_000);
      t.equal(await steps.hashAt(again, ...stays), hashOf(PHOTO));
      const served = again.engine.swarm.files().flatMap(({ servedPools }) => [...servedPools]);
      t.same(served, [stays[0]]);
      await again.stop();
    }
  });
}

t.test(
  '[CON-12] naming the root of a file of another pool neither shows nor gets it',
  async (t) => {
    const { world, a, b, c, harbour, cove, sendPhoto } = await twoPools();
    const photo = await sendPhoto();
    const { root, size } = a.engine.openPools.get(harbour)?.files.ofEntry(photo) ?? {};
    const body = { v: 1, hash: 'sha256', root, size, type: 'image/jpeg', name: 'guess.jpg' };
    const guess = await world.time.settled(c.openPool.write('file', body as never));
    await c.succeeds(c.rockpool.fetchFile(cove, guess));
    await world.time.pass(5_000);
    t.equal(await a.failureOf(a.rockpool.forward(cove, [guess], cove)), 'FORWARD_FILE_MISSING');
    await world.time.pass(5_000);
    t.has(transferOf(c, guess), { state: 'waiting', bytesHeld: 0, completeOn: 0 });
    await stopAll(a, b, c);
  },
);

t.test('nothing is forwarded if one of the messages cannot be', async (t) => {
  const { world, a, b } = await twoInAPool();
  const c = await join(a, world.device());
  const { id: pool } = a.pool;
  const text = await say(a, 'for all');
  const whisper = await say(a, 'for you', { whisperTo: userOf(b) });
  const file = await offer(a, fileOf('map.txt', randomBytes(100)));
  await untilComplete(b, file);
  await act(b, (rockpool) => rockpool.deleteFileHere(pool, file));
  const failure = (ids: Id[], to = pool) => b.failureOf(b.rockpool.forward(pool, ids, to));
  t.equal(await failure([text, whisper]), 'FORWARD_WHISPER');
  t.equal(await failure([text, file]), 'FORWARD_FILE_MISSING');
  t.equal(await failure([text, 'nothing']), 'MESSAGE_UNKNOWN');
  t.equal(await failure([text], 'nowhere'), 'CHAIN_UNKNOWN');
  await act(a, (rockpool) => rockpool.setRules(pool, { writers: 'owners' }));
  t.equal(await failure([text]), 'POOL_OWNERS_WRITE');
  t.same(c.texts, ['for all']);
  t.equal(await failure([whisper], b.ownPool.id), 'succeeded');
  await stopAll(a, b, c);
});

t.test('a forwarded album is an album, with its caption and previews', async (t) => {
  const { world, a, b, c, harbour, cove, forward } = await twoPools();
  const { entryId: captionId = '' } = await a.succeeds(a.rockpool.sendText(harbour, 'Seals'));
  const photos: Id[] = [];
  for (const index of [0, 1, 2]) {
    const album = { id: '0123456789abcdef', index, count: 3, captionId };
    const preview = { width: 4, height: 3, image: Uint8Array.of(index) };
    const file = fileOf(`${index}.jpg`, randomBytes(100), 'image/jpeg');
    const offered = a.rockpool.offerFile(harbour, file, { album, preview });
    photos.push((await a.succeeds(offered)).entryId);
  }
  const [caption, , last = ''] = await forward([captionId, ...photos.slice(1)]);
  await forward(photos.slice(0, 1));
  await world.time.pass(1_000);
  const [, first, second, single] = messagesAt(c, cove);
  t.has(first?.album, { index: 0, count: 2, captionId: caption });
  t.same(second?.album, { ...first?.album, index: 1 });
  t.not(first?.album?.id, '0123456789abcdef');
  t.same([single?.album, single?.preview], [undefined, { width: 4, height: 3 }]);
  t.same((await c.succeeds(c.rockpool.readPreview(cove, last)))?.image, Uint8Array.of(2));
  await stopAll(a, b, c);
});

t.test('messages are forwarded into a private chat that only starts, and out of it', async (t) => {
  const { world, a, b, c, harbour, cove, sendPhoto, hashAt } = await twoPools();
  const photo = await sendPhoto();
  const { poolId: chat } = await a.succeeds(a.rockpool.startChat(cove, userOf(c)));
  const { entryIds } = await a.succeeds(a.rockpool.forward(harbour, [photo], chat));
  await untilComplete(c, entryIds[0] ?? '');
  t.same(messagesAt(b, cove), []);
  const { poolId: chatAtC } = await c.succeeds(c.rockpool.startChat(cove, userOf(a)));
  await c.until('it is in the chat', () => messagesAt(c, chatAtC).length === 1);
  const [copy = ''] = (await c.succeeds(c.rockpool.forward(chatAtC, entryIds, cove))).entryIds;
  await world.time.pass(2_000);
  t.equal(await hashAt(b, cove, copy), hashOf(PHOTO));
  await stopAll(a, b, c);
});
