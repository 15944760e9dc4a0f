import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { BLOCK_BYTES, concatBytes, utf8 } from '@rockpool/protocol';
import { requirePrograms } from '@rockpool/system/testing';
import fc from 'fast-check';
import t from 'tap';
import { decodeManifest, encodeManifest } from '../../src/blocks/folders/manifest.ts';
import { FOLDER_ALIGNED_BYTES, FOLDER_ENTRIES_MAX } from '../../src/blocks/limits.ts';
import {
  type FolderMember,
  type NameRules,
  openFolder,
  packFolder,
  safePaths,
} from '../../src/index.ts';
import { hashOf, offer, transferOf } from '../../testing/files.ts';
import { fileOf, stopAll, twoInAPool } from '../../testing/index.ts';
import { randomBytes } from '../../testing/test-seed.ts';

requirePrograms({ tar: 'tar', bsdtar: 'libarchive-tools' });

const MODIFIED_MS = 1_700_000_000_000;

function member(path: string, content: Uint8Array, kind: FolderMember['kind'] = 'file') {
  const { size, read } = fileOf(path, content);
  return { path: utf8(path), kind, size, read, modifiedMs: MODIFIED_MS };
}

function packed(members: readonly FolderMember[]) {
  const archive = packFolder('Photos', members);
  if (!archive.ok) throw new Error(archive.error.code);
  return archive.value;
}

const codeOf = async (archive: Uint8Array) => {
  const opened = await openFolder(fileOf('', archive));
  return opened.ok ? 'opened' : opened.error.code;
};

t.test('tar unpacks the archive of a folder, with times and executable bits', async (t) => {
  const long = `${'long/'.repeat(30)}é 🐚.txt`;
  const content = randomBytes(1500);
  const archive = packed([
    member('empty', new Uint8Array(0), 'folder'),
    member('bin/run', utf8('#!/bin/sh'), 'executable'),
    member(long, content),
  ]);
  const cwd = t.testdir();
  execFileSync('tar', ['x'], { cwd, input: await archive.read(0, archive.size) });
  t.same(readFileSync(join(cwd, long)), content);
  t.equal(statSync(join(cwd, long)).mtimeMs, MODIFIED_MS);
  t.equal(statSync(join(cwd, 'bin/run')).mode & 0o100, 0o100);
  t.ok(statSync(join(cwd, 'empty')).isDirectory());
});

t.test('a large file begins with a block, and tar ignores the padding', async (t) => {
  const content = randomBytes(FOLDER_ALIGNED_BYTES);
  const paths = ['plain', `${'long/'.repeat(30)}é`];
  const archive = packed([...paths.map((path) => member(path, content)), member('z', utf8('z'))]);
  const members = await openFolder(archive);
  t.same(members.ok && members.value.map(({ offset }) => offset % BLOCK_BYTES), [0, 0, 512]);
  const cwd = t.testdir();
  execFileSync('tar', ['x'], { cwd, input: await archive.read(0, archive.size) });
  t.same(readdirSync(cwd).sort(), ['long', 'plain', 'z']);
  for (const path of paths) t.equal(hashOf(readFileSync(join(cwd, path))), hashOf(content));
});

/** Some are aligned, and the extended headers of the long ones have every length around the end of a record. */
const BINARY_MEMBERS = Array.from({ length: 60 }, (_, at) => {
  const size = at % 20 === 0 ? FOLDER_ALIGNED_BYTES : at;
  const name = at < 3 ? `caf\xe9${at}` : `${'d'.repeat(200)}/`.repeat(2) + '\xe9'.repeat(50 + at);
  return { ...member('', new Uint8Array(size)), path: Buffer.from(name, 'latin1') };
});

async function bytesOf(members: readonly FolderMember[], marksBinaryPaths?: boolean) {
  const archive = packFolder('Photos', members, { marksBinaryPaths });
  if (!archive.ok) throw new Error(archive.error.code);
  return archive.value.read(0, archive.value.size);
}

t.test('bsdtar and GNU tar unpack names that are not UTF-8', async (t) => {
  const members = BINARY_MEMBERS.slice(0, 3);
  const input = await bytesOf(members, true);
  for (const program of ['bsdtar', 'tar']) {
    const cwd = t.testdir();
    const env = { ...process.env, LC_ALL: 'C.UTF-8' };
    execFileSync(program, ['-xf', '-'], { cwd, input, env, stdio: 'pipe' });
    t.same(
      readdirSync(cwd, 'buffer').sort(Buffer.compare),
      members.map(({ path }) => path),
    );
    for (const { path } of members) rmSync(Buffer.concat([Buffer.from(`${cwd}/`), path]));
  }
});

t.test(
  'marking names moves no entry, and without it the bytes are those of b3f8dd52',
  async (t) => {
    const [marked, plain] = [await bytesOf(BINARY_MEMBERS, true), await bytesOf(BINARY_MEMBERS)];
    t.equal(
      createHash('sha256').update(plain).digest('hex'),
      '9788481a8e404a131cb15bc00339216fc8ab763690722d272af20382c4cb9112',
    );
    t.equal(marked.length, plain.length);
    const list = (input: Uint8Array) =>
      execFileSync('tar', ['-tvRf', '-'], { input, stdio: 'pipe' });
    t.same(list(marked), list(plain));
    const text = [member('\ufeffé\ufffd', utf8('tide'))];
    t.same(await bytesOf(text, true), await bytesOf(text));
  },
);

t.test('alignment adds a few percent to a folder, whatever the size of its files', async (t) => {
  for (const size of [512, 4096, 102_400, 1_024_000, 3_072_000, 5_120_000]) {
    const count = Math.min(50_000, Math.floor(1e9 / size));
    const sized = (at: number) => ({ ...member(`d/${at}`, new Uint8Array(0)), size });
    const members = Array.from({ length: count }, (_, at) => sized(at));
    const bare = count * (512 + size) + (encodeManifest(members)?.length ?? 0);
    const share = packed(members).size / bare - 1;
    t.ok(share > 0.01 && share < 0.045, `${share} for files of ${size} bytes`);
  }
});

