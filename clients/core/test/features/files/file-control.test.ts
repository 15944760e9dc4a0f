import { BLOCK_BYTES } from '@rockpool/protocol';
import t from 'tap';
import { READ_WAIT_MS, SAMPLE_BLOCKS } from '../../../src/blocks/limits.ts';
import { join, restart, storedText, threeInAPool } from '../../../testing/conversation.ts';
import { withoutDefaults } from '../../../testing/defaults.ts';
import {
  contentHash,
  hashOf,
  offer,
  requestsTo,
  transferOf,
  untilComplete,
} from '../../../testing/files.ts';
import { fileOf, furtherDevice, stopAll, twoInAPool } from '../../../testing/index.ts';
import { randomBytes } from '../../../testing/test-seed.ts';

const CONTENT = randomBytes(BLOCK_BYTES * 40 + 5);
const FILM = fileOf('film.mkv', CONTENT);

t.test('a paused download stays paused after a start, and then goes on', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  const write = placeB.blobs.write.bind(placeB.blobs);
  placeB.blobs.write = async (name, offset, data) => {
    await write(name, offset, data);
    const [entryId = ''] = [...b.openPool.files.all()][0]?.entries ?? [];
    if (offset === 5 * BLOCK_BYTES) void b.rockpool.pauseFile(b.pool.id, entryId);
  };
  const id = await offer(a, FILM);
  await world.time.pass(5_000);
  placeB.blobs.write = write;
  const again = await restart(b, placeB);
  await world.time.pass(5_000);
  t.match(transferOf(again, id), { isPaused: true, onRequest: true, peopleOnline: 1 });
  const requests = requestsTo(a);
  await again.succeeds(again.rockpool.fetchFile(again.pool.id, id));
  await untilComplete(again, id);
  t.equal(await contentHash(again, id), hashOf(CONTENT));
  t.notOk(requests.includes(0), 'what had arrived is not fetched again');
  await stopAll(a, again);
});

t.test('a download that is paused during its last write is complete after a start', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  const write = placeB.blobs.write.bind(placeB.blobs);
  placeB.blobs.write = async (name, offset, data) => {
    b.engine.swarm.pause([...b.openPool.files.all()][0]?.id ?? '', true);
    await write(name, offset, data);
  };
  const id = await offer(a, fileOf('note', randomBytes(100)));
  await world.time.pass(2_000);
  await a.stop();
  const again = await restart(b, placeB);
  t.equal(transferOf(again, id)?.state, 'complete');
  await again.stop();
});

t.test('a file that is sent again while its first offer is retracted arrives', async (t) => {
  const { a, b, placeB } = await twoInAPool();
  await b.stop();
  const first = await offer(a, FILM);
  const { swarm } = a.engine;
  const shareFile = swarm.shareFile.bind(swarm);
  swarm.shareFile = async (...shared) => {
    const isNew = await shareFile(...shared);
    await a.rockpool.retract(a.pool.id, first);
    await new Promise<void>((done) => a.world.time.after(1_000, done));
    return isNew;
  };
  const second = await offer(a, FILM);
  const again = await restart(b, placeB);
  await untilComplete(again, second);
  t.equal(await contentHash(again, second), hashOf(CONTENT));
  await stopAll(a, again);
});

t.test('a deleted copy comes again only on request, and stays delivered', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  const id = await offer(a, FILM);
  await untilComplete(b, id);
  await world.time.pass(1_000);
  await b.succeeds(b.rockpool.deleteFileHere(b.pool.id, id));
  const again = await restart(b, placeB);
  await world.time.pass(5_000);
  t.same(await placeB.blobs.names(), []);
  t.match(transferOf(again, id), { onRequest: true, bytesHeld: 0 });
  t.match(transferOf(a, id), { completeOn: 1, delivery: { devices: 1 } });
  await again.succeeds(again.rockpool.fetchFile(again.pool.id, id));
  await untilComplete(again, id);
  await stopAll(a, again);
});

t.test('the only copy of an offered file is not deleted', async (t) => {
  const { a, b } = await twoInAPool();
  await b.stop();
  const id = await offer(a, FILM);
  t.equal(transferOf(a, id)?.isUnsent, true);
  t.equal(await a.failureOf(a.rockpool.deleteFileHere(a.pool.id, id)), 'FILE_UNSENT');
  await a.stop();
});

