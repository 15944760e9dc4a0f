import t from 'tap';
import { COPY_TRUSTED_MS } from '../../../src/blocks/limits.ts';
import { CACHE_CHECK_MS } from '../../../src/features/files/limits.ts';
import { act, join, restart, threeInAPool, userOf } from '../../../testing/conversation.ts';
import { withoutDefaults } from '../../../testing/defaults.ts';
import { offer, transferOf, untilComplete } from '../../../testing/files.ts';
import {
  fileOf,
  furtherDevice,
  reopen,
  stopAll,
  type TestClient,
  twoInAPool,
} from '../../../testing/index.ts';
import { randomBytes } from '../../../testing/test-seed.ts';

// These pools have no backup, so devices can rely only on each other. left-to-backup.test.ts has those with one.
withoutDefaults(t);

const SIZE = 1000;
const ALL = Number.MAX_SAFE_INTEGER;

const has = (client: TestClient, id: string) => transferOf(client, id)?.state === 'complete';
const settle = ({ world }: TestClient) => world.time.pass(3 * CACHE_CHECK_MS);
const storageOf = (client: TestClient) => client.succeeds(client.rockpool.storage());
const limit = (client: TestClient, files: number) =>
  client.succeeds(client.rockpool.setFileSettings({ cacheBytes: files * SIZE }));

async function send(from: TestClient, count: number): Promise<string[]> {
  const ids: string[] = [];
  while (ids.length < count) {
    ids.push(await offer(from, fileOf(`photo ${ids.length}`, randomBytes(SIZE))));
    await from.world.time.pass(1_000);
  }
  return ids;
}

t.test('[FILE-21] three devices with room for eight files lose none of twelve', async (t) => {
  const { a, b, c } = await threeInAPool();
  const all = [a, b, c];
  for (const client of all) await limit(client, 8);
  const ids: string[] = [];
  for (let round = 0; round < 4; round++)
    for (const client of all) ids.push(...(await send(client, 1)));
  await settle(a);
  const copies = ids.map((id) => all.filter((client) => has(client, id)).length);
  t.equal(Math.min(...copies), 2);
  t.ok(
    ids.every((id, i) => has(all[i % 3] ?? a, id)),
    'each is still with its author',
  );
  for (const client of all) {
    const held = ids.filter((id) => has(client, id)).length;
    t.equal(client.view.me?.storageExcessBytes, held > 8 ? (held - 8) * SIZE : undefined);
  }
  await stopAll(...all);
});

t.test('who has sent more than fits is told, and chooses what goes', async (t) => {
  const { a, b, c } = await threeInAPool();
  for (const client of [a, b, c]) await limit(client, 8);
  const ids = await send(a, 12);
  await settle(a);
  t.equal(a.view.me?.storageExcessBytes, 4 * SIZE);
  t.same(await a.succeeds(a.rockpool.freeUp(ALL)), { freedBytes: 0 });
  const last = await a.succeeds(a.rockpool.lastCopies());
  t.same(
    last.map(({ entryId }) => entryId),
    ids,
  );
  for (const id of ids.slice(0, 4)) await act(a, (it, pool) => it.deleteFileHere(pool, id));
  await settle(a);
  t.equal(a.view.me?.storageExcessBytes, undefined);
  await stopAll(a, b, c);
});

t.test('[FILE-21] devices that free space at the same moment leave a copy', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  const ids = await send(a, 6);
  for (const id of ids) await act(a, (it, pool) => it.deleteFileHere(pool, id));
  await settle(a);
  await world.time.settled(Promise.all([b, c].map(({ rockpool }) => rockpool.freeUp(ALL))));
  await settle(a);
  t.same(
    ids.map((id) => [b, c].filter((client) => has(client, id)).length),
    [1, 1, 1, 1, 1, 1],
  );
  await stopAll(a, b, c);
});

t.test('[FILE-21] so do devices that free space without meeting', async (t) => {
  const { a, b, c, placeB, placeC } = await threeInAPool();
  const ids = await send(a, 6);
  for (const id of ids) await act(a, (it, pool) => it.deleteFileHere(pool, id));
  await settle(a);
  await stopAll(a, b, c);
  const left: string[] = [];
  for (const place of [placeB, placeC]) {
    const client = await reopen(place);
    await settle(client);
    await client.succeeds(client.rockpool.freeUp(ALL));
    left.push(...ids.filter((id) => has(client, id)));
    await client.stop();
  }
  t.same(left.sort(), ids.toSorted());
});

t.test('[FILE-20] a copy is remembered, until its device denies it', async (t) => {
  const { a, b, placeA, placeB } = await twoInAPool();
  const [id = ''] = await send(a, 2);
  await stopAll(a, b);
  const ben = await reopen(placeB);
  await settle(ben);
  t.match(await storageOf(ben), { onlyHereFiles: 0, freeableBytes: 2 * SIZE });
  await ben.stop();
  const ada = await reopen(placeA);
  await settle(ada);
  const refused = ada.rockpool.deleteFileHere(ada.pool.id, id, { keepsLastCopy: true });
  t.equal(await ada.failureOf(refused), 'FILE_LAST_COPY', 'Ben relies on this copy');
  await act(ada, (it, pool) => it.deleteFileHere(pool, id));
  const again = await reopen(placeB);
  await settle(again);
  t.match(await storageOf(again), { onlyHereFiles: 1, onlyHereBytes: SIZE, freeableBytes: SIZE });
  t.same(await again.succeeds(again.rockpool.lastCopies()), [
    { poolId: again.pool.id, entryId: id, size: SIZE, isOnlyHere: true },
  ]);
  await stopAll(ada, again);
});

