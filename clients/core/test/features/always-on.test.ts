import {
  ANCHOR_POOL,
  BLOCK_BYTES,
  findDevice,
  fromHex,
  SOCKET_PROOF_LIFE_MAX_MS,
} from '@rockpool/protocol';
import t from 'tap';
import { AUTO_DOWNLOAD_BYTES_MAX } from '../../src/blocks/limits.ts';
import { DiskLimit } from '../../src/features/always-on/disk-limit.ts';
import { type AlwaysOnUpdate, MemoryBlobs, withAlwaysOn } from '../../src/index.ts';
import { furtherDevice } from '../../testing/own-devices.ts';
import { fileOf, TestClient, twoInAPool } from '../../testing/test-client.ts';
import { randomBytes } from '../../testing/test-seed.ts';

/** Ada and Ben in a pool. Ben has an agent with room for this many blocks; it was an ordinary one before. */
async function withAnchor(blocks: number, isForEverybody = false) {
  const { world, a, b, placeB } = await twoInAPool();
  const { place, client: ordinary } = await furtherDevice(placeB, 'desktop');
  await ordinary.until('it has the pool', () => ordinary.view.pools.length === 1);
  await ordinary.stop();
  place.kind = 'anchor';
  const updates: AlwaysOnUpdate[] = [];
  const store = { bytes: 0 };
  const start = async (limitBlocks = blocks) => {
    const tab = {};
    const rockpool = withAlwaysOn(place.platform('', tab), {
      diskLimitBytes: limitBlocks * BLOCK_BYTES,
      isForEverybody,
      storeBytes: async () => store.bytes,
      report: (each) => void updates.push(each),
    });
    const client = new TestClient(world, rockpool, tab);
    await client.until(
      'it is connected',
      () => client.view.me?.devices[0]?.kind === 'anchor' && client.connectedDevices > 0,
    );
    return client;
  };
  const rest = (ms = 5_000) => {
    const endMs = world.time.nowMs() + ms;
    return world.time.until('time has passed', () => world.time.nowMs() >= endMs, ms + 60_000);
  };
  const offer = async (by: TestClient, name: string, size: number, pool = by.pool.id) => {
    await by.succeeds(by.rockpool.offerFile(pool, fileOf(name, randomBytes(size * BLOCK_BYTES))));
    await rest();
  };
  const named = (event: string) =>
    updates.flatMap((each) => (each.event === event && 'name' in each ? [each.name] : []));
  return {
    world,
    a,
    b,
    place,
    anchor: await start(),
    start,
    news: updates,
    store,
    rest,
    offer,
    named,
  };
}

function held({ view }: TestClient): readonly string[] {
  const files = view.pools.flatMap(({ files }) => files);
  return files.filter(({ transfer }) => transfer.state === 'complete').map(({ name }) => name);
}

t.test('a file with a link stays, and a pinned one is deleted after newer ones', async (t) => {
  const { a, anchor, offer, rest } = await withAnchor(3);
  for (const name of ['linked', 'pinned', 'plain']) await offer(a, name, 1);
  const idOf = (name: string) => anchor.files.find((file) => file.name === name)?.id ?? '';
  const options = { lifeMs: 3_600_000, isOnce: false };
  await anchor.succeeds(anchor.rockpool.createFileLink(anchor.pool.id, idOf('linked'), options));
  await a.succeeds(a.rockpool.markEntry(a.pool.id, idOf('pinned'), 'pin', true));
  await rest();
  await offer(a, 'new', 1);
  t.same(held(anchor), ['linked', 'pinned', 'new']);
  await offer(anchor, 'own', 2);
  t.same(held(anchor), ['linked', 'own']);
});

t.test('[FILE-21] at the disk limit a last copy stays, and the agent says so', async (t) => {
  const { a, b, anchor, offer, rest, news: updates } = await withAnchor(2);
  for (const name of ['last', 'plain']) await offer(a, name, 1);
  const drop = async (name: string) => {
    const id = a.files.find((file) => file.name === name)?.id ?? '';
    for (const it of [a, b]) await it.succeeds(it.rockpool.deleteFileHere(it.pool.id, id));
    await rest();
  };
  await drop('last');
  await offer(a, 'new', 1);
  t.same(held(anchor), ['last', 'new']);
  await drop('new');
  await offer(a, 'late', 1);
  t.same(held(anchor), ['last', 'new']);
  t.match(updates.at(-1), { event: 'skipped', name: 'late', lastCopyBytes: 2 * BLOCK_BYTES });
});

