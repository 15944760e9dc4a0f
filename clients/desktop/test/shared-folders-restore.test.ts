// The commands that bring files back or let go of them must lose nothing themselves.
import { renameSync, rmSync } from 'node:fs';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import {
  countsOf,
  devicesOf,
  trackToldBefore,
} from '../src/features/shared-folders/folder-facts.ts';
import { giveUp, restoreFiles } from '../src/features/shared-folders/folder-past.ts';
import { freeFiles } from '../src/features/shared-folders/folder-waits.ts';
import { folderLines } from '../src/features/shared-folders/folder-words.ts';
import type { TestDevice } from './kit/folder-devices.ts';
import { endSpareCopies, pair, taskOf } from './kit/folder-pair.ts';

async function restore(device: TestDevice, path: string): Promise<string> {
  return folderLines(await restoreFiles(taskOf(device), { action: 'restore', path }));
}

/** The bin of a has only the first version of `in/work`, and the last one of `in/other`. */
async function afterWork(test: Parameters<typeof pair>[0]) {
  const devices = await pair(test, { 'in/work': 'first', 'in/other': 'other', stays: '' });
  const { network, a, b } = devices;
  await endSpareCopies(a);
  b.write('in/work', 'second');
  rmSync(b.at('in/other'));
  await network.agree();
  a.write('in/work', 'a day of work');
  await network.agree();
  return devices;
}

t.test('a file that was deleted here a moment ago comes back with its last content', async (t) => {
  const { network, a } = await afterWork(t);
  rmSync(a.at('in/work'));
  t.equal(await restore(a, 'in/work'), 'Restored in/work');
  t.equal((await network.agree())['in/work'], 'a day of work');
});

t.test('a directory comes back from both bins', async (t) => {
  const { network, a } = await afterWork(t);
  rmSync(a.at('in'), { recursive: true });
  await network.agree();
  t.equal(await restore(a, 'in'), 'Restored in/work\nRestored in/other');
  t.match(await network.agree(), { 'in/work': 'a day of work', 'in/other': 'other' });
});

t.test('a file that was renamed does not come back under its former name', async (t) => {
  const { network, a } = await pair(t, { 'in/draft': 'text', 'in/note': 'note', stays: '' });
  renameSync(a.at('in/draft'), a.at('in/final'));
  rmSync(a.at('in/note'));
  await network.agree();
  t.equal(await restore(a, 'in'), 'Restored in/note');
});

t.test('an older version is named as such while the last one is out of reach', async (t) => {
  const { network, a, b } = await afterWork(t);
  network.cut(a, b);
  rmSync(a.at('in/work'));
  t.match(await restore(a, 'in/work'), /a later version is on no connected device/);
  t.equal(a.tree()?.['in/work'], 'first');
});

t.test('[FOLD-14] what was given up becomes a conflict copy if its device returns', async (t) => {
  const { network, a, b } = await pair(t, { report: 'former' });
  await b.limits?.change({ up: 1 });
  const [report, ghost] = ['r'.repeat(100_000), 'g'.repeat(100_000)];
  b.write('report', report);
  b.write('ghost', ghost);
  await until('a knows', () => a.folder.context.ledger.lacked.files === 2);
  await b.stop();
  t.equal(folderLines(await giveUp(taskOf(a), '')), 'Restored report\nRemoved ghost');
  await b.start();
  await b.limits?.change({ up: 0 });
  network.connect(a, b);
  const tree = await network.agree();
  t.strictSame([tree['report'], Object.values(tree).sort()], ['former', ['former', ghost, report]]);
});

t.test('[FOLD-13] a device looks at its disk before it confirms a copy', async (t) => {
  const { a, b } = await pair(t, { 'in/one': '1', 'in/two': '2', 'in/three': '3' });
  b.folder.scanner.watcher.close();
  rmSync(b.at('in'), { recursive: true });
  await t.rejects(freeFiles(taskOf(a), 'in'), { code: 'SHARED_FOLDER_NO_KEEPER' });
  await b.folder.change({ isPaused: true });
  await t.rejects(freeFiles(taskOf(a), 'in'), { code: 'SHARED_FOLDER_NO_KEEPER' });
  t.match(devicesOf(a.folders, a.folder), [{ isConnected: true, isStopped: true }]);
});

t.test('what was sent before a pause stays in the status until it is undone', async (t) => {
  const files = Object.fromEntries(Array.from({ length: 12 }, (_, at) => [`file${at}`, `${at}`]));
  const { network, a, b } = await pair(t, files);
  for (const [path, text] of Object.entries(files)) {
    a.write(path, `damaged ${path}`);
    await until('it is seen', () => a.state === 'emptied' || b.tree()?.[path] !== text);
  }
  trackToldBefore(a.folder);
  await a.folder.resume('fetch');
  await network.agree();
  const timeMs = (countsOf(a.folder).toldBefore?.sinceMs ?? 0) - 1;
  await restoreFiles(taskOf(a), { action: 'restore', timeMs });
  t.strictSame([await network.agree(), countsOf(a.folder).toldBefore], [files, undefined]);
});

t.test('a dry run names the file that a returning directory would replace', async (t) => {
  const { network, a } = await pair(t, { 'name/in': 'in', stays: '' });
  const timeMs = Date.now();
  rmSync(a.at('name'), { recursive: true });
  a.write('name', 'a file');
  await network.agree();
  const request = { action: 'restore', timeMs, isDryRun: true } as const;
  t.equal(folderLines(await restoreFiles(taskOf(a), request)), 'Restored name/in\nRemoved name');
});
