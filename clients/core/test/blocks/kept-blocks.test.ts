// Saving a file's state during a download: a slow write never undoes a later one.

import t from 'tap';
import { RowWriter } from '../../src/base/store/row-writer.ts';
import { HashPages } from '../../src/blocks/files/hash-pages.ts';
import { HashTree } from '../../src/blocks/files/hash-tree.ts';
import { SharedFile } from '../../src/blocks/files/shared-file.ts';
import { HASH_PAGES_CACHED } from '../../src/blocks/limits.ts';
import { MemoryBlobs, MemoryStore } from '../../testing/index.ts';

const TWO_BLOCKS = 300_000;
const hash = (byte: number) => new Uint8Array(32).fill(byte);

t.test('a slow save does not undo a later one', async (t) => {
  const [store, blobs] = [new MemoryStore(), new MemoryBlobs()];
  let turns = 50;
  blobs.flush = async () => {
    const left = turns;
    turns = 1;
    for (let turn = 0; turn < left; turn++) await new Promise((resolve) => setImmediate(resolve));
  };
  const stores = { store, blobs, writer: new RowWriter(store), pages: new HashPages(store) };
  const file = new SharedFile(hash(5), TWO_BLOCKS, 'b10b', stores);
  file.stored.set(0);
  const first = file.save();
  file.stored.set(1);
  await Promise.all([first, file.save()]);
  const [row = ['', hash(0)] as const] = await store.list('file/');
  const again = await SharedFile.restore(row, stores, async () => true);
  t.equal(again?.complete, true);
});

t.test('hashes that are being written are not read from the store', async (t) => {
  const store = new MemoryStore();
  const write = store.write.bind(store);
  let release = () => {};
  const held = new Promise<void>((resolve) => {
    release = resolve;
  });
  store.write = async (rows) => {
    await held;
    await write(rows);
  };
  const pages = new HashPages(store);
  const tree = new HashTree(pages, 'a', 4);
  await tree.addProof(0, hash(1), [hash(2), hash(3)]);
  const saving = tree.save(new RowWriter(store));
  // Use so many other files that no unneeded page stays in memory.
  for (let other = 0; other <= HASH_PAGES_CACHED; other++) {
    await new HashTree(pages, `b${other}`, 2).proof(0);
  }
  t.same(await tree.proof(0), [hash(2), hash(3)]);
  release();
  await saving;
});
