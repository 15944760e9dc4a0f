import { mkdtemp, open, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import t from 'tap';
import { fileBlobs } from '../src/platform/adapters/blobs.ts';
import { RESERVE_BYTES } from '../src/platform/adapters/disk-reserve.ts';
import { IDLE_FILES_MAX, OpenFiles } from '../src/platform/adapters/open-files.ts';

const root = t.testdir();
const fresh = () => mkdtemp(join(root, 'blobs-'));
const full = (code: string) => Object.assign(new Error(code), { code });

t.test('a name that is not hex is refused, because it could be a path', async (t) => {
  const blobs = fileBlobs(await fresh());
  for (const name of [
    '..',
    '../a',
    'a/b',
    '/etc/passwd',
    '',
    'a.b',
    'A1',
    'ä',
    '0'.repeat(65),
    'a\0',
  ]) {
    await t.rejects(
      blobs.write(name, 0, Uint8Array.of(1)),
      { name: 'RangeError' },
      `write ${name}`,
    );
    await t.rejects(blobs.read(name, 0, 1), { name: 'RangeError' });
    await t.rejects(blobs.size(name), { name: 'RangeError' });
    await t.rejects(blobs.flush(name), { name: 'RangeError' });
    await t.rejects(blobs.remove(name), { name: 'RangeError' });
  }
});

t.test('files leave the last free space to the store', async (t) => {
  const block = new Uint8Array(2 ** 20);
  let free = RESERVE_BYTES + 20 * block.length;
  const blobs = fileBlobs(await fresh(), {
    freeBytes: async () => free,
    async write(_file, { length }) {
      free -= length;
      return length;
    },
  });
  await Promise.allSettled(Array.from({ length: 30 }, () => blobs.write('a', 0, block)));
  t.ok(free >= RESERVE_BYTES, 'also with many writes at once');
  while (free > RESERVE_BYTES) await blobs.write('a', 0, block);
  await t.rejects(blobs.write('a', 0, block), { name: 'QuotaExceededError' });
  free += block.length;
  await t.resolves(blobs.write('a', 0, block));
  await blobs.close();
});

t.test('a full disk causes the error name that the engine expects', async (t) => {
  const directory = await fresh();
  for (const code of ['ENOSPC', 'EDQUOT']) {
    const blobs = fileBlobs(directory, {
      freeBytes: async () => 2 ** 30,
      write: () => Promise.reject(full(code)),
    });
    t.equal(await blobs.freeBytes(), 2 ** 30);
    await t.rejects(blobs.write('a1', 0, Uint8Array.of(1)), {
      name: 'QuotaExceededError',
      code: 'AGENT_DISK_FULL',
    });
    await blobs.close();
  }
  const broken = fileBlobs(directory, {
    freeBytes: async () => 2 ** 30,
    write: () => Promise.reject(full('EIO')),
  });
  await t.rejects(broken.write('a1', 0, Uint8Array.of(1)), { code: 'EIO' });
  await broken.close();
});

t.test('a partial write is continued', async (t) => {
  const blobs = fileBlobs(await fresh(), {
    freeBytes: async () => 2 ** 30,
    write: async (file, data, position) =>
      (await file.write(data, 0, Math.min(3, data.length), position)).bytesWritten,
  });
  await blobs.write('a1', 1, Uint8Array.of(1, 2, 3, 4, 5, 6, 7));
  t.same([...(await blobs.read('a1', 0, 8))], [0, 1, 2, 3, 4, 5, 6, 7]);
  await blobs.close();
});

t.test('the number of open files is limited', async (t) => {
  const directory = await fresh();
  const files = new OpenFiles();
  const before = (await readdir('/proc/self/fd')).length;
  for (let at = 0; at < 3 * IDLE_FILES_MAX; at++) {
    await files.use(join(directory, String(at)), 'write', (file) => file.write('x'));
  }
  t.ok((await readdir('/proc/self/fd')).length - before <= IDLE_FILES_MAX + 2);
  await files.flush(join(directory, '0'));
  await files.close();
  t.ok((await readdir('/proc/self/fd')).length <= before + 2, 'all are closed at the end');
});

t.test('the free space is that of the file system', async (t) => {
  const blobs = fileBlobs(await fresh());
  t.ok(((await blobs.freeBytes()) ?? 0) > 0);
  await blobs.close();
});

t.test('close() waits for files that are in use', async (t) => {
  const directory = await fresh();
  const files = new OpenFiles();
  const path = join(directory, 'a');
  const { promise: gate, resolve } = Promise.withResolvers<void>();
  const used = files.use(path, 'write', async (file) => {
    await gate;
    await file.write('done');
  });
  const closed = files.close();
  resolve();
  await Promise.all([used, closed]);
  const file = await open(path, 'r');
  t.equal(await file.readFile('utf8'), 'done');
  await file.close();
});
