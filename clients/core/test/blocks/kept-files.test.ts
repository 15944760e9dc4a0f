// Files found at startup: those of the first version, and those of interrupted runs.

import { createHash } from 'node:crypto';
import {
  BLOCK_BYTES,
  type Bytes,
  encodeCbor,
  merkleTree,
  sha256Bytes,
  toHex,
  utf8,
} from '@rockpool/protocol';
import t from 'tap';
import type { Platform } from '../../src/base/ports.ts';
import { RowWriter } from '../../src/base/store/row-writer.ts';
import { Bitfield } from '../../src/blocks/files/bitfield.ts';
import { HashPages } from '../../src/blocks/files/hash-pages.ts';
import { importFile } from '../../src/blocks/files/import-file.ts';
import type { FileStores } from '../../src/blocks/files/shared-file.ts';
import { loadStoredFiles } from '../../src/blocks/files/stored-files.ts';
import type { FileSource } from '../../src/index.ts';
import { fileOf, MemoryBlobs, MemoryStore } from '../../testing/index.ts';
import { randomBytes } from '../../testing/test-seed.ts';

function imported(platform: Platform, stores: FileStores, source: FileSource) {
  const blob = randomBytes(16).toString('hex');
  return importFile(platform, source, { blob, stores, onStored: undefined });
}

function place() {
  const store = new MemoryStore();
  const blobs = new MemoryBlobs();
  const platform = {
    blobs,
    random: { bytes: (length: number) => new Uint8Array(randomBytes(length)) },
    crypto: { sha256: async (data: Bytes) => createHash('sha256').update(data).digest() },
  } as unknown as Platform;
  const stores = (): FileStores => {
    return { store, blobs, writer: new RowWriter(store), pages: new HashPages(store) };
  };
  return { store, blobs, platform, stores };
}

const BLOCKS = 5_000;
const LEAVES = Array.from({ length: BLOCKS }, (_, i) => sha256Bytes(utf8(`${i}`)));
const TREE = merkleTree(LEAVES);
const SIZE = BLOCKS * BLOCK_BYTES;
const ID = `${toHex(TREE.root)}/${SIZE}`;

/** The row of a file as commit e7a8086 wrote it. */
function earlierRow(bits: Bytes, parts: number): Bytes {
  const who = { users: [randomBytes(32)], pools: [randomBytes(32)] };
  return encodeCbor({
    ...{ v: 1, size: SIZE, blob: 'ab', bits, ...who, parts, wanted: 1, throughServer: 7 },
  });
}

t.test(
  'a complete file of the first version is proven to others, also after a restart',
  async (t) => {
    const { store, blobs, stores } = place();
    await blobs.write('ab', 0, new Uint8Array(1));
    const held = new Bitfield(BLOCKS);
    held.fill();
    store.rows.set(`file/${ID}`, earlierRow(held.bits, 0));
    store.rows.set(`leaves/${ID}`, new Uint8Array(Buffer.concat(LEAVES)));
    for (const run of ['first', 'second']) {
      const [file] = await loadStoredFiles(stores());
      t.equal(file?.complete, true);
      t.equal(file?.servedPools.size, 1);
      for (const block of [0, 4_095, 4_096, BLOCKS - 1]) {
        t.same(await file?.proof(block), TREE.proof(block), `${run} run, block ${block}`);
      }
    }
    t.notOk(store.rows.has(`leaves/${ID}`), 'its hashes have moved');
  },
);

t.test('an incomplete file of the first version is served, and its download resumes', async (t) => {
  const { store, blobs, stores } = place();
  await blobs.write('ab', 0, new Uint8Array(1));
  const held = new Bitfield(BLOCKS);
  const blocks = [3, BLOCKS - 1];
  for (const block of blocks) held.set(block);
  store.rows.set(`file/${ID}`, earlierRow(held.bits, 2));
  for (const [part, block] of blocks.entries()) {
    store.rows.set(`tree/${ID}/${`${part}`.padStart(10, '0')}`, earlierNodes(block));
  }
  for (const run of ['first', 'second']) {
    const [file] = await loadStoredFiles(stores());
    for (const block of blocks) t.same(await file?.proof(block), TREE.proof(block), run);
    t.equal(await file?.proof(100), undefined);
    t.equal(await file?.verifyLeaf(100, LEAVES[99]!, TREE.proof(100)), false);
  }
  t.notOk([...store.rows.keys()].some((key) => key.startsWith('tree/')));
});

