// Listing folders to send, and saving received ones, whatever their sender has put into them.

import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { type FileSource, packFolder } from '@rockpool/client-core';
import { requirePrograms } from '@rockpool/system/testing';
import t from 'tap';
import { decodeOriginal, encodeOriginal } from '../src/platform/originals/original.ts';
import { sourceOfOriginal } from '../src/platform/originals/read-original.ts';
import { saveFolder } from '../src/platform/saving/save-folder.ts';
import { membersOf } from '../src/platform/saving/save-part.ts';
import { unpackOrSave } from '../src/platform/saving/unpack.ts';
import { listFolder } from '../src/platform/sending/list-folder.ts';

requirePrograms({ mkfifo: 'coreutils', rm: 'coreutils' });

const latin = (text: string) => Buffer.from(text, 'latin1');
const below = (directory: string) => fs.readdirSync(directory, { recursive: true }).sort();

/** Each file has its own path as its content. */
function archiveOf(...paths: readonly string[]): FileSource {
  const members = paths.map((text) => {
    const path = Buffer.from(text);
    const read = async (offset: number, length: number) => path.subarray(offset, offset + length);
    return { path, kind: 'file', size: path.length, modifiedMs: 0, read } as const;
  });
  const packed = packFolder('box', members);
  if (!packed.ok) throw new Error(packed.error.code);
  return packed.value;
}

t.test(
  'links inside a folder are sent as files; others and special files are skipped',
  async (t) => {
    const dir = t.testdir({ box: { 'a.txt': 'a', sub: {} }, 'box-two': 'secret' });
    const path = join(dir, 'box');
    const links = { in: 'a.txt', loop: '.', none: 'gone', out: '../box-two', self: 'self' };
    for (const [name, target] of Object.entries(links)) fs.symlinkSync(target, join(path, name));
    execFileSync('mkfifo', [join(path, 'pipe')]);
    const { name, original, skipped } = await listFolder({ path, location: path });
    t.equal(name, 'box');
    t.same(
      original.members.map(({ path, kind, size }) => `${path} ${kind} ${size}`),
      ['a.txt file 1', 'in file 1', 'sub folder 0'],
    );
    t.same(
      skipped.map(({ path, reason }) => `${path} ${reason}`),
      [
        'loop is a link to a folder',
        'none is a link to nothing',
        'out is a link out of the folder',
        'pipe is not a regular file',
        'self is a link to nothing',
      ],
    );
  },
);

t.test('many files, and names that are not UTF-8 or differ only in case, are kept', async (t) => {
  const dir = t.testdir({ box: {} });
  const path = join(dir, 'box');
  const many = Array.from({ length: 100 }, (_, at) => `file ${at}`);
  const names = ['caf\xe8', 'caf\xe9', 'A', 'a', '-rf', 'con', '12:30', ...many];
  const pathOf = (folder: string, name: string) =>
    Buffer.concat([Buffer.from(folder), latin(`/${name}`)]);
  for (const name of names) fs.writeFileSync(pathOf(path, name), name.repeat(2000));
  const { original } = await listFolder({ path, location: path });
  const saved = await unpackOrSave(sourceOfOriginal(original, 'box'), 'box', { directory: dir });
  t.same(saved, { path: join(dir, 'box (2)'), files: names.length, renamed: [] });
  const wrong = names.filter(
    (it) => fs.readFileSync(pathOf(saved.path, it), 'utf8') !== it.repeat(2000),
  );
  t.same(wrong, []);
  t.equal(fs.readdirSync(saved.path).length, names.length);
  for (const folder of [path, saved.path]) execFileSync('rm', ['-r', folder]);
});

t.test(
  'a folder that b3f8dd52 reads in place keeps its bytes, and a new one marks its names',
  async (t) => {
    const path = t.testdir();
    const file = Buffer.concat([Buffer.from(path), latin('/caf\xe9')]);
    fs.writeFileSync(file, 'tide');
    const record = encodeOriginal((await listFolder({ path, location: path })).original);
    const { marksBinaryPaths: _, ...released } = JSON.parse(record.toString());
    const isMarked = async (stored: Buffer) => {
      const { read, size } = sourceOfOriginal(decodeOriginal(stored)!, 'box');
      return Buffer.from(await read(0, size)).includes('hdrcharset=BINARY');
    };
    t.equal(await isMarked(record), true);
    t.equal(await isMarked(Buffer.from(JSON.stringify(released))), false);
    fs.rmSync(file);
  },
);

t.test('no path leaves the folder or replaces another, and each change is told', async (t) => {
  const dir = t.testdir({ into: { box: 'mine' } });
  fs.mkdirSync(join(dir, 'into/box (2)'));
  const archive = archiveOf('../../up', '/root', 'twice', 'twice', 'twice/below');
  const { path, renamed } = await unpackOrSave(archive, 'box', { directory: join(dir, 'into') });
  t.equal(path, join(dir, 'into/box (3)'));
  t.same(renamed, [
    { from: '../../up', to: '__/__/up' },
    { from: '/root', to: '_/root' },
    { from: 'twice', to: 'twice (2)' },
    { from: 'twice/below', to: 'twice (3)/below' },
  ]);
  for (const { from, to } of renamed) t.equal(fs.readFileSync(join(path, to), 'utf8'), from);
  t.same(fs.readdirSync(dir), ['into']);
  t.equal(fs.readFileSync(join(dir, 'into/box'), 'utf8'), 'mine');
});

t.test('where case is ignored, names that differ only in case or form are numbered', async (t) => {
  const archive = archiveOf('A.txt', 'a.txt', 'caf\u00e9', 'cafe\u0301', 'C:\\x', 'nul');
  const folder = { name: 'box', archive, members: await membersOf(archive) };
  const { path } = await saveFolder(folder, { directory: t.testdir(), rules: 'portable' });
  t.same(below(path), ['A.txt', 'C__x', '_nul', 'a (2).txt', 'caf\u00e9', 'caf\u00e9 (2)']);
});

t.test('a folder that cannot be unpacked is saved as its archive', async (t) => {
  const directory = t.testdir();
  const million = Buffer.alloc(15_000_008);
  million.writeUInt32BE(15_000_000, 15_000_000);
  million.write('RPF1', 15_000_004);
  const read = async (offset: number, length: number) => million.subarray(offset, offset + length);
  const damaged = { name: 'many.tar', size: million.length, read };
  t.match(await unpackOrSave(damaged, 'many', { directory }), { notUnpacked: 'damaged' });
  const deep = archiveOf(Array.from({ length: 16 }, () => 'x'.repeat(255)).join('/'));
  t.match(await unpackOrSave(deep, 'box', { directory }), { notUnpacked: 'pathsRefused' });
  t.same(below(directory), ['box.tar', 'many.tar']);
});

t.test('a full disk or an interruption leaves nothing of the folder', async (t) => {
  const directory = t.testdir({ 'mine.txt': '' });
  const archive = archiveOf('a/b', 'c');
  const folder = { name: 'box', archive, members: await membersOf(archive) };
  const onBytes = () => {
    throw Object.assign(new Error('no space'), { code: 'ENOSPC' });
  };
  await t.rejects(saveFolder(folder, { directory, onBytes }), { code: 'SAVE_FULL' });
  await t.rejects(saveFolder(folder, { directory, signal: AbortSignal.abort() }), {
    name: 'AbortError',
  });
  t.same(below(directory), ['mine.txt']);
});