t.test('[FILE-20] the copy of a device that stays away stops counting', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  await send(a, 1);
  await stopAll(a, b);
  world.time.jump(COPY_TRUSTED_MS);
  const again = await reopen(placeB);
  await settle(again);
  t.same(await again.succeeds(again.rockpool.freeUp(ALL)), { freedBytes: 0 });
  t.match(await storageOf(again), { onlyHereFiles: 1 });
  await again.stop();
});

t.test('[FILE-22] when a keeper is removed, the next one fetches the files again', async (t) => {
  const { a, b, c, placeB } = await threeInAPool();
  const ids = await send(a, 24);
  await limit(b, 1);
  await settle(a);
  const [declined = '', ...dropped] = ids.filter((id) => has(b, id));
  await act(b, (it, pool) => it.deleteFileHere(pool, declined));
  t.ok(dropped.length < 23, 'Cem keeps some for Ben');
  await limit(b, 24);
  const again = await restart(b, placeB);
  await settle(a);
  t.equal(ids.filter((id) => has(again, id)).length, dropped.length);
  await act(a, (it, pool) => it.endMembership(pool, userOf(c)));
  await settle(a);
  t.same(
    ids.filter((id) => !has(again, id)),
    [declined],
  );
  await stopAll(a, again, c);
});

t.test('[FILE-21] new keys do not change who relies on whom', async (t) => {
  const { world, a, b, placeA, placeB } = await twoInAPool();
  await send(a, 12);
  const before = a.view.me?.deviceId;
  await stopAll(a, b);
  world.cluster.accountsClusterVersion = 3;
  world.time.jump(2 * COPY_TRUSTED_MS + 86_400_000);
  const [ada, ben] = [await reopen(placeA), await reopen(placeB)];
  await world.time.pass(60_000);
  t.not(ada.view.me?.deviceId, before);
  t.match(await storageOf(ada), { freeableBytes: 0, onlyHereFiles: 0 });
  t.match(await storageOf(ben), { freeableBytes: 12 * SIZE });
  await stopAll(ada, ben);
});

t.test('the copy of a removed member does not count', async (t) => {
  const { a, b } = await twoInAPool();
  await send(b, 1);
  t.match(await storageOf(a), { onlyHereFiles: 0, freeableBytes: SIZE });
  await act(a, (it, pool) => it.endMembership(pool, userOf(b)));
  t.match(await storageOf(a), { onlyHereFiles: 1, freeableBytes: 0 });
  await stopAll(a, b);
});

t.test('a whisper relies on no copy of a third person', async (t) => {
  const { a, b, c } = await threeInAPool();
  const file = fileOf('secret', randomBytes(SIZE));
  const whisper = a.rockpool.offerFile(a.pool.id, file, { whisperTo: userOf(b) });
  const { entryId } = await a.succeeds(whisper);
  await untilComplete(b, entryId);
  await untilComplete(c, await offer(a, file));
  await act(a, (it, pool) => it.deleteFileHere(pool, entryId));
  await settle(a);
  t.same(await b.succeeds(b.rockpool.freeUp(ALL)), { freedBytes: 0 });
  await stopAll(a, b, c);
});

t.test('a pool of five keeps three copies', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  const all = [a, b, c, await join(a, world.device()), await join(a, world.device())];
  await settle(a);
  const ids = await send(a, 8);
  for (const client of all) await limit(client, 1);
  await settle(a);
  const copies = ids.map((id) => all.filter((client) => has(client, id)).length);
  t.equal(Math.min(...copies), 3);
  await stopAll(...all);
});

t.test('[FILE-23] at twice its limit a device takes files only on request', async (t) => {
  const { a, b, placeB } = await twoInAPool();
  await limit(b, 1);
  await send(a, 3);
  await settle(a);
  const [id = ''] = await send(a, 1);
  t.match(transferOf(b, id), { onRequest: true, lacksSpace: true });
  const again = await restart(b, placeB);
  await settle(a);
  t.notOk(has(again, id), 'also after a restart');
  await limit(again, 10);
  await settle(a);
  t.ok(has(again, id), 'it comes once there is room');
  await stopAll(a, again);
});

t.test('a file that only the devices of one person have is named before they leave', async (t) => {
  const { placeB, a, b } = await twoInAPool();
  const { client: laptop } = await furtherDevice(placeB);
  const [id = ''] = await send(a, 1);
  await settle(a);
  t.match(await storageOf(b), { onlyMineFiles: 0 });
  await act(a, (it, pool) => it.deleteFileHere(pool, id));
  t.match(await storageOf(b), { onlyHereFiles: 0, onlyMineFiles: 1, onlyMineBytes: SIZE });
  await stopAll(a, b, laptop);
});