t.test('[FILE-13] size, network and pool decide what comes without a question', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  const comes = async (size: number) => {
    const id = await offer(a, fileOf('file', randomBytes(size)));
    await world.time.pass(3_000);
    return transferOf(b, id)?.state === 'complete';
  };
  await b.succeeds(b.rockpool.setFileSettings({ askAboveBytes: 1000, askAboveMeteredBytes: 100 }));
  t.same([await comes(1000), await comes(1001)], [true, false]);
  await b.succeeds(b.rockpool.setFileSettings({ askAboveBytesByPool: { [b.pool.id]: 2000 } }));
  t.same([await comes(2000), await comes(2001)], [true, false]);
  Object.assign(placeB.network, { isMetered: () => true });
  t.same([await comes(100), await comes(101)], [true, false]);
  t.equal(await b.failureOf(b.rockpool.setFileSettings({ cacheBytes: -1 })), 'SIZE_INVALID');
  const again = await restart(b, placeB);
  t.match((await again.succeeds(again.rockpool.storage())).settings, { askAboveBytes: 1000 });
  await stopAll(a, again);
});

t.test('[FILE-13] an agent has no lower limit on a metered network', async (t) => {
  const { a, b, placeB } = await twoInAPool();
  const comes = ({ engine, pool }: typeof b) => engine.swarm.settings.comesByItself(pool.id, 20e6);
  Object.assign(placeB.network, { isMetered: () => true });
  t.equal(comes(b), false, 'a browser has');
  placeB.kind = 'desktop';
  const agent = await restart(b, placeB);
  t.equal(comes(agent), true);
  await stopAll(a, agent);
});

t.test('[FILE-13] a phone asks before 300 MB, but not in “My devices”', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  const { client: phone } = await furtherDevice(placeA, 'phone');
  const { settings } = phone.engine.swarm;
  t.equal(settings.comesByItself(a.pool.id, 300_000_000), false);
  await phone.succeeds(phone.rockpool.setFileSettings({ askAboveBytes: 0 }));
  const id = await offer(a, fileOf('note', randomBytes(100)), a.ownPool.id);
  await world.time.pass(60_000);
  t.equal(transferOf(phone, id)?.state, 'complete');
  await stopAll(a, b, phone);
});

t.test('a read of an incomplete file downloads its blocks and no others', async (t) => {
  // The backup would serve the blocks once the other devices are gone.
  withoutDefaults(t);
  const { world, a, b, c } = await threeInAPool();
  await b.succeeds(b.rockpool.setFileSettings({ askAboveBytes: 0 }));
  const id = await offer(a, FILM);
  await untilComplete(c, id);
  await world.time.pass(2_000);
  t.match(transferOf(b, id), { onRequest: true, peopleOnline: 2 });
  const file = await b.succeeds(b.rockpool.openFile(b.pool.id, id, { isEarly: true }));
  const offset = 20 * BLOCK_BYTES - 10;
  const slice = await world.time.settled(file.read(offset, 20));
  t.equal(hashOf(slice), hashOf(CONTENT.subarray(offset, offset + 20)));
  await world.time.pass(2_000);
  t.match(transferOf(b, id), { onRequest: true, bytesHeld: 2 * BLOCK_BYTES });
  await world.time.settled(file.read(0, 9 * BLOCK_BYTES));
  const { verified } = await b.succeeds(b.rockpool.openFile(b.pool.id, id, { isEarly: true }));
  t.equal(verified?.bytes, 9 * BLOCK_BYTES, 'blocks after a gap do not count');
  await stopAll(a, c);
  const refused = t.rejects(file.read(9 * BLOCK_BYTES, 1), /no connected device/);
  await world.time.pass(READ_WAIT_MS);
  await refused;
  t.equal(transferOf(b, id)?.peopleOnline, undefined);
  await b.stop();
});

t.test('an original is not copied, and its loss is noticed', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  const original: { content: Uint8Array | undefined } = { content: CONTENT };
  placeA.blobs.bytesMax = 0;
  const id = await offer(a, { ...FILM, original });
  await untilComplete(b, id);
  t.equal(await contentHash(b, id), hashOf(CONTENT));
  t.match(await a.succeeds(a.rockpool.storage()), { bytes: 0 });
  await b.stop();

  original.content = undefined;
  const newcomer = await join(a, world.device());
  await world.time.pass(5_000);
  t.match(transferOf(a, id), { isOriginalLost: true }, 'when somebody asks for it');
  t.equal(transferOf(newcomer, id)?.peopleOnline, undefined);
  t.equal(await a.failureOf(a.rockpool.openFile(a.pool.id, id)), 'FILE_ORIGINAL_LOST');
  const second = await restart(a, placeA);
  t.match(transferOf(second, id), { isOriginalLost: true }, 'at a start');

  original.content = CONTENT;
  const third = await restart(second, placeA);
  await untilComplete(newcomer, id);
  t.match(transferOf(third, id), { isOriginal: true, state: 'complete' }, 'it is back');

  original.content = undefined;
  const fourth = await restart(third, placeA);
  await newcomer.stop();
  const latecomer = await join(fourth, world.device());
  await world.time.pass(5_000);
  original.content = CONTENT;
  await fourth.succeeds(fourth.rockpool.openFile(a.pool.id, id));
  await untilComplete(latecomer, id);
  t.match(transferOf(fourth, id), { isOriginal: true }, 'opening it finds it without a start');
  await stopAll(fourth, latecomer);
});