t.test('a stream ends at the disk limit, and leaves nothing', async (t) => {
  const { anchor, place } = await withAnchor(3);
  const read = async (_offset: number, length: number) => randomBytes(length);
  const offering = anchor.rockpool.offerFile(anchor.pool.id, { name: 'x', mediaType: '', read });
  t.equal(await anchor.failureOf(offering), 'DISK_LIMIT');
  t.same(await place.blobs.names(), []);
});

t.test('an agent that becomes always-on is one device of that kind', async (t) => {
  const { b, rest } = await withAnchor(1);
  await rest();
  t.same(
    b.view.me?.devices.map(({ kind }) => kind),
    ['browser', 'anchor'],
  );
});

t.test('a block that is written twice counts once against the disk limit', async (t) => {
  const { b } = await twoInAPool();
  const disk = new DiskLimit({
    countsPins: true,
    blobs: new MemoryBlobs(),
    limitBytes: 2 * BLOCK_BYTES,
    engine: () => b.engine,
    storeBytes: async () => 0,
    report: () => {},
  });
  const write = (block: number) =>
    disk.blobs.write('01', block * BLOCK_BYTES, new Uint8Array(BLOCK_BYTES));
  // Both wait for the first measurement, as they would for a deletion.
  await Promise.all([write(0), write(0), disk.update()]);
  await write(0);
  await write(1);
  await t.rejects(write(2), { name: 'QuotaExceededError' });
  await disk.blobs.remove('01');
  await Promise.all([write(0), write(1)]);
  await t.rejects(write(2), { name: 'QuotaExceededError' }, 'a deleted file counts anew');
});

t.test('at the disk limit the oldest files of others go, and stay away', async (t) => {
  const { a, anchor, place, start, offer, named, rest, store } = await withAnchor(5);
  let mostBytes = 0;
  const write = place.blobs.write.bind(place.blobs);
  const written = new Map<string, number>();
  place.blobs.write = async (name, offset, data) => {
    await write(name, offset, data);
    written.set(name, (written.get(name) ?? 0) + data.length);
    const names = await place.blobs.names();
    mostBytes = Math.max(
      mostBytes,
      names.reduce((sum, each) => sum + (written.get(each) ?? 0), 0),
    );
  };
  await offer(anchor, 'own', 1);
  for (const name of ['first', 'second', 'third']) await offer(a, name, 2);
  await offer(a, 'huge', 5);
  t.same(held(anchor), ['own', 'second', 'third']);
  t.same([named('deleted'), named('skipped')], [['first'], ['huge']]);
  t.equal(mostBytes, 5 * BLOCK_BYTES, 'at no moment more');
  const tooLarge = fileOf('own too', new Uint8Array(5 * BLOCK_BYTES));
  t.equal(
    await anchor.failureOf(anchor.rockpool.offerFile(anchor.pool.id, tooLarge)),
    'DISK_LIMIT',
  );

  store.bytes = 1;
  await a.sendText('messages need room too');
  await rest();
  t.same(held(anchor), ['own', 'third']);
  t.same(anchor.texts, ['messages need room too']);

  await anchor.stop();
  const again = await start(100);
  await rest();
  t.same(held(again), ['own', 'third', 'huge'], 'a higher limit brings only what was never here');
  const [, first, second] = a.files;
  await again.succeeds(again.rockpool.fetchFile(again.pool.id, first?.id ?? ''));
  const content = await a.succeeds(a.rockpool.openFile(a.pool.id, second?.id ?? ''));
  await a.succeeds(a.rockpool.offerFile(a.pool.id, content));
  await rest();
  t.same(
    held(again),
    ['own', 'first', 'second', 'third', 'huge', 'second'],
    'a request or a new offer does',
  );
});

t.test('files of a pool that is not kept go first', async (t) => {
  const { a, b, anchor, offer, named } = await withAnchor(2);
  await offer(a, 'old', 1);
  const { poolId } = await b.createPool('Attic');
  await offer(b, 'dropped', 1, poolId);
  await b.succeeds(b.rockpool.keepPool(poolId, false));
  await offer(a, 'new', 1);
  t.same([held(anchor), named('deleted')], [['old', 'new'], ['dropped']]);
});

