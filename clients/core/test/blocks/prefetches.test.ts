import { BLOCK_BYTES, merkleTree, verifyMerkleProof } from '@rockpool/protocol';
import t from 'tap';
import { prefetchProofs } from '../../src/blocks/files/prefetch-blocks.ts';
import { PREFETCH_BYTES_MIN } from '../../src/blocks/limits.ts';
import { threeInAPool, userOf } from '../../testing/conversation.ts';
import { contentHash, hashOf, requestsTo, untilComplete } from '../../testing/files.ts';
import { fileOf, stopAll, type TestClient, twoInAPool } from '../../testing/index.ts';
import { randomBytes } from '../../testing/test-seed.ts';

const CONTENT = randomBytes(PREFETCH_BYTES_MIN + 1234);
const BLOCKS = PREFETCH_BYTES_MIN / BLOCK_BYTES + 1;

/** Offers CONTENT, but reads only its first half until `goOn` is called. */
async function halfRead(a: TestClient, options = {}) {
  const half = Promise.withResolvers<boolean>();
  const source = fileOf('film.mkv', CONTENT);
  let isWaiting = false;
  const read = async (offset: number, length: number) => {
    isWaiting = offset >= CONTENT.length / 2;
    if (isWaiting && !(await half.promise)) throw new Error('deleted');
    return source.read(offset, length);
  };
  // Virtual time waits for the platform's calls only, so it runs while this read hangs.
  const offering = a.rockpool.offerFile(a.pool.id, { ...source, read }, options);
  await a.until('half is read', () => isWaiting);
  await a.world.time.pass(2_000);
  return { offering, goOn: half.resolve };
}

t.test('the proof of one block proves all blocks before it, in trees of any size', async (t) => {
  const wrong: string[] = [];
  for (let blocks = 1; blocks <= 20; blocks++) {
    const leaves = Array.from({ length: blocks }, () => randomBytes(32));
    const tree = merkleTree(leaves);
    for (const [next, leaf] of leaves.entries()) {
      const first = leaves.slice(0, next);
      const proofOf = prefetchProofs(first, blocks, { leaf, proof: tree.proof(next) });
      const isProven = (it: Uint8Array, at: number) =>
        verifyMerkleProof(it, at, blocks, proofOf(at), tree.root);
      if (!first.every(isProven)) wrong.push(`${next} of ${blocks}`);
    }
  }
  t.same(wrong, []);
});

t.test('[FILE-10] blocks leave before the file is hashed, and do not come twice', async (t) => {
  const { a, b } = await twoInAPool();
  const requests = requestsTo(a);
  const { offering, goOn } = await halfRead(a);
  t.equal(requests.length, 68, 'all that was read is fetched');
  t.same(b.files, [], 'nothing of it is shown');
  goOn(true);
  const { entryId } = await a.succeeds(offering);
  await untilComplete(b, entryId);
  t.equal(await contentHash(b, entryId), hashOf(CONTENT));
  t.equal(requests.filter((block) => block < 68).length, 68);
  t.equal(new Set(requests).size, BLOCKS);
  await stopAll(a, b);
});

t.test('[FILE-10] wrong blocks of a draft are fetched again, and the others stay', async (t) => {
  const { a, b, placeA } = await twoInAPool();
  const read = placeA.blobs.read.bind(placeA.blobs);
  placeA.blobs.read = async (name, offset, length) =>
    offset === 0 ? randomBytes(length) : read(name, offset, length);
  const { offering, goOn } = await halfRead(a);
  placeA.blobs.read = read;
  const requests = requestsTo(a);
  goOn(true);
  const { entryId } = await a.succeeds(offering);
  await untilComplete(b, entryId);
  t.equal(await contentHash(b, entryId), hashOf(CONTENT));
  t.ok(requests.includes(0));
  await stopAll(a, b);
});

t.test('[FILE-10] a draft that is not offered is deleted', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  const { offering, goOn } = await halfRead(a);
  t.equal((await placeB.blobs.names()).length, 1);
  goOn(false);
  t.equal(await a.failureOf(offering), 'FILE_CHANGED');
  await world.time.pass(1_000);
  t.same(await placeB.blobs.names(), []);
  await stopAll(a, b);
});

t.test('[FILE-10] only those get a draft who would get the file by itself', async (t) => {
  const { world, a, b, c, placeB, placeC } = await threeInAPool();
  await b.succeeds(b.rockpool.setFileSettings({ askAboveBytes: 1_000_000 }));
  const { offering, goOn } = await halfRead(a, { whisperTo: userOf(b) });
  t.same(await placeB.blobs.names(), [], 'its recipient wants to be asked');
  t.same(await placeC.blobs.names(), [], 'it is not whispered to this member');
  goOn(false);
  await world.time.settled(offering);
  await stopAll(a, b, c);
});