t.test('a file does not count as delivered to a device whose original is lost', async (t) => {
  const { world, a, b } = await twoInAPool();
  const original: { content: Uint8Array | undefined } = { content: CONTENT };
  await untilComplete(a, await offer(b, { ...FILM, original }));
  original.content = undefined;
  const id = await offer(a, FILM);
  await world.time.pass(5_000);
  t.match(transferOf(a, id), { isUnsent: true, delivery: { devices: 0 } });
  await stopAll(a, b);
});

t.test('an original that is still awaited is not replaced by a second one', async (t) => {
  const { a, b } = await twoInAPool();
  await b.stop();
  const id = await offer(a, { ...FILM, original: { content: CONTENT } });
  const second: { content: Uint8Array | undefined } = { content: CONTENT };
  await offer(a, { ...FILM, original: second }, a.ownPool.id);
  second.content = undefined;
  t.equal(await contentHash(a, id), hashOf(CONTENT));
  await a.stop();
});

t.test('a block that could not be read once arrives later', async (t) => {
  const { a, b, placeA } = await twoInAPool();
  const read = placeA.blobs.read.bind(placeA.blobs);
  placeA.blobs.read = () => {
    placeA.blobs.read = read;
    return Promise.reject(new Error('EIO'));
  };
  const id = await offer(a, FILM);
  await untilComplete(b, id);
  t.equal(await contentHash(b, id), hashOf(CONTENT));
  await stopAll(a, b);
});

t.test('[FILE-5] content from another pool is not fetched again, but is delivered', async (t) => {
  const { world, a, b } = await twoInAPool();
  await offer(b, fileOf('other name', CONTENT), b.ownPool.id);
  const requests = requestsTo(a);
  const id = await offer(a, FILM);
  await world.time.until('delivered', () => transferOf(a, id)?.delivery.devices === 1);
  t.ok(requests.length > 0 && requests.length <= SAMPLE_BLOCKS);
  await stopAll(a, b);
});

t.test('the history says who, how fast and where it was saved', async (t) => {
  const { world, a, b } = await twoInAPool();
  const entryId = await offer(a, FILM);
  await untilComplete(b, entryId);
  await b.succeeds(b.rockpool.trackSaved(b.pool.id, entryId, 'Downloads/film.mkv'));
  await world.time.pass(1_000);
  const [[sent], [received]] = [a.rockpool.transfers(), b.rockpool.transfers()];
  t.match(sent, { direction: 'sent', entryId, people: [b.view.me?.name] });
  t.match(received, { people: [a.view.me?.name], savedAs: 'Downloads/film.mkv' });
  t.ok([sent, received].every((it) => (it?.bytesPerSecond ?? 0) > 0));
  await stopAll(a, b);
});

t.test('a file that is deleted for everybody leaves the history, for good', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  const names = (client: typeof a) => client.rockpool.transfers().map(({ name }) => name);
  const entryId = await offer(a, FILM);
  await untilComplete(b, entryId);
  await untilComplete(b, await offer(a, fileOf('stays.bin', randomBytes(10))));
  await world.time.pass(1_000);
  t.same([names(a).length, names(b).length], [2, 2]);
  await world.time.pass(1_000);
  await b.stop();
  await a.succeeds(a.rockpool.retract(a.pool.id, entryId));
  const again = placeB.open();
  await world.time.pass(10_000);
  t.same([names(a), names(again)], [['stays.bin'], ['stays.bin']]);
  await stopAll(a, again);
});

t.test('the name of a deleted file leaves the store, also after an early stop', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  await b.stop();
  const id = await offer(a, fileOf('diagnosis.pdf', new Uint8Array(9)));
  await a.succeeds(a.rockpool.retract(a.pool.id, id));
  const again = await restart(a, placeA);
  await world.time.pass(1_000);
  t.notMatch(await storedText(placeA.store), 'diagnosis');
  await again.stop();
});
