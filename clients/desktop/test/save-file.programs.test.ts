import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import {
  chmodSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import type { Terminal } from '@rockpool/cli';
import t from 'tap';
import { LiveLine } from '../src/cli/live-line.ts';
import type { AgentTask } from '../src/cli/with-agent.ts';
import { FileSaver } from '../src/features/files/file-saver.ts';
import { canClone, copyDirectly } from '../src/platform/saving/copy-file.ts';
import { type BlobStart, copyEarly } from '../src/platform/saving/early-copy.ts';
import { saveFile } from '../src/platform/saving/save-file.ts';
import { removeLeftovers, temporaryPath } from '../src/platform/saving/temporary-files.ts';

const never = new AbortController().signal;
const options = (directory: string) => ({ directory, signal: never, onBytes: () => {} });

function file(name: string, content: Uint8Array) {
  return {
    name,
    size: content.length,
    read: async (offset: number, length: number) => content.slice(offset, offset + length),
  };
}

t.test('a file is saved completely, with the default permissions', async (t) => {
  const directory = join(t.testdir(), 'new', 'directory');
  const content = new Uint8Array(randomBytes(2_500_000));
  const progress: number[] = [];
  const path = await saveFile(file('a.bin', content), {
    ...options(directory),
    onBytes: (bytes) => void progress.push(bytes),
  });
  t.equal(path, join(directory, 'a.bin'));
  t.ok(readFileSync(path).equals(content));
  t.same(progress, [1_048_576, 2_097_152, 2_500_000]);
  t.equal(statSync(path).mode & 0o777, 0o666 & ~process.umask());
  t.equal(
    (await saveFile(file('', new Uint8Array(0)), options(directory))).endsWith('/file'),
    true,
  );
});

t.test('no existing file is replaced, and no symbolic link is followed', async (t) => {
  const directory = t.testdir({ 'a.txt': 'mine', outside: {} });
  symlinkSync(join(directory, 'outside', 'made'), join(directory, 'a (2).txt'));
  mkdirSync(join(directory, 'a (3).txt'));
  const path = await saveFile(file('a.txt', new Uint8Array([1])), options(directory));
  t.equal(path, join(directory, 'a (4).txt'));
  t.equal(readFileSync(join(directory, 'a.txt'), 'utf8'), 'mine');
  t.ok(lstatSync(join(directory, 'a (2).txt')).isSymbolicLink());
  t.same(readdirSync(join(directory, 'outside')), []);
});

t.test('files with the same name that are saved at once all get their own name', async (t) => {
  const directory = t.testdir();
  const files = Array.from({ length: 8 }, (_, i) => file('a.txt', new Uint8Array([i])));
  const paths = await Promise.all(files.map((each) => saveFile(each, options(directory))));
  t.equal(new Set(paths).size, 8);
  t.equal(readdirSync(directory).length, 8);
});

t.test(
  'a full disk is reported and leaves no incomplete file; saving works after space was freed',
  async (t) => {
    const directory = t.testdir();
    const content = new Uint8Array(randomBytes(3_000_000));
    let full = true;
    const received = {
      ...file('a.bin', content),
      read: async (offset: number, length: number) => {
        if (full && offset > 0) throw Object.assign(new Error('full'), { code: 'ENOSPC' });
        return content.slice(offset, offset + length);
      },
    };
    await t.rejects(saveFile(received, options(directory)), { code: 'SAVE_FULL' });
    t.same(readdirSync(directory), []);
    full = false;
    t.equal(await saveFile(received, options(directory)), join(directory, 'a.bin'));
  },
);

t.test('saving to a file or a read-only directory fails', async (t) => {
  const directory = t.testdir({ closed: {}, plain: 'text' });
  const one = file('a', new Uint8Array([1]));
  await t.rejects(saveFile(one, options(join(directory, 'plain'))), {
    code: 'SAVE_FAILED',
    message: /EEXIST|ENOTDIR/,
  });
  chmodSync(join(directory, 'closed'), 0o500);
  // The superuser may write everywhere.
  const denied = process.getuid?.() === 0 ? '/proc/1' : join(directory, 'closed');
  await t.rejects(saveFile(one, options(denied)), { code: 'SAVE_FAILED' });
});

t.test('an interruption leaves no incomplete file', async (t) => {
  const directory = t.testdir();
  const controller = new AbortController();
  const content = new Uint8Array(3_000_000);
  const saving = saveFile(file('a', content), {
    directory,
    signal: controller.signal,
    onBytes: () => controller.abort(new Error('enough')),
  });
  await t.rejects(saving, { message: 'enough' });
  t.same(readdirSync(directory), []);
});

t.test('a file that is shorter than announced is refused', async (t) => {
  const directory = t.testdir();
  writeFileSync(join(directory, 'keep'), '');
  const short = { ...file('a', new Uint8Array(5)), size: 9 };
  await t.rejects(saveFile(short, options(directory)), { code: 'ENTRY_UNKNOWN' });
  t.same(readdirSync(directory), ['keep']);
});

t.test('only the temporary files of killed commands are removed', async (t) => {
  const directory = t.testdir();
  const dead = spawnSync(process.execPath, ['--version']).pid;
  const running = temporaryPath(directory);
  const left = running.replace(`-${process.pid}-`, `-${dead}-`);
  const elsewhere = left.replace(/rockpool-[0-9a-f]{8}/, 'rockpool-00000000');
  const released = join(directory, '.rockpool-0123456789abcdef.part');
  const [old, mine] = [
    join(directory, '.rockpool-00112233aabbccdd.part'),
    join(directory, 'a.part'),
  ];
  for (const path of [running, left, elsewhere, released, old, mine]) writeFileSync(path, 'half');
  utimesSync(old, 0, 0);
  utimesSync(mine, 0, 0);
  await removeLeftovers(directory);
  const kept = [running, elsewhere, released, mine].map((path) => basename(path));
  t.same(readdirSync(directory).sort(), kept.sort());
  await removeLeftovers(join(directory, 'not there'));
});

t.test('a large blob is copied exactly, and an interruption leaves nothing', async (t) => {
  const directory = t.testdir();
  const content = randomBytes(33 * 1024 * 1024 + 5);
  const path = join(directory, 'blob');
  writeFileSync(path, content, { mode: 0o600 });
  const read = async (offset: number, length: number) => content.subarray(offset, offset + length);
  const file = { name: 'copy', size: content.length, path, read };
  t.ok(readFileSync(await saveFile(file, { directory })).equals(content));
  const signal = AbortSignal.abort();
  await t.rejects(saveFile(file, { directory, signal }), { name: 'AbortError' });
  t.same(readdirSync(directory).sort(), ['blob', 'copy']);
});

t.test('the verified start of a blob is copied early, and saving adds only the rest', async (t) => {
  const MIB = 2 ** 20;
  const root = t.testdir();
  const [path, directory] = [join(root, 'blob'), join(root, 'into')];
  const content = randomBytes(33 * MIB + 5);
  const read = async (offset: number, length: number) => content.subarray(offset, offset + length);
  const whole = { name: 'copy', size: content.length, path, read };
  const copy = (parts: BlobStart[], signal = never) => {
    const verified = async () => {
      const part = parts.shift();
      // What is not verified yet is wrong.
      writeFileSync(path, Buffer.from(content).fill(1, part?.size ?? content.length));
      return part;
    };
    return copyEarly({ directory, size: content.length, verified, enough: never, signal });
  };
  const start = { path, size: 9 * MIB };
  t.equal(await copy([start, { path: `${path}2`, size: 20 * MIB }]), undefined, 'another blob');
  t.equal(await copy([start], AbortSignal.abort()), undefined);
  t.same(readdirSync(directory), []);

  const begun = await copy([start, { path, size: 17 * MIB }]);
  const offsets: number[] = [];
  const onBytes = (bytes: number) => void offsets.push(bytes / MIB);
  t.ok(readFileSync(await saveFile(whole, { directory, begun, onBytes })).equals(content));
  t.same(readdirSync(directory), ['copy']);
  // A file system that clones, or has no direct writes, gets no early copy.
  const copies = await copyDirectly(start, join(root, 'direct'), {}).then(
    () => true,
    () => false,
  );
  if (copies && !(await canClone(path, join(root, 'clone')))) t.same(offsets, [16, 24, 32]);

  const other = { path: join(root, 'other'), blob: { path: `${path}2`, size: 8 * MIB } };
  writeFileSync(other.path, 'of another blob');
  t.ok(readFileSync(await saveFile(whole, { directory, begun: other })).equals(content));
});

t.test('receive skips a file that does not fit, saves the next, and then fails', async (t) => {
  const directory = t.testdir();
  const request = async ({ op }: { op: string }, { entry }: { entry: string }) => {
    if (entry === 'big') throw Object.assign(new Error('full'), { code: 'ENOSPC' });
    return op === 'slice' ? new Uint8Array(3) : null;
  };
  const agent = { dataDirectory: directory, request };
  const task = { agent, signal: new AbortController().signal } as unknown as AgentTask;
  const errors: string[] = [];
  const terminal = { out() {}, error: (text: string) => errors.push(text) } as unknown as Terminal;
  const saver = new FileSaver(task, new LiveLine(terminal), directory, false);
  const pool = { id: 'aa11', name: 'Book club' };
  for (const name of ['big', 'small'])
    await saver.saveOrSkip({ pool, entry: name, name, size: 3, from: 'Ada' });
  t.same(readdirSync(directory), ['small']);
  t.ok(errors.includes(`Not saved: big (3 B) does not fit into ${directory}.`));
  t.throws(() => saver.failIfSkipped(), { code: 'SAVE_FULL' });
});
