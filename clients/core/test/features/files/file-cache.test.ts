import t from 'tap';
import { standingOf } from '../../../src/blocks/files/keepers.ts';
import { CACHE_CHECK_MS, CACHE_GRACE_MS } from '../../../src/features/files/limits.ts';
import { createRockpool } from '../../../src/index.ts';
import { act, restart, threeInAPool, userOf } from '../../../testing/conversation.ts';
import { hashOf, offer, transferOf, untilComplete } from '../../../testing/files.ts';
import {
  fileOf,
  stopAll,
  TestClient,
  type TestDevice,
  twoInAPool,
} from '../../../testing/index.ts';
import { randomBytes } from '../../../testing/test-seed.ts';

/** Sends files of 1,000 bytes one after another. With a `keeper`, files that it keeps and `to` need not. */
async function send(from: TestClient, to: TestClient, names: string, keeper?: TestClient) {
  const ids: string[] = [];
  for (const name of names) {
    ids.push(await offer(from, fileOf(name, keeper ? keptBy(keeper, to) : randomBytes(1000))));
    await untilComplete(to, ids.at(-1) ?? '');
    await from.world.time.pass(1_000);
  }
  return ids;
}

function keptBy(keeper: TestClient, other: TestClient): Uint8Array {
  const [first, self] = [keeper.openPool.deviceId, other.openPool.deviceId];
  const content = randomBytes(1000);
  const fileId = hashOf(Uint8Array.of(0, ...content));
  const offered = { fileId, author: '', self, candidates: new Set([first, self]) };
  return standingOf(offered, [first]) === 'first' ? keptBy(keeper, other) : content;
}

async function asIfStoredEarlier(client: TestClient, place: TestDevice) {
  await client.stop();
  const rows = await place.store.list('fileUse/');
  await place.store.write(rows.map(([key]) => [key, undefined]));
  return restart(client, place);
}

const here = ({ files }: TestClient) =>
  files.flatMap(({ name, transfer }) => (transfer.state === 'complete' ? [name] : [])).join('');

t.test('a full cache deletes the oldest files, but none that is kept or pinned', async (t) => {
  const { world, a, b, c, placeB } = await threeInAPool();
  const [kept = '', pinned = ''] = await send(a, b, 'ab', c);
  await act(b, (rockpool, pool) => rockpool.keepFile(pool, kept, true));
  await act(a, (rockpool, pool) => rockpool.markEntry(pool, pinned, 'pin', true));
  await act(b, (rockpool) => rockpool.setFileSettings({ cacheBytes: 2500 }));
  const again = await restart(b, placeB);
  await send(a, again, 'cdef', c);
  await world.time.pass(CACHE_CHECK_MS);
  t.equal(here(again), 'abef');
  t.match(await again.succeeds(again.rockpool.storage()), {
    bytes: 4000,
    freeableBytes: 2000,
    pools: [{ poolId: again.pool.id, bytes: 4000, files: 4 }],
  });
  await stopAll(a, again, c);
});

t.test('freeing space spares what is unsent or in “My devices”', async (t) => {
  const { a, b } = await twoInAPool();
  await send(b, a, 'abc');
  await b.stop();
  await offer(a, fileOf('u', randomBytes(1000)));
  const own = await offer(a, fileOf('own', randomBytes(1000)), a.ownPool.id);
  t.same(await a.succeeds(a.rockpool.freeUp(1500)), { freedBytes: 2000 });
  t.equal(here(a), 'cu');
  t.same(await a.succeeds(a.rockpool.freeUp(2e9)), { freedBytes: 1000 });
  t.equal(here(a), 'u');
  t.equal(transferOf(a, own)?.state, 'complete');
  await a.stop();
});

t.test(
  'a requested file that is larger than the cache stays long enough to be saved',
  async (t) => {
    const { world, a, b } = await twoInAPool();
    await act(b, (rockpool) => rockpool.setFileSettings({ cacheBytes: 500 }));
    const id = await offer(a, fileOf('a', randomBytes(1000)));
    await world.time.pass(2_000);
    t.equal(transferOf(b, id)?.onRequest, true);
    await act(b, (rockpool, pool) => rockpool.fetchFile(pool, id));
    await world.time.pass(CACHE_GRACE_MS / 2);
    t.equal(here(b), 'a');
    await world.time.pass(CACHE_GRACE_MS);
    t.equal(here(b), '');
    await stopAll(a, b);
  },
);

t.test('a whisper is unsent until its recipient has it, whoever else does', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  const file = fileOf('a', randomBytes(1000));
  const whisper = (to: string) =>
    a.succeeds(a.rockpool.offerFile(a.pool.id, file, { whisperTo: to }));
  const away = userOf(b);
  await b.stop();
  await untilComplete(c, (await whisper(userOf(c))).entryId);
  const { entryId } = await whisper(away);
  await world.time.pass(2_000);
  t.match(transferOf(a, entryId), { isUnsent: true, delivery: { devices: 0 } });
  t.same(await a.succeeds(a.rockpool.freeUp(1)), { freedBytes: 0 });
  await stopAll(a, c);
});

t.test('a slow start deletes nothing that a pool still needs', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  await b.stop();
  await offer(a, fileOf('u', randomBytes(1000)));
  await act(a, (rockpool) => rockpool.setFileSettings({ cacheBytes: 0 }));
  await a.stop();
  const platform = placeA.platform();
  const list = platform.store.list.bind(platform.store);
  const slowly = (prefix: string) =>
    new Promise<void>((done) =>
      world.time.after(prefix.startsWith('retraction/') ? 20_000 : 0, done),
    );
  const store = {
    get: platform.store.get,
    write: platform.store.write,
    list: (prefix: string) => slowly(prefix).then(() => list(prefix)),
  };
  const again = new TestClient(world, createRockpool({ ...platform, store }), {});
  await again.until('started', () => again.files.length > 0, 120_000);
  await world.time.pass(2 * CACHE_CHECK_MS);
  t.equal(here(again), 'u');
  await again.stop();
});

t.test('an undelivered offer of a version without a cache is not freed', async (t) => {
  const { a, b, placeA } = await twoInAPool();
  await b.stop();
  await offer(a, fileOf('u', randomBytes(1000)));
  const again = await asIfStoredEarlier(a, placeA);
  t.same(await again.succeeds(again.rockpool.freeUp(1)), { freedBytes: 0 });
  await again.stop();
});

t.test('files that a version without a cache stored are deleted only on request', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  await send(a, b, 'ab');
  const again = await asIfStoredEarlier(b, placeB);
  await act(again, (rockpool) => rockpool.setFileSettings({ cacheBytes: 0 }));
  await world.time.pass(2 * CACHE_CHECK_MS);
  t.equal(here(again), 'ab');
  await again.succeeds(again.rockpool.freeUp(1));
  t.equal(here(again), 'b');
  await stopAll(a, again);
});
