import {
  BLOCK_BYTES,
  type ChannelFrame,
  concatBytes,
  LEAVES_PER_FRAME_MAX,
  merkleTree,
  utf8,
  verifyMerkleProof,
} from '@rockpool/protocol';
import t from 'tap';
import { provenLeaves } from '../../src/blocks/files/leaf-requests.ts';
import {
  FOLDER_ALIGNED_BYTES,
  PREFETCH_BYTES_MIN,
  SOURCE_SILENCE_MS,
} from '../../src/blocks/limits.ts';
import { type FileSource, packFolder } from '../../src/index.ts';
import type { Peer } from '../../src/net/mesh/peer.ts';
import { join, userOf } from '../../testing/conversation.ts';
import { FakeLinks } from '../../testing/fake-links.ts';
import { contentHash, hashOf, offer, requestsTo, untilComplete } from '../../testing/files.ts';
import { fileOf, stopAll, type TestClient, TestWorld, twoInAPool } from '../../testing/index.ts';
import { randomBytes } from '../../testing/test-seed.ts';

const BLOCKS = 24;
const FIRST = randomBytes(BLOCKS * BLOCK_BYTES - 1_000);
const SECOND = withChanged(FIRST, 10);
/** Requested while the leaves are on their way. */
const EARLY_BLOCKS_MAX = 4;

function withChanged(content: Uint8Array, block: number): Uint8Array {
  const changed = Uint8Array.from(content);
  changed.set(randomBytes(16), block * BLOCK_BYTES + 7);
  return changed;
}

function folderOf(files: Iterable<readonly [string, Uint8Array]>): FileSource {
  const members = Array.from(files, ([path, content]) => {
    return { ...fileOf(path, content), path: utf8(path), kind: 'file' as const, modifiedMs: 0 };
  });
  const archive = packFolder('Work', members);
  if (!archive.ok) throw new Error(archive.error.code);
  return archive.value;
}

/** Two members on a link of 100 Mbit/s. `send` checks what arrives, and returns the blocks that were requested. */
async function pair(world = new TestWorld()) {
  const links = new FakeLinks();
  Object.assign(links, { delayMs: 10, connectionRate: 12_500_000 });
  world.peers.links = links;
  const two = await twoInAPool(world);
  const { a, b } = two;
  const requests = requestsTo(a);
  const send = async (content: FileSource | Uint8Array, options = {}) => {
    const source = content instanceof Uint8Array ? fileOf('data', content) : content;
    const before = requests.length;
    links.bytesSentBy.clear();
    const { entryId } = await a.succeeds(a.rockpool.offerFile(a.pool.id, source, options));
    await untilComplete(b, entryId);
    const isSame = (await contentHash(b, entryId)) === hashOf(await source.read(0, source.size));
    if (!isSame) throw new Error('other content has arrived');
    return requests.slice(before);
  };
  return { ...two, send, bytesSent: () => links.bytesSentBy.get(a.tab) ?? 0 };
}

/** Replaces the frames that reach a device; undefined drops one. */
function changeFrames(
  { engine }: TestClient,
  change: (frame: ChannelFrame, peer: Peer) => ChannelFrame | undefined,
): void {
  const { exchange } = engine.swarm;
  const onFrame = exchange.onFrame.bind(exchange);
  exchange.onFrame = (peer, frame, via) => {
    const changed = change(frame, peer);
    if (changed !== undefined) onFrame(peer, changed, via);
  };
}

t.test('[FILE-15] only the right leaves of each frame are accepted, and give proofs', async (t) => {
  for (const blocks of [2, 1023, 1024, 1025, 2048, 2500]) {
    const all = Array.from({ length: blocks }, () => randomBytes(32));
    const tree = merkleTree(all);
    const file = { root: tree.root, blocks };
    for (let from = 0; from < blocks; from += LEAVES_PER_FRAME_MAX) {
      const some = all.slice(from, from + LEAVES_PER_FRAME_MAX);
      const [leaves, hashes, last] = [concatBytes(...some), tree.proof(from), some.length - 1];
      const proof = provenLeaves(file, from, { leaves, hashes })?.proof(last) ?? [];
      t.ok(verifyMerkleProof(some[last]!, from + last, blocks, proof, tree.root));
      for (const wrong of [leaves.with(5, ~leaves[5]!), leaves.subarray(32), leaves.subarray(1)])
        t.equal(provenLeaves(file, from, { leaves: wrong, hashes }), undefined);
    }
  }
});

t.test('of a file with one changed block, little more than that block is fetched', async (t) => {
  const { a, b, send } = await pair();
  t.equal(new Set(await send(FIRST)).size, BLOCKS);
  const requests = await send(SECOND);
  t.ok(requests.includes(10) && requests.length <= 1 + EARLY_BLOCKS_MAX, requests.join());
  await stopAll(a, b);
});

