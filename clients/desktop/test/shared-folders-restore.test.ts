// `restore` without a version brings back the newest one, wherever it is.
import { rmSync } from 'node:fs';
import t from 'tap';
import { restoreFiles } from '../src/agent/folder-past.ts';
import { folderLines } from '../src/cli/folder-words.ts';
import type { TestDevice } from './kit/folder-devices.ts';
import { pair, taskOf } from './kit/folder-pair.ts';

async function restore(device: TestDevice, path: string): Promise<string> {
  return folderLines(
    await restoreFiles(taskOf(device), { op: 'folders', action: 'restore', path }),
  );
}

/** The bin of a has only the first version of `in/work`, and the last one of `in/other`. */
async function afterWork(test: Parameters<typeof pair>[0]) {
  const devices = await pair(test, { 'in/work': 'first', 'in/other': 'other', stays: '' });
  const { network, a, b } = devices;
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

t.test('an older version is named as such while the last one is out of reach', async (t) => {
  const { network, a, b } = await afterWork(t);
  network.cut(a, b);
  rmSync(a.at('in/work'));
  t.match(await restore(a, 'in/work'), /a later version is on no connected device/);
  t.equal(a.tree()?.['in/work'], 'first');
});
