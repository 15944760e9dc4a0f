// Deleted values must leave the bytes of the store's files. Those are not compressed, and each test finds its value first.

import { randomBytes } from 'node:crypto';
import { cp, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { openLevelStore } from '@rockpool/storage';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { openDeviceStore, ROW_KIND } from '../src/platform/adapters/store.ts';
import { openDataDirectory } from '../src/platform/data-directory.ts';

/** Snappy would shorten this. */
const SECRET = Buffer.from('swordfish '.repeat(20));
const KEPT = Buffer.from('the header');

async function open(path: string) {
  const store = await openDeviceStore(await openDataDirectory(path), (error) => t.error(error));
  return { rows: store.rows(ROW_KIND.engine), close: () => store.close() };
}

const filesIn = (path: string) => readdir(join(path, 'store'));

async function hasSecret(path: string): Promise<boolean> {
  for (const name of await filesIn(path)) {
    const bytes = await readFile(join(path, 'store', name)).catch((error) => {
      // A compaction has replaced the file, maybe by one that has the value.
      if (error.code === 'ENOENT') return SECRET;
      throw error;
    });
    if (bytes.includes(SECRET)) return true;
  }
  return false;
}

t.test('a value that was still in the log is erased while the store is open', async (t) => {
  const path = t.testdir();
  const { rows, close } = await open(path);
  await rows.write([
    ['a', SECRET],
    ['b', SECRET],
  ]);
  t.ok(await hasSecret(path));
  await rows.write(
    [
      ['a', KEPT],
      ['b', undefined],
    ],
    ['a', 'b'],
  );
  await until(async () => !(await hasSecret(path)));
  t.notOk(await hasSecret(path));
  t.same(await rows.list(''), [['a', new Uint8Array(KEPT)]]);
  await close();
});

t.test('the erasing goes on after a crash', async (t) => {
  const [path, crashed] = [join(t.testdir(), 'running'), join(t.testdirName, 'crashed')];
  const { rows, close } = await open(path);
  await rows.write([['a', SECRET]]);
  await rows.write([['a', KEPT]], ['a']);
  await cp(path, crashed, { recursive: true });
  await close();
  t.same([await hasSecret(path), await hasSecret(crashed)], [false, true]);
  await (await open(crashed)).close();
  t.notOk(await hasSecret(crashed));
});

t.test('values at both ends of a large store are erased without writing it anew', async (t) => {
  const path = t.testdir();
  const keyAt = (at: number) => `row/${String(at).padStart(4, '0')}`;
  const secrets = [3, 797].map(keyAt);
  const filled = await open(path);
  for (let from = 0; from < 800; from += 50) {
    const keys = Array.from({ length: 50 }, (_, at) => keyAt(from + at));
    await filled.rows.write(
      keys.map((key) => [key, secrets.includes(key) ? SECRET : randomBytes(100_000)]),
    );
  }
  await filled.close();
  // LevelDB's own compactions would hide those of the eraser.
  const settled = await openLevelStore(join(path, 'store'), (code) => new Error(code));
  await settled.compact(Uint8Array.of(0), Uint8Array.of(0xff));
  await settled.close();
  const { rows, close } = await open(path);
  const tables = (await filesIn(path)).filter((name) => name.endsWith('.ldb'));
  t.ok(await hasSecret(path));
  await rows.write(
    secrets.map((key) => [key, KEPT]),
    secrets,
  );
  await close();
  t.notOk(await hasSecret(path));
  const left = await filesIn(path);
  const replaced = tables.filter((name) => !left.includes(name)).length;
  t.ok(replaced <= tables.length / 2, `${replaced} of ${tables.length} tables were written anew`);
});