t.test('any folder comes back, in whatever slices its archive is read', async (t) => {
  const file = fc.tuple(fc.string({ unit: 'binary', maxLength: 60 }), fc.nat(1500));
  const property = fc.asyncProperty(
    fc.array(file, { maxLength: 8 }),
    fc.integer({ min: 100, max: 3000 }),
    async (files, step) => {
      const members = files.map(([path, size]) => member(path, randomBytes(size)));
      const archive = packed(members);
      const slices: Uint8Array[] = [];
      for (let at = 0; at < archive.size; at += step) slices.push(await archive.read(at, step));
      const whole = concatBytes(...slices);
      const opened = await openFolder(fileOf('', whole));
      const summary = async ({ path, read }: FolderMember) =>
        hashOf(path) + hashOf(await read(0, 9999));
      const all = async (list: readonly FolderMember[]) =>
        (await Promise.all(list.map(summary))).join();
      const isSame = hashOf(whole) === hashOf(await archive.read(0, archive.size));
      return isSame && opened.ok && (await all(opened.value)) === (await all(members));
    },
  );
  await t.resolves(fc.assert(property, { seed: 23 }));
});

t.test('[FILE-11] a manifest that does not fit its archive is refused', async (t) => {
  const file = member('a', randomBytes(10));
  const claim = (size: number) =>
    concatBytes(new Uint8Array(2048), encodeManifest([{ ...file, size }]) ?? new Uint8Array(0));
  t.equal(await codeOf(claim(10)), 'opened');
  t.equal(await codeOf(claim(2 ** 40)), 'FOLDER_DAMAGED');
  t.equal(await codeOf(new Uint8Array(3)), 'FOLDER_DAMAGED');
  t.equal(decodeManifest(new Uint8Array(15 * 1_000_000)), undefined, 'a million entries');
  t.match(packFolder('', Array(FOLDER_ENTRIES_MAX + 1).fill(file)), {
    error: { code: 'FOLDER_TOO_LARGE' },
  });
  t.doesNotThrow(() =>
    fc.assert(
      fc.property(fc.uint8Array(), (bytes) => void decodeManifest(bytes)),
      { seed: 23 },
    ),
  );
});

function saved(rules: NameRules, ...paths: readonly (string | Uint8Array)[]) {
  const entries = paths.map((path) => ({ path: Buffer.from(path), kind: 'file' as const }));
  return safePaths(entries, rules).map(({ names, isRenamed }) => {
    const path = names.map((name) => Buffer.from(name).toString()).join('/');
    return isRenamed ? `${path}!` : path;
  });
}

t.test('[FILE-12] no path leads out of the folder, and each change is marked', async (t) => {
  t.same(saved('linux', '../../x', '/etc/x', 'a/./b', 'a\0\x1b', '.git/C:\\con'), [
    '__/__/x!',
    '_/etc/x!',
    'a/_/b!',
    'a__!',
    '.git/C:\\con',
  ]);
  t.same(saved('portable', '../x', 'C:/x', '..\\x', 'con.txt', 'end. ', '.git/-x'), [
    '_/x!',
    'C_/x!',
    '.._x!',
    '_con.txt!',
    'end!',
    '.git/-x',
  ]);
});

t.test('[FILE-12] a shortened name is neither empty nor reserved', async (t) => {
  const [dots, spaces] = [`${'.'.repeat(300)}${'x'.repeat(20)}`, `con${' '.repeat(300)}x`];
  t.same(saved('portable', `a/${dots}/f`, spaces), ['a/_/f!', '_con!']);
});

t.test('[FILE-12] names that a system takes for the same are numbered', async (t) => {
  const paths = ['caf\u00e9', 'cafe\u0301', 'A/x', 'a/x', 'A/y', 'A', 'A/x'];
  t.same(saved('portable', ...paths), [
    'café',
    'café (2)!',
    'A/x',
    'a (2)/x!',
    'A/y',
    'A (3)!',
    'A/x (2)!',
  ]);
  t.same(saved('linux', ...paths), [...paths.slice(0, 5), 'A (2)!', 'A/x (2)!']);
  const latin1 = Uint8Array.of(0x63, 0xe9);
  t.same(safePaths([{ path: latin1, kind: 'file' }], 'linux')[0]?.names, [latin1]);
  t.same(saved('portable', latin1), ['c\ufffd!']);
  t.equal(new Set(saved('linux', ...Array(20_000).fill('same'))).size, 20_000);
});

t.test('a folder is one entry, and one file comes out of it without the others', async (t) => {
  const { world, a, b } = await twoInAPool();
  await b.succeeds(b.rockpool.setFileSettings({ askAboveBytes: 0 }));
  const contents = Array.from({ length: 1000 }, () => randomBytes(4096));
  const id = await offer(a, packed(contents.map((content, at) => member(`d/${at}`, content))));
  await world.time.until('offered', () => b.files.length > 0);
  t.match(b.files, [{ name: 'Photos.tar', folder: { name: 'Photos', files: 1000 } }]);
  const archive = await b.succeeds(b.rockpool.openFile(b.pool.id, id, { isEarly: true }));
  const members = await b.succeeds(openFolder(archive));
  const content = await world.time.settled(members[500]!.read(0, 4096));
  t.equal(hashOf(content), hashOf(contents[500]!));
  t.ok((transferOf(b, id)?.bytesHeld ?? 0) <= 3 * BLOCK_BYTES);
  await stopAll(a, b);
});
