import { MemoryBlobs } from '@rockpool/client-core';
import t from 'tap';
import {
  LINKED_BYTES_MIN,
  linkedBlobs,
  type StoredOriginal,
  type StoredOriginals,
} from '../src/platform/adapters/linked-blobs.ts';

/** A file that begins with these bytes, and that cannot be read after a change, as in Chromium. */
class LargeFile extends File {
  isChanged = false;

  constructor(lastModified = 1) {
    super([Uint8Array.of(1, 2, 3)], 'film.mov', { lastModified });
    Object.defineProperty(this, 'size', { value: LINKED_BYTES_MIN });
  }

  override slice(start = 0, end = 0): Blob {
    if (this.isChanged) throw new DOMException('changed', 'NotReadableError');
    return new Blob([Uint8Array.of(1, 2, 3).slice(start, end)]);
  }
}

function storageWith(freeBytes: number) {
  return Object.assign(new MemoryBlobs(), {
    freeBytes: async () => freeBytes,
    asFile: async () => undefined,
    close() {},
  });
}

function storedOriginals(): StoredOriginals {
  const all = new Map<string, StoredOriginal>();
  return {
    all: async () => all,
    put: async (name, original) => void all.set(name, original),
    remove: async (name) => void all.delete(name),
  };
}

t.test(
  'a file with a handle is read in place only without room, also by the next page',
  async (t) => {
    const stored = storedOriginals();
    let file: File | undefined = new LargeFile();
    const handle = { getFile: async () => file ?? Promise.reject(new Error('not allowed')) };
    const roomy = await linkedBlobs(storageWith(LINKED_BYTES_MIN), stored);
    t.equal(await roomy.link?.('a1', { content: file, handle }), false);
    const first = await linkedBlobs(storageWith(0), stored);
    t.equal(await first.link?.('a1', { content: file, handle }), true);

    const next = await linkedBlobs(storageWith(0), stored);
    t.same([...(await next.read('a1', 1, 2))], [2, 3]);
    t.equal(await next.size('a1'), LINKED_BYTES_MIN);
    t.equal(await next.asFile('a1'), file);
    file = new LargeFile(2);
    t.equal(await next.size('a1'), undefined, 'it was changed');
    file = undefined;
    t.equal(await next.size('a1'), undefined, 'it was deleted, or may not be read');
    t.equal((await next.read('a1', 0, 1)).length, 0);
    t.same(await next.names?.(), ['a1']);
    await next.remove('a1');
    t.equal((await stored.all()).size, 0);
  },
);

t.test('without a handle that can be stored, a file is copied if it fits', async (t) => {
  const content = new LargeFile();
  const roomy = await linkedBlobs(storageWith(LINKED_BYTES_MIN));
  t.equal(await roomy.link?.('a1', { content, handle: {} }), false);
  t.equal(await roomy.link?.('a2', { content, doesNotFit: true }), true, 'a copy has failed');

  const full = await linkedBlobs(storageWith(LINKED_BYTES_MIN - 1));
  t.equal(await full.link?.('a1', { content: new File(['x'], 'small') }), false);
  t.equal(await full.link?.('a2', { content }), true);
  t.same([...(await full.read('a2', 0, 3))], [1, 2, 3]);
  content.isChanged = true;
  t.equal(await full.size('a2'), undefined);
});

t.test('a folder is lost once one of its files cannot be read', async (t) => {
  const read = async (offset: number, length: number) =>
    offset === 0 ? new Uint8Array(length) : Promise.reject(new Error('changed'));
  const blobs = await linkedBlobs(storageWith(0));
  await blobs.link?.('a1', { content: { size: LINKED_BYTES_MIN, read } });
  t.equal(await blobs.size('a1'), LINKED_BYTES_MIN);
  t.equal((await blobs.read('a1', 512, 1)).length, 0);
  t.equal(await blobs.size('a1'), undefined);
});
