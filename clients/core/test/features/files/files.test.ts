import { createHash } from 'node:crypto';
import { BLOCK_BYTES, decodeBlockFrame, encodeBlockFrame } from '@rockpool/protocol';
import t from 'tap';
import { fileOf, type TestClient, TestWorld, twoInAPool } from '../../../testing/index.ts';
import { randomBytes } from '../../../testing/test-seed.ts';

const hash = (content: Uint8Array) => createHash('sha256').update(content).digest('hex');

async function read(client: TestClient): Promise<string> {
  const entry = client.files[0];
  const file = await client.succeeds(client.rockpool.openFile(client.pool.id, entry?.id ?? ''));
  const whole = createHash('sha256');
  for (let at = 0; at < file.size; at += 1_000_000) {
    whole.update(await client.world.time.settled(file.read(at, 1_000_000)));
  }
  return whole.digest('hex');
}

const complete = (client: TestClient) => client.files[0]?.transfer.state === 'complete';

t.test('a file arrives unchanged, over a direct connection, with its source named', async (t) => {
  const { world, a, b } = await twoInAPool();
  const content = randomBytes(BLOCK_BYTES * 21 + 12_345);
  await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('Film.mp4', content, 'video/mp4')));
  t.equal(complete(a), true, 'the one who offers it has it');
  await world.time.until('arrived', () => complete(b));
  t.equal(await read(b), hash(content));
  const card = b.files[0];
  t.equal(card?.name, 'Film.mp4');
  t.equal(card?.transfer.bytesHeld, content.length);
  t.same(card?.transfer.sources, [a.view.me?.name]);
  t.equal(card?.transfer.bytesThroughServer, 0);
  await world.time.until('told', () => a.files[0]?.transfer.completeOn === 2);
  t.ok((a.files[0]?.transfer.bytesSent ?? 0) >= content.length);
  const seen = Buffer.concat(world.cluster.seen).toString('latin1');
  t.notOk(seen.includes('Film.mp4'));
  await a.stop();
  await b.stop();
});

t.test('empty files, tiny files and files of whole blocks arrive too', async (t) => {
  const { world, a, b } = await twoInAPool();
  for (const size of [0, 1, BLOCK_BYTES, BLOCK_BYTES * 2]) {
    const before = b.files.length;
    const content = randomBytes(size);
    await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf(`${size}.bin`, content)));
    await world.time.until('arrived', () => b.files[before]?.transfer.state === 'complete');
    const entry = b.files[before];
    const file = await b.succeeds(b.rockpool.openFile(b.pool.id, entry?.id ?? ''));
    t.equal(hash(await world.time.settled(file.read(0, size + 1))), hash(content), `${size} bytes`);
  }
  await a.stop();
  await b.stop();
});

t.test('a file offered while no other device is online is delivered later', async (t) => {
  const world = new TestWorld();
  const place = world.device();
  const a = place.open(world.adminFragment);
  await a.createAccount();
  await a.createPool('');
  const content = randomBytes(BLOCK_BYTES * 3);
  await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('early.bin', content)));
  const fragment = await a.inviteFragment();
  await a.stop();
  const again = place.open();
  const b = world.device().open(fragment);
  await b.createAccount();
  await world.time.until('arrived', () => complete(b));
  t.equal(await read(b), hash(content));
  await again.stop();
  await b.stop();
});

t.test('a transfer resumes after the tab was closed', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  const content = randomBytes(BLOCK_BYTES * 60);
  world.peers.tamper = (label, frame) =>
    label === 'bulk' && world.peers.bytesCarried > BLOCK_BYTES * 30 ? undefined : frame;
  await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('long.bin', content)));
  const half = () => b.files[0]?.transfer.bytesHeld ?? 0;
  await world.time.until('a third of it', () => half() > BLOCK_BYTES * 20);
  await b.stop();
  const held = half();
  t.ok(held < content.length);
  const before = world.peers.bytesCarried;
  world.peers.tamper = (_, frame) => frame;
  const again = placeB.open();
  await world.time.until('restored', () => (again.files[0]?.transfer.bytesHeld ?? 0) >= held);
  await world.time.until('arrived', () => complete(again));
  t.equal(await read(again), hash(content));
  const carried = world.peers.bytesCarried - before;
  t.ok(carried < content.length - BLOCK_BYTES * 10, `only the rest came (${carried})`);
  await a.stop();
  await again.stop();
});

t.test(
  '[CLI-4] a block with wrong content is refused and requested from another device',
  async (t) => {
    const { world, a, b } = await twoInAPool();
    const content = randomBytes(BLOCK_BYTES * 12);
    await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('x.bin', content)));
    await world.time.until('arrived', () => complete(b));
    let spoilt = 0;
    const frames = new Set<number>();
    // Corrupt the first block that is sent to the third device.
    world.peers.tamper = (label, frame) => {
      const decoded = label === 'bulk' ? decodeBlockFrame(frame) : undefined;
      if (!decoded?.ok || spoilt > 0 || decoded.value.offset !== 0) return frame;
      spoilt++;
      frames.add(decoded.value.transfer);
      const payload = decoded.value.payload.slice();
      payload[7] = (payload[7] ?? 0) ^ 1;
      return encodeBlockFrame({ ...decoded.value, payload });
    };
    const c = world.device().open(await a.inviteFragment());
    await c.createAccount();
    await world.time.until('arrived', () => complete(c));
    t.equal(spoilt, 1);
    t.equal(await read(c), hash(content));
    for (const client of [a, b, c]) await client.stop();
  },
);

