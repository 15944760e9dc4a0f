import { chmod } from 'node:fs/promises';
import { join } from 'node:path';
import t, { type Test } from 'tap';
import { choosePaths, NoChooser } from '../src/chooser.ts';

/** Asks on a system that has only this program. */
async function ask(t: Test, platform: NodeJS.Platform, program: string, script: string) {
  const directory = t.testdir({ [program]: `#!/bin/sh\n${script}\n` });
  await chmod(join(directory, program), 0o700);
  const options = { env: { PATH: directory }, signal: new AbortController().signal };
  return choosePaths({ kind: 'files', title: 'Attach' }, options, platform);
}

t.test('kdialog serves where zenity is missing, and a name may have a line break', async (t) => {
  t.same(await ask(t, 'linux', 'kdialog', "printf '/a\\nb\\n/c\\n'"), ['/a\nb', '/c']);
});

t.test('PowerShell answers in the lines of Windows', async (t) => {
  const script = "printf '%s\\r\\n' 'C:\\one' 'D:\\two'";
  t.same(await ask(t, 'win32', 'powershell', script), ['C:\\one', 'D:\\two']);
});

t.test('a cancelled dialog chooses nothing', async (t) => {
  t.same(await ask(t, 'darwin', 'osascript', 'exit 1'), []);
});

t.test('a dialog that fails is not taken for a cancelled one', async (t) => {
  await t.rejects(ask(t, 'linux', 'zenity', 'exit 3'), { code: 3 });
});

t.test('a PowerShell that fails is not taken for a cancelled dialog', async (t) => {
  await t.rejects(ask(t, 'win32', 'powershell', 'exit 1'), { code: 1 });
});

t.test('a system without a dialog says so', async (t) => {
  t.type(await ask(t, 'linux', 'other', 'exit 0').catch((error) => error), NoChooser);
});