t.test('a folder with a changed, an added and a removed file sends a few percent', async (t) => {
  const { a, b, send, bytesSent } = await pair();
  const files = Array.from({ length: 300 }, (_, at): [string, Uint8Array] => [
    `d/${at}`,
    randomBytes(at % 15 === 7 ? FOLDER_ALIGNED_BYTES + at : 1_000 + 400 * at),
  ]);
  await send(folderOf(files));
  const whole = bytesSent();
  files.splice(250, 1);
  files.splice(140, 0, ['d/new', randomBytes(30_000)]);
  files[40] = ['d/40', randomBytes(50_000)];
  await send(folderOf(files));
  t.ok(whole > 100e6 && bytesSent() < 0.05 * whole, `${bytesSent()} of ${whole} bytes`);
  await stopAll(a, b);
});

t.test(
  'among small files, a change moves only the blocks up to the next aligned one',
  async (t) => {
    const { a, b, send } = await pair();
    const files = Array.from(
      { length: 1500 },
      (_, at) => [`d/${at}`, randomBytes(20_000)] as const,
    );
    const whole = (await send(folderOf(files))).length;
    const { length } = await send(folderOf(files.slice(1)));
    t.ok(length < whole / 4, `${length} of ${whole} blocks`);
    await stopAll(a, b);
  },
);

t.test('a file is not fetched again inside a folder, nor a file of a folder alone', async (t) => {
  const { a, b, send } = await pair();
  const other = randomBytes(FIRST.length);
  await send(FIRST);
  const inFolder = await send(folderOf(Object.entries({ first: FIRST, other })));
  t.ok(inFolder.length <= BLOCKS + 3 + EARLY_BLOCKS_MAX, inFolder.join());
  const alone = await send(other);
  t.ok(alone.length <= 1 + EARLY_BLOCKS_MAX, alone.join());
  await stopAll(a, b);
});

t.test('a file with nothing to copy takes no longer for the search', async (t) => {
  const took = async (isSearched: boolean) => {
    const { world, a, b, send } = await pair();
    await send(FIRST, isSearched ? {} : { whisperTo: userOf(b) });
    const startedMs = world.time.nowMs();
    await send(randomBytes(FIRST.length));
    const tookMs = world.time.nowMs() - startedMs;
    await stopAll(a, b);
    return tookMs;
  };
  const [without, withSearch] = [await took(false), await took(true)];
  t.ok(withSearch <= 1.01 * without, `${withSearch} ms and ${without} ms`);
});

t.test('the blocks of later frames wait for their leaves, and come if those do not', async (t) => {
  const { a, b, send } = await pair();
  await send(FIRST);
  const asked: number[] = [];
  changeFrames(a, (frame) => {
    if (frame.type !== 'askLeaves') return frame;
    return asked.push(frame.from) === 1 ? frame : undefined;
  });
  const size = (LEAVES_PER_FRAME_MAX + 8) * BLOCK_BYTES;
  const read = async (_offset: number, length: number) => FIRST.subarray(0, length);
  const requests = requestsTo(a);
  const entryId = await offer(a, { name: 'repeated', mediaType: '', size, read });
  await a.until('the second frame is asked for', () => asked.length === 2);
  await a.world.time.pass(SOURCE_SILENCE_MS / 2);
  t.ok(requests.length <= 2 * EARLY_BLOCKS_MAX, requests.join());
  await untilComplete(b, entryId);
  t.same(asked, [0, LEAVES_PER_FRAME_MAX]);
  t.equal(requests.filter((block) => block >= LEAVES_PER_FRAME_MAX).length, 8);
  await stopAll(a, b);
});

t.test('[FILE-14] a block that a source names instead is not fetched if it is here', async (t) => {
  const { world, a, b, send } = await pair();
  await send(FIRST);
  // With a third device, any block is welcome.
  const c = await join(a, world.device());
  await c.succeeds(c.rockpool.setFileSettings({ askAboveBytes: 0 }));
  await world.time.pass(5_000);
  const slowDisk = Promise.withResolvers<void>();
  const first = b.engine.swarm.files()[0]!;
  const read = first.readBlock.bind(first);
  first.readBlock = (block) => slowDisk.promise.then(() => read(block));
  const asked: number[] = [];
  changeFrames(a, (frame, peer) => {
    if (frame.type !== 'request' || peer.user !== userOf(b)) return frame;
    asked.push(frame.block);
    if (frame.block !== 10 || frame.any !== 1) return frame;
    const instead = (10 + asked.length) % BLOCKS;
    peer.send({ type: 'proof', transfer: frame.transfer, instead });
    return undefined;
  });
  const entryId = await offer(a, fileOf('data', SECOND));
  await world.time.pass(2_000);
  t.ok(asked.length <= 2 + EARLY_BLOCKS_MAX, asked.join());
  slowDisk.resolve();
  await untilComplete(b, entryId);
  await stopAll(a, b, c);
});