t.test('a source that sends only invalid blocks is dropped, and none is stored', async (t) => {
  const { world, a, b } = await twoInAPool();
  // The backup would be a second source.
  await a.succeeds(a.rockpool.setBackup(a.pool.id, false));
  world.peers.tamper = (label, frame) => {
    const decoded = label === 'bulk' ? decodeBlockFrame(frame) : undefined;
    if (!decoded?.ok) return frame;
    return encodeBlockFrame({ ...decoded.value, payload: decoded.value.payload.map((x) => x ^ 1) });
  };
  const content = randomBytes(BLOCK_BYTES * 6);
  await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('x.bin', content)));
  await world.time.until('offered', () => b.files.length === 1);
  await world.time.pass(5_000);
  t.equal(b.files[0]?.transfer.bytesHeld, 0);
  t.equal(b.files[0]?.transfer.state, 'waiting');
  await a.stop();
  await b.stop();
});

t.test('a third device downloads from both devices that have the file', async (t) => {
  const { world, a, b } = await twoInAPool();
  const content = randomBytes(BLOCK_BYTES * 90);
  await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('x.bin', content)));
  await world.time.until('arrived', () => complete(b));
  const c = world.device().open(await a.inviteFragment());
  await c.createAccount();
  await world.time.until('arrived', () => complete(c));
  t.same(
    [...(c.files[0]?.transfer.sources ?? [])].sort(),
    [a, b].map((x) => x.view.me?.name).sort(),
  );
  t.same(b.files[0]?.transfer.sources, [a.view.me?.name], 'not those who got it from here');
  t.equal(await read(c), hash(content));
  for (const client of [a, b, c]) await client.stop();
});

t.test('a card names nobody who got the same content in another pool or message', async (t) => {
  const { world, a, b } = await twoInAPool();
  const { id } = a.pool;
  const file = () => fileOf('x.bin', new Uint8Array(9));
  const sourcesIn = (poolId: string) =>
    a.view.pools
      .find((pool) => pool.id === poolId)
      ?.entries.flatMap((entry) => (entry.kind === 'file' ? [entry.transfer.sources] : []));
  await a.succeeds(a.rockpool.offerFile(id, file()));
  await b.until('it came', () => complete(b));
  const c = world.device().open(await a.inviteFragment());
  await c.createAccount();
  await c.until('it came', () => complete(c));
  await world.time.pass(5_000);
  await a.succeeds(a.rockpool.offerFile(id, file(), { whisperTo: b.view.me?.userId ?? '' }));
  const { poolId: other } = await a.createPool('Other');
  await a.succeeds(a.rockpool.offerFile(other, file()));
  await world.time.pass(1_000);
  t.ok(sourcesIn(id)?.[0]?.includes(b.view.me?.name ?? ''));
  t.same(sourcesIn(id)?.[1], [b.view.me?.name]);
  t.same(sourcesIn(other), [[]]);
  for (const client of [a, b, c]) await client.stop();
});

t.test('a full disk is reported, and the download can be retried', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  placeB.blobs.bytesMax = BLOCK_BYTES * 4;
  const content = randomBytes(BLOCK_BYTES * 10);
  await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('x.bin', content)));
  await world.time.until('failed', () => b.files[0]?.transfer.state === 'failed');
  t.equal(b.files[0]?.transfer.failure, 'STORE_FULL');
  placeB.blobs.bytesMax = Number.POSITIVE_INFINITY;
  await b.succeeds(b.rockpool.fetchFile(b.pool.id, b.files[0]?.id ?? ''));
  await world.time.until('arrived', () => complete(b));
  t.equal(await read(b), hash(content));
  t.equal(await b.failureOf(b.rockpool.openFile(b.pool.id, 'none')), 'FILE_BLOCK');
  await a.stop();
  await b.stop();
});

t.test('a device that is stopped during a download writes nothing afterwards', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  // The rest of the file never arrives, and writes take some time.
  world.peers.tamper = (label, frame) =>
    label === 'bulk' && world.peers.bytesCarried > BLOCK_BYTES * 10 ? undefined : frame;
  placeB.blobs.flush = async () => {
    for (let turn = 0; turn < 50; turn++) await new Promise(setImmediate);
  };
  const content = randomBytes(BLOCK_BYTES * 30);
  await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('x.bin', content)));
  await world.time.until('some of it came', () => (b.files[0]?.transfer.bytesHeld ?? 0) > 0);
  await a.sendText('a message that is not read yet');
  await b.rockpool.stop();
  const write = placeB.store.write.bind(placeB.store);
  let rows = 0;
  placeB.store.write = (batch) => {
    rows += batch.length;
    return write(batch);
  };
  await world.time.pass(5_000);
  t.equal(rows, 0);
  await a.stop();
});