/** A leaf and its siblings, each with its range of leaves, from the leaf upwards. */
function earlierNodes(block: number): Bytes {
  const nodes: Buffer[] = [];
  const add = (from: number, to: number, hash: Bytes) => {
    const range = Buffer.alloc(8);
    range.writeUInt32BE(from, 0);
    range.writeUInt32BE(to, 4);
    nodes.push(range, Buffer.from(hash));
  };
  let [from, to] = [0, BLOCKS];
  for (const hash of TREE.proof(block).toReversed()) {
    const middle = from + 2 ** Math.ceil(Math.log2(to - from) - 1);
    if (block < middle) {
      add(middle, to, hash);
      to = middle;
    } else {
      add(from, middle, hash);
      from = middle;
    }
  }
  add(block, block + 1, LEAVES[block]!);
  return new Uint8Array(Buffer.concat(nodes));
}

t.test('a failed import leaves nothing behind', async (t) => {
  const { store, blobs, platform, stores } = place();
  const content = randomBytes(BLOCK_BYTES * 20);
  const source = fileOf('x.bin', content);
  const steps: Readonly<Record<string, () => Promise<unknown>>> = {
    'it cannot be read to its end': async () => {
      const read = async (offset: number, length: number) => {
        if (offset > BLOCK_BYTES * 10) throw new Error('gone');
        return source.read(offset, length);
      };
      await imported(platform, stores(), { ...source, read });
    },
    'it became shorter': () =>
      imported(platform, stores(), { ...source, size: content.length + 1 }),
    'the disk is full': async () => {
      blobs.bytesMax = BLOCK_BYTES * 10;
      await imported(platform, stores(), source).finally(() => {
        blobs.bytesMax = Number.POSITIVE_INFINITY;
      });
    },
    'its hashes cannot be written': async () => {
      const write = store.write.bind(store);
      store.write = async (rows) => {
        if (rows.some(([, row]) => row !== undefined)) throw new Error('full');
        await write(rows);
      };
      await imported(platform, stores(), source).finally(() => {
        store.write = write;
      });
    },
  };
  for (const [name, run] of Object.entries(steps)) {
    await t.rejects(run, name);
    t.same(await blobs.names(), [], name);
    t.same([...store.rows.keys()], [], name);
  }
});

t.test('data of an interrupted import is removed at the next start', async (t) => {
  const { store, blobs, platform, stores } = place();
  // Imported but not saved, as after a power failure before the file's row was written.
  await imported(platform, stores(), fileOf('lost.bin', randomBytes(BLOCK_BYTES * 3)));
  const kept = await imported(platform, stores(), fileOf('kept.bin', randomBytes(BLOCK_BYTES * 3)));
  await kept.save();
  t.equal((await blobs.names()).length, 2);
  const files = await loadStoredFiles(stores());
  t.same(
    files.map(({ id }) => id),
    [kept.id],
  );
  for (let turn = 0; turn < 30; turn++) await new Promise(setImmediate);
  t.same(await blobs.names(), [kept.blob]);
  t.same([...store.rows.keys()].sort(), [
    `file/${kept.id}`,
    `fileUse/${kept.id}`,
    `hashes/${kept.blob}/0000000000`,
  ]);
  store.rows.set(`file/${'ff'.repeat(32)}/1`, Uint8Array.of(1));
  await blobs.write('cd', 0, Uint8Array.of(1));
  await loadStoredFiles(stores());
  for (let turn = 0; turn < 30; turn++) await new Promise(setImmediate);
  t.ok((await blobs.names()).includes('cd'), 'a row that cannot be read may name it');
});

t.test('the pieces of a source are freed only if they are copies', async (t) => {
  const { platform, stores } = place();
  const content = randomBytes(8 * BLOCK_BYTES);
  for (const returnsCopies of [true, false]) {
    const pieces: Bytes[] = [];
    const read = async (offset: number, length: number) => {
      const piece = new Uint8Array(content.subarray(offset, offset + length));
      pieces.push(piece);
      return piece;
    };
    const source = { ...fileOf('a', content), read, returnsCopies };
    const { blob } = await imported(platform, stores(), source);
    t.ok(content.equals(await platform.blobs.read(blob, 0, content.length)));
    t.same(
      pieces.map(({ length }) => length === 0),
      [returnsCopies, returnsCopies],
    );
  }
});
