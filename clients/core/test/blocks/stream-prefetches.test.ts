import { BLOCK_BYTES } from '@rockpool/protocol';
import t from 'tap';
import { FREE_BYTES_RESERVED } from '../../src/blocks/limits.ts';
import { contentHash, hashOf, requestsTo, untilComplete } from '../../testing/files.ts';
import { fileOf, stopAll, type TestClient, twoInAPool } from '../../testing/index.ts';
import { randomBytes } from '../../testing/test-seed.ts';

/** Offers a stream. `flow` lets this many further blocks of it be read, and lets time pass. */
function offerStream(a: TestClient, content: Uint8Array) {
  let readableBytes = 0;
  let more = Promise.withResolvers<void>();
  const read = async (offset: number, length: number) => {
    while (offset + length > readableBytes) await more.promise;
    return content.slice(offset, offset + length);
  };
  const offering = a.rockpool.offerFile(a.pool.id, { name: 'x.tar', mediaType: '', read });
  const flow = async (blocks: number) => {
    readableBytes += blocks * BLOCK_BYTES;
    more.resolve();
    more = Promise.withResolvers();
    await a.world.time.pass(1_000);
  };
  const end = async () => {
    await flow(Number.POSITIVE_INFINITY);
    return (await a.succeeds(offering)).entryId;
  };
  return { offering, flow, end, fail: () => more.reject(new Error('broken pipe')) };
}

t.test('[FILE-10] each block of a stream leaves while it is read, and only once', async (t) => {
  const { a, b } = await twoInAPool();
  const content = randomBytes(7 * BLOCK_BYTES + 5);
  const requests = requestsTo(a);
  const { flow, end } = offerStream(a, content);
  for (let blocks = 1; blocks <= 7; blocks++) {
    await flow(1);
    t.equal(requests.length, blocks);
  }
  t.same(b.files, [], 'nothing of it is shown');
  const entryId = await end();
  await untilComplete(b, entryId);
  t.equal(await contentHash(b, entryId), hashOf(content));
  t.same(requests, [0, 1, 2, 3, 4, 5, 6, 7]);
  await stopAll(a, b);
});

t.test('a stream of any size arrives, and is the same file as one of known size', async (t) => {
  const { a, b } = await twoInAPool();
  for (const size of [0, 1, BLOCK_BYTES, BLOCK_BYTES + 1, 3 * BLOCK_BYTES]) {
    const content = randomBytes(size);
    const { flow, end } = offerStream(a, content);
    await flow(Math.floor(size / BLOCK_BYTES));
    const entryId = await end();
    await untilComplete(b, entryId);
    t.equal(await contentHash(b, entryId), hashOf(content), `${size} bytes`);
    const again = a.rockpool.offerFile(a.pool.id, fileOf('x.tar', content), { once: true });
    t.same(await a.succeeds(again), { entryId, isEarlier: true });
  }
  await stopAll(a, b);
});

t.test('[FILE-10] a stream that outgrows the limit is deleted, and needs a request', async (t) => {
  const { a, b, placeB } = await twoInAPool();
  await b.succeeds(b.rockpool.setFileSettings({ askAboveBytes: 3 * BLOCK_BYTES }));
  const content = randomBytes(9 * BLOCK_BYTES);
  const requests = requestsTo(a);
  const { flow, end } = offerStream(a, content);
  await flow(3);
  t.equal((await placeB.blobs.names()).length, 1);
  await flow(1);
  t.same(await placeB.blobs.names(), []);
  const entryId = await end();
  await a.world.time.pass(1_000);
  t.same(requests, [0, 1, 2]);
  t.match(b.files, [{ transfer: { onRequest: true, bytesHeld: 0 } }]);
  await b.succeeds(b.rockpool.fetchFile(b.pool.id, entryId));
  await untilComplete(b, entryId);
  t.equal(await contentHash(b, entryId), hashOf(content));
  await stopAll(a, b);
});

t.test('[FILE-8] a stream takes the free space up to the reserve, and no more', async (t) => {
  const { a, b, placeB } = await twoInAPool();
  const { blobs } = placeB;
  let spaceBlocks = 4;
  blobs.freeBytes = async () => {
    const sizes = await Promise.all((await blobs.names()).map((name) => blobs.size(name)));
    const spaceBytes = FREE_BYTES_RESERVED + spaceBlocks * BLOCK_BYTES;
    return sizes.reduce<number>((left, size = 0) => left - size, spaceBytes);
  };
  const requests = requestsTo(a);
  const large = offerStream(a, randomBytes(9 * BLOCK_BYTES));
  for (let step = 0; step < 6; step++) await large.flow(1);
  await large.end();
  t.same(requests, [0, 1, 2, 3]);
  t.same(await blobs.names(), []);

  spaceBlocks = 5;
  const fitting = offerStream(a, randomBytes(5 * BLOCK_BYTES));
  await fitting.flow(4);
  await untilComplete(b, await fitting.end());
  t.equal(requests.length, 4 + 5, 'what has arrived needs no further room');
  await stopAll(a, b);
});

t.test('[FILE-17] a stream that has come before does not come again', async (t) => {
  const { a, b } = await twoInAPool();
  const content = randomBytes(24 * BLOCK_BYTES);
  await untilComplete(b, await offerStream(a, content).end());
  const requests = requestsTo(a);
  const { flow, end } = offerStream(a, content);
  await flow(1);
  await flow(22);
  await untilComplete(b, await end());
  t.ok(requests.length <= 1, `${requests.length} requests`);
  await stopAll(a, b);
});

t.test('a stream that breaks off leaves nothing on either device', async (t) => {
  const { a, b, placeA, placeB } = await twoInAPool();
  const { offering, flow, fail } = offerStream(a, randomBytes(5 * BLOCK_BYTES));
  await flow(2);
  t.equal((await placeB.blobs.names()).length, 1);
  fail();
  t.equal(await a.failureOf(offering), 'FILE_CHANGED');
  await a.world.time.pass(1_000);
  t.same([await placeA.blobs.names(), await placeB.blobs.names(), b.files], [[], [], []]);
  await stopAll(a, b);
});