t.test('a huge file is awaited, but deletes nothing before its content comes', async (t) => {
  const size = 2 * AUTO_DOWNLOAD_BYTES_MAX;
  const { a, anchor, offer, rest } = await withAnchor(size / BLOCK_BYTES);
  await offer(a, 'small', 1);
  const root = new Uint8Array(randomBytes(32));
  await a.world.time.settled(
    a.openPool.write('file', { v: 1, hash: 'sha256', root, size, type: 'video/mp4', name: 'film' }),
  );
  await rest();
  t.same(held(anchor), ['small']);
  t.equal(a.files[1]?.transfer.onRequest, true);
  t.equal(anchor.files[1]?.transfer.onRequest, undefined);
});

/** Lets the fake servers pass on the offer of Ben's agent, and invites to it as long as `passes.invites` is set. */
async function withOffer() {
  const parts = await withAnchor(1, true);
  const { world, a, b, anchor } = parts;
  const { cluster } = world;
  const device = fromHex(anchor.view.me?.deviceId ?? '') ?? new Uint8Array();
  const state = cluster.users.get(b.view.me?.userId ?? '')?.states.at(-1);
  const ecdh = state && findDevice(state, device)?.keys.ecdh;
  if (state === undefined || ecdh === undefined) throw new Error('the agent is in no chain');
  const passes = { invites: true };
  cluster.tamper = (frame) => {
    if (frame.type === 'anchor') return { ...frame, offer: { user: state.ref, device, ecdh } };
    return frame.type === 'error' && frame.code === 'SIGNAL_OFFLINE'
      ? { type: 'ok', re: frame.re }
      : frame;
  };
  cluster.refuses = (frame) => {
    if (frame.type !== 'anchorInvite' || !passes.invites) return undefined;
    const socket = [...cluster.sockets].find((each) => each.device?.join() === device.join());
    socket?.push({
      type: 'signal',
      pool: ANCHOR_POOL,
      user: state.ref,
      from: device,
      body: frame.body,
    });
    return undefined;
  };
  const { poolId } = await a.createPool('Tides');
  return { ...parts, passes, poolId, pool: () => a.view.pools.find(({ id }) => id === poolId) };
}

t.test(
  '[OWN-9] an invite that the always-on device does not use in time is withdrawn',
  async (t) => {
    const { world, a, b, passes, poolId, pool } = await withOffer();
    t.equal(await world.time.settled(a.rockpool.hasServerAnchor()), true);
    t.equal(await world.time.settled(b.rockpool.hasServerAnchor()), false, 'it is his own');
    passes.invites = false;
    t.equal(await a.failureOf(a.rockpool.addServerAnchor(poolId)), 'ANCHOR_ABSENT');
    t.same(pool()?.invites, []);
    t.match(a.view.notices.at(-1), { text: /has not joined/ });
  },
);

t.test('[OWN-10] it joins on a sealed invite, and leaves that pool when it is alone', async (t) => {
  const { a, b, anchor, poolId, pool, rest, news: updates } = await withOffer();
  await b.createPool('Attic');
  await a.succeeds(a.rockpool.addServerAnchor(poolId));
  t.equal(pool()?.members.length, 2);
  await rest();
  await a.succeeds(a.rockpool.setRole(poolId, b.view.me?.userId ?? '', 'owner'));
  await a.succeeds(a.rockpool.endMembership(poolId, a.view.me?.userId ?? ''));
  await rest();
  t.same(anchor.view.pools.map(({ name }) => name).sort(), ['Attic', 'Harbour']);
  t.match(updates.at(-1), { event: 'abandoned', pool: { name: 'Tides' } });
});

t.test('a device that has been connected for long still joins by an invite', async (t) => {
  const { world, a, b } = await twoInAPool();
  const { poolId } = await a.createPool('Tides');
  const laterMs = world.time.nowMs() + SOCKET_PROOF_LIFE_MAX_MS;
  await a.until(
    'time has passed',
    () => world.time.nowMs() > laterMs,
    2 * SOCKET_PROOF_LIFE_MAX_MS,
  );
  world.cluster.refuses = (frame) =>
    frame.type === 'prove' && frame.expiry <= world.time.nowMs()
      ? { code: 'AUTH_PROOF' }
      : undefined;
  const { link } = await a.succeeds(a.rockpool.invite(poolId));
  t.same(await b.succeeds(b.rockpool.acceptInvite(link.split('#')[1])), { poolId });
});