t.test('[FILE-17] a draft stops if its blocks are here, and goes on if not', async (t) => {
  const { world, a, b, send } = await pair();
  const requests = requestsTo(a);
  /** The number of requests while the file is read slowly. */
  const sendSlowly = async (content: Uint8Array) => {
    const source = fileOf('data', content);
    const end = Promise.withResolvers<void>();
    let isWaiting = false;
    const read = async (offset: number, length: number) => {
      isWaiting = offset >= PREFETCH_BYTES_MIN;
      if (isWaiting) await end.promise;
      return source.read(offset, length);
    };
    const before = requests.length;
    const offering = a.rockpool.offerFile(a.pool.id, { ...source, read });
    await a.until('most is read', () => isWaiting);
    await world.time.pass(5_000);
    const inPrefetch = requests.length - before;
    end.resolve();
    const { entryId } = await a.succeeds(offering);
    await untilComplete(b, entryId);
    t.equal(await contentHash(b, entryId), hashOf(content));
    return { inDraft: inPrefetch, all: requests.length - before };
  };
  await send(FIRST);
  const content = randomBytes(PREFETCH_BYTES_MIN + 1_000);
  t.equal((await sendSlowly(content)).inDraft, 128);
  const { all } = await sendSlowly(concatBytes(content, utf8('more')));
  t.ok(all <= 1 + 2 * EARLY_BLOCKS_MAX, `${all} requests`);
  await stopAll(a, b);
});

t.test('[FILE-15] after wrong leaves or none, the blocks are fetched without delay', async (t) => {
  for (const way of ['wrong', 'none']) {
    const { world, a, b, send } = await pair();
    await send(FIRST);
    let answers = 0;
    changeFrames(b, (frame) => {
      if (frame.type !== 'leaves') return frame;
      answers++;
      // The changed block is said to be one that is here.
      const leaves = frame.leaves.slice().copyWithin(10 * 32, 0, 32);
      return way === 'wrong' ? { ...frame, leaves } : undefined;
    });
    const startedMs = world.time.nowMs();
    t.equal(new Set(await send(SECOND)).size, BLOCKS);
    t.equal(answers, 1, 'the source is not asked again');
    t.ok(world.time.nowMs() - startedMs < SOURCE_SILENCE_MS / 4);
    await stopAll(a, b);
  }
});

t.test('blocks that have changed on the disk are fetched, and the source is kept', async (t) => {
  const { a, b, placeB, send } = await pair();
  await send(FIRST);
  const [blob = ''] = await placeB.blobs.names();
  const damaged = [15, 16, 17, 18];
  for (const block of damaged) await placeB.blobs.write(blob, block * BLOCK_BYTES, randomBytes(16));
  const requests = await send(SECOND);
  t.same(requests.filter((block) => block >= EARLY_BLOCKS_MAX).sort(), [10, ...damaged]);
  await stopAll(a, b);
});

t.test('[FILE-16] blocks of another pool or of a whisper are fetched all the same', async (t) => {
  const { a, b, send } = await pair();
  await send(randomBytes(2 * BLOCK_BYTES));
  await offer(b, fileOf('private', FIRST), b.ownPool.id);
  t.equal(new Set(await send(SECOND)).size, BLOCKS, 'of another pool');
  const whispered = randomBytes(FIRST.length);
  const whisper = { whisperTo: userOf(b) };
  await send(whispered, whisper);
  const again = await send(withChanged(whispered, 9), whisper);
  t.ok(again.length <= 1 + EARLY_BLOCKS_MAX, 'but not for a whisper of the same member');
  t.equal(new Set(await send(withChanged(whispered, 10))).size, BLOCKS, 'of a whisper');
  await stopAll(a, b);
});

t.test(
  '[FILE-15] a device gives the leaves only of files that it serves to the asker',
  async (t) => {
    const { world, a, b, send } = await pair();
    const answers: number[] = [];
    let toA: Peer | undefined;
    changeFrames(b, (frame, peer) => {
      toA = peer;
      if (frame.type === 'leaves') answers[frame.transfer] = frame.leaves.length / 32;
      return frame;
    });
    await send(FIRST);
    await offer(a, fileOf('private', SECOND), a.ownPool.id);
    const [shared, own] = a.engine.swarm.files().map(({ root }) => root);
    const asked = [
      [shared, 0],
      [own, 0],
      [shared, 1],
      [shared, LEAVES_PER_FRAME_MAX],
    ] as const;
    for (const [transfer, [root, from]] of asked.entries())
      toA?.send({ type: 'askLeaves', transfer, root: root!, from });
    await world.time.pass(1_000);
    t.same(answers, [BLOCKS, 0, 0, 0]);
    await stopAll(a, b);
  },
);
