// Shared folders with large files, and what many files cost.

import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, renameSync, rmSync, statSync, truncateSync } from 'node:fs';
import { getHeapStatistics } from 'node:v8';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { LARGE_FILE_BYTES } from '../src/features/shared-folders/limits.ts';
import { releaseMemorySoon, releaseMemoryWhenIdle } from '../src/platform/release-memory.ts';
import type { TestDevice } from './kit/folder-devices.ts';
import { holds, pair } from './kit/folder-pair.ts';

/** The file is a hole, so it takes no space. */
function writeZeros(device: TestDevice, path: string, bytes: number): void {
  device.write('.rockpool/zeros', '');
  truncateSync(device.at('.rockpool/zeros'), bytes);
  renameSync(device.at('.rockpool/zeros'), device.at(path));
}

function arrival(device: TestDevice, path: string): Promise<boolean> {
  return until(`${path} arrives`, () => existsSync(device.at(path)));
}

t.test('garbage is given back to the system once the agent rests', async (t) => {
  const heapMib = () => getHeapStatistics().total_physical_size / 2 ** 20;
  const garbage = Array.from({ length: 16 }, () => new Array<number>(2 ** 20).fill(0));
  const before = heapMib();
  garbage.length = 0;
  releaseMemoryWhenIdle(20);
  await t.resolves(until('the heap shrinks', () => heapMib() < before - 100));
});

t.test('after the start, even a little garbage is given back', async (t) => {
  const heapMib = () => getHeapStatistics().total_physical_size / 2 ** 20;
  const garbage = Array.from({ length: 2 }, () => new Array<number>(2 ** 20).fill(0));
  const before = heapMib();
  garbage.length = 0;
  releaseMemorySoon(0, 20);
  await t.resolves(until('the heap shrinks', () => heapMib() < before - 12));
});

t.test('changes pass a huge file that is being read, in both directions', async (t) => {
  const { a, b } = await pair(t, { old: 'old', stays: '' });
  writeZeros(a, 'huge', 2 ** 39);
  await until('it is being read', () => a.folder.scanner.large.has('huge'));
  a.write('from a', 'a');
  b.write('from b', 'b');
  rmSync(a.at('old'));
  await holds(b, { 'from a': 'a', 'from b': 'b', stays: '' });
  await arrival(a, 'from b');
  t.equal(a.state, 'working');

  writeZeros(a, 'large', LARGE_FILE_BYTES);
  await until('it is read first', () => a.folder.context.ledger.held('large') !== undefined);
  rmSync(a.at('huge'));
  await arrival(b, 'large');
  const { ino } = statSync(b.at('large'));
  renameSync(a.at('large'), a.at('renamed'));
  await arrival(b, 'renamed');
  t.equal(statSync(b.at('renamed')).ino, ino, 'a large file is renamed, and not copied');

  writeZeros(a, 'next', 2 ** 39);
  await until('the next one is being read', () => a.folder.scanner.large.has('next'));
  for (const path of ['next', 'renamed', 'from a', 'from b', 'stays']) rmSync(a.at(path));
  await until('the folder counts as emptied', () => a.state === 'emptied');
  await until('the reading ends', () => !a.folder.scanner.large.isBusy);
});

t.test('a small file passes the blocks of a large one on a slow connection', async (t) => {
  const { a, b } = await pair(t, {});
  await a.limits?.change({ up: 1_000_000 });
  a.write('film', randomBytes(8 * 2 ** 20));
  await until('the film is on its way', () => b.receivedBytes > 300_000);
  const before = b.receivedBytes;
  a.write('note', 'passes');
  await arrival(b, 'note');
  t.equal(readFileSync(b.at('note'), 'utf8'), 'passes');
  t.ok(
    b.receivedBytes - before < 3 * 2 ** 20,
    'the 16 blocks that were asked for did not come first',
  );
});

t.test('empty files count against the limit of the bin', async (t) => {
  const { network, a, b } = await pair(t, { 1: '', 2: '', 3: '', stays: '' });
  for (const path of ['1', '2', '3']) rmSync(a.at(path));
  await network.agree();
  const { bin, stop } = b.folder.context;
  await bin.prune(10_000, 0, stop);
  t.equal((await bin.list('', stop)).length, 2);
});
