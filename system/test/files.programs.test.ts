// What is decided by the name of the system, for all three on Linux.
import * as fs from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { dataDirectory } from '../src/directories.ts';
import { watchDirectories } from '../src/directory-watcher.ts';
import { markAsDownloaded } from '../src/download-mark.ts';
import { expandWildcards, isInside, isPossiblePath, lastName } from '../src/paths.ts';

t.test('a backslash separates names only on Windows', async (t) => {
  const name = (path: string, on: NodeJS.Platform) => `${lastName(Buffer.from(path), on)}`;
  t.equal(name('C:\\users\\A\\Tax case\\Grüße.bin', 'win32'), 'Grüße.bin');
  t.equal(name('C:report.bin', 'win32'), 'report.bin');
  t.equal(name('C:\\', 'win32'), '');
  t.equal(name('/data/a\\b', 'linux'), 'a\\b');
  const inside = (path: string, top: string, on: NodeJS.Platform) =>
    isInside(Buffer.from(path), Buffer.from(top), on);
  t.ok(inside('C:\\a\\b', 'C:\\a', 'win32') && inside('C:\\a', 'C:\\', 'win32'));
  t.notOk(inside('C:\\ab', 'C:\\a', 'win32') || inside('/a\\b', '/a', 'linux'));
  const paths = ['a/b.txt', 'what?', 'a./b', 'x/NUL.txt', 'a:b'];
  t.same(
    paths.filter((it) => isPossiblePath(it, 'win32')),
    ['a/b.txt'],
  );
  t.same(
    paths.filter((it) => isPossiblePath(it, 'darwin')),
    paths,
  );
});

t.test('wildcards are expanded only on Windows', async (t) => {
  const dir = t.testdir({ 'b.JPG': '', 'a (1).jpg': '', ajpg: '' });
  const found = (pattern: string, on: NodeJS.Platform = 'win32') =>
    expandWildcards([`${dir}/${pattern}`], on).map((it) => it.slice(dir.length + 1));
  t.same(found('*.jpg'), ['a (1).jpg', 'b.JPG']);
  t.same(found('a (?).jpg'), ['a (1).jpg']);
  t.equal(found('*.*').length, 3);
  for (const stays of ['*.png', 'missing/*', '-']) t.same(found(stays), [stays]);
  t.same(found('*.jpg', 'linux'), ['*.jpg']);
});

t.test('data goes where the system expects it, or stays where a release has put it', async (t) => {
  const home = t.testdir({ '.local': { share: { released: {} } } });
  const env = { LOCALAPPDATA: join(home, 'Local') };
  const onWindows = { platform: 'win32', home } as const;
  const share = join(home, '.local', 'share');
  t.equal(dataDirectory('new', env, onWindows), join(home, 'Local', 'new'));
  t.equal(dataDirectory('released', env, onWindows), join(share, 'released'));
  t.equal(dataDirectory('new', { ...env, XDG_DATA_HOME: home }, onWindows), join(home, 'new'));
  t.equal(dataDirectory('new', env, { platform: 'darwin', home }), join(share, 'new'));
});

t.test('a download gets the mark of its system, and keeps its time', async (t) => {
  const dir = t.testdir({ file: 'text' });
  const file = join(dir, 'file');
  fs.writeFileSync(join(dir, 'xattr'), '#!/bin/sh\necho "$@" >>"$0.calls"\n', { mode: 0o755 });
  process.env['PATH'] = `${dir}:${process.env['PATH']}`;
  fs.utimesSync(file, 1000, 2000);
  await markAsDownloaded([file], 'linux');
  t.same(fs.readdirSync(dir).sort(), ['file', 'xattr']);
  await markAsDownloaded([join(dir, 'missing'), file], 'win32');
  t.equal(fs.readFileSync(`${file}:Zone.Identifier`, 'utf8'), '[ZoneTransfer]\r\nZoneId=3\r\n');
  t.equal(fs.statSync(file).mtimeMs, 2_000_000);
  await markAsDownloaded([file], 'darwin');
  const call = fs.readFileSync(join(dir, 'xattr.calls'), 'utf8').replace(/;\w{8};/, ';TIME;');
  t.equal(call, `-w com.apple.quarantine 0081;TIME;Rockpool; ${file}\n`);
});

for (const platform of ['linux', 'win32'] as const) {
  t.test(`on ${platform}, only changes in the chosen directories are reported`, async (t) => {
    const dir = t.testdir({ a: { b: {} }, ignored: {} });
    const seen = new Set<string>();
    const last = Promise.withResolvers<void>();
    const onChanged = (directory: string, name: string | null) => {
      seen.add(`${directory}: ${name}`);
      if (name === 'last') last.resolve();
    };
    const watcher = watchDirectories(dir, onChanged, platform);
    t.teardown(() => watcher.close());
    for (const directory of ['', 'a', 'a/b']) watcher.add(directory);
    for (const path of ['ignored/first', 'a/b/last']) fs.writeFileSync(join(dir, path), '');
    await last.promise;
    t.same([...seen], ['a/b: last']);
  });
}
