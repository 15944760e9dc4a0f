import { randomBytes } from 'node:crypto';
import t from 'tap';
import { CACHE_CHECK_MS, CACHE_GRACE_MS } from '../src/limits.ts';
import { act, restart } from '../testing/conversation.ts';
import { offer, transferOf, untilComplete } from '../testing/files.ts';
import { fileOf, stopAll, type TestClient, twoInAPool } from '../testing/index.ts';

/** Sends files of 1,000 bytes one after another. */
async function send(from: TestClient, to: TestClient, names: string) {
  const ids: string[] = [];
  for (const name of names) {
    ids.push(await offer(from, fileOf(name, randomBytes(1000))));
    await untilComplete(to, ids.at(-1) ?? '');
    await from.world.time.pass(1_000);
  }
  return ids;
}

const here = ({ files }: TestClient) =>
  files.flatMap(({ name, transfer }) => (transfer.state === 'complete' ? [name] : [])).join('');

t.test('a full cache deletes the oldest files, but none that is kept or pinned', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  const [kept = '', pinned = ''] = await send(a, b, 'ab');
  await act(b, (rockpool, pool) => rockpool.keepFile(pool, kept, true));
  await act(a, (rockpool, pool) => rockpool.markEntry(pool, pinned, 'pin', true));
  await act(b, (rockpool) => rockpool.setFileSettings({ cacheBytes: 2500 }));
  const again = await restart(b, placeB);
  await send(a, again, 'cdef');
  await world.time.pass(CACHE_CHECK_MS);
  t.equal(here(again), 'abef');
  t.match(await again.succeeds(again.rockpool.storage()), {
    bytes: 4000,
    freeableBytes: 2000,
    pools: [{ poolId: again.pool.id, bytes: 4000, files: 4 }],
  });
  await stopAll(a, again);
});

t.test('freeing space spares what is unsent or in “My devices”', async (t) => {
  const { a, b } = await twoInAPool();
  await send(a, b, 'abc');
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

t.test('files that a version without a cache stored are deleted only on request', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  await send(a, b, 'ab');
  await b.stop();
  const rows = await placeB.store.list('fileUse/');
  await placeB.store.write(rows.map(([key]) => [key, undefined]));
  const again = await restart(b, placeB);
  await act(again, (rockpool) => rockpool.setFileSettings({ cacheBytes: 0 }));
  await world.time.pass(2 * CACHE_CHECK_MS);
  t.equal(here(again), 'ab');
  await again.succeeds(again.rockpool.freeUp(1));
  t.equal(here(again), 'b');
  await stopAll(a, again);
});
