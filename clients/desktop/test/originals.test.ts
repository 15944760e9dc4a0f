// Files and folders that the agent reads in place.

import * as fs from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { changeInWords } from '../src/features/files/offer.ts';
import { fileBlobs } from '../src/platform/adapters/blobs.ts';
import { decodeOriginal, encodeOriginal } from '../src/platform/originals/original.ts';
import { canRead } from '../src/platform/originals/read-original.ts';
import { openFileToSend } from '../src/platform/sending/file-to-send.ts';
import { listFolder } from '../src/platform/sending/list-folder.ts';

const TIME = new Date(1_600_000_000_000);

async function originalAt(path: string) {
  const file = await openFileToSend({ path, location: path });
  await file.close();
  return file.original;
}

/** The clock of a file system moves in steps of some milliseconds. */
function rewriteAndSetTimeBack(path: string): void {
  const before = fs.statSync(path).ctimeMs;
  while (fs.statSync(path).ctimeMs === before) fs.writeFileSync(path, 'CONTENT');
  fs.utimesSync(path, TIME, TIME);
}

t.test('a linked file survives a restart, and stays when its blob is removed', async (t) => {
  const dir = t.testdir({ blobs: {}, 'a.txt': 'content' });
  const path = join(dir, 'a.txt');
  t.equal(await fileBlobs(join(dir, 'blobs')).link?.('ab', await originalAt(path)), true);
  const blobs = fileBlobs(join(dir, 'blobs'));
  t.same([await blobs.names?.(), await blobs.size('ab')], [['ab'], 7]);
  t.equal(Buffer.from(await blobs.read('ab', 3, 100)).toString(), 'tent');
  await blobs.remove('ab');
  t.same([fs.readdirSync(join(dir, 'blobs')), fs.readFileSync(path, 'utf8')], [[], 'content']);
});

const CHANGES: readonly (readonly [string, (path: string) => void])[] = [
  ['became shorter', (path) => fs.truncateSync(path, 3)],
  ['grew', (path) => fs.appendFileSync(path, '!')],
  ['was changed', rewriteAndSetTimeBack],
  ['was moved or deleted', (path) => fs.renameSync(path, `${path}.old`)],
];

for (const [how, change] of CHANGES) {
  t.test(`an original that ${how} has no size, gives no bytes, and is named`, async (t) => {
    const dir = t.testdir({ blobs: {}, box: { 'a.txt': 'content' } });
    const [box, path] = [join(dir, 'box'), join(dir, 'box/a.txt')];
    fs.utimesSync(path, TIME, TIME);
    const folder = await listFolder({ path: box, location: box });
    const originals = Object.entries({ a: await originalAt(path), b: folder.original });
    const blobs = fileBlobs(join(dir, 'blobs'));
    for (const [name, original] of originals) {
      await blobs.link?.(name, original);
      t.ok(await canRead(original));
      t.equal((await blobs.read(name, 0, 10_000)).length, await blobs.size(name));
    }
    change(path);
    for (const [name, original] of originals) {
      t.same([await blobs.size(name), (await blobs.read(name, 0, 10_000)).length], [undefined, 0]);
      t.equal(await changeInWords(original), `${path} ${how}.`);
      t.notOk(await canRead(original));
    }
    t.same((await blobs.names?.())?.toSorted(), ['a', 'b']);
  });
}

t.test('a record keeps the bytes of paths, and a damaged one is refused', async (t) => {
  const path = Buffer.from([0x2f, 0xff, 0x22, 0x80]);
  const member = { path, kind: 'executable', size: 1, modifiedMs: 2, stamp: 's' } as const;
  const record = encodeOriginal({ path, members: [member] });
  t.same(decodeOriginal(record), { path, members: [member] });
  for (let end = 0; end < record.length; end += 7) {
    t.equal(decodeOriginal(record.subarray(0, end)), undefined);
  }
  const blobs = fileBlobs(t.testdir({ 'ab.original': '{"v":1,"path":"/a","members":[[3]]}' }));
  t.same([await blobs.size('ab'), await blobs.names?.()], [undefined, ['ab']]);
});
