// A directory that another sync tool has kept, or still keeps, joins a shared folder.
import { cpSync, readdirSync, renameSync, utimesSync } from 'node:fs';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { folderWarnings } from '../src/features/shared-folders/folder-warnings.ts';
import type { TestDevice } from './kit/folder-devices.ts';
import { holds, networkFor, pair } from './kit/folder-pair.ts';

type Files = Record<string, string>;

/** The first device shares its files, and the second joins with its own, which have the same time unless it is given. */
async function joined(test: Parameters<typeof pair>[0], first: Files, second: Files, time = 1e9) {
  const network = networkFor(test);
  const [a, b] = [await network.add(), await network.add()];
  const fill = (device: TestDevice, files: Files, seconds: number) => {
    for (const [path, text] of Object.entries(files)) {
      device.write(path, text);
      utimesSync(device.at(path), 0, seconds);
    }
  };
  fill(a, first, 1e9);
  fill(b, second, time);
  await a.join();
  await until('a has scanned', () => a.state === 'alone');
  await b.join({ isRecovering: true });
  network.connect(a, b);
  return { network, a, b };
}

t.test('what other tools keep for themselves is not shared', async (t) => {
  const theirs = [
    ...['.dropbox', '.dropbox.cache/old/plan', '.stfolder/id', '.stignore', '.stversions/plan~1'],
    ...[
      'in/.syncthing.plan.tmp',
      '.sync_0a1b2c.db-wal',
      '.tmp.drivedownload/1',
      'in/.a.jpg.icloud',
    ],
  ];
  const own = { 'in/plan': 'plan', '.dropboxes': 'mine', '.sync_notes': 'mine' };
  const files = { ...Object.fromEntries(theirs.map((it) => [it, 'theirs'])), ...own };
  const { a, b } = await joined(t, files, {});
  await until('both rest', () => a.state === 'upToDate' && b.state === 'upToDate');
  await holds(b, { in: '/', ...own });
  t.equal(a.folder.context.ledger.counts.files, 3);
});

for (const [age, time] of Object.entries({ older: 0.9e9, 'as old': 1e9, newer: 1.1e9 })) {
  t.test(`[FOLD-4] content wins against a placeholder, if the joiner's is ${age}`, async (t) => {
    const { network } = await joined(t, { one: 'photo', two: '' }, { one: '', two: 'film' }, time);
    t.strictSame(await network.agree(), { one: 'photo', two: 'film' });
  });
}

for (const [first, second] of [
  ['NFC', 'NFD'],
  ['NFD', 'NFC'],
]) {
  t.test(`a name in ${second} joins the same name in ${first}`, async (t) => {
    const spelled = (files: Files, form: string | undefined) =>
      Object.fromEntries(Object.entries(files).map(([path, it]) => [path.normalize(form), it]));
    const both = { 'Verträge/März': 'March' };
    const { network, b } = await joined(
      t,
      spelled(both, first),
      spelled({ ...both, 'Verträge/new': 'new' }, second),
    );
    const all = { Verträge: '/', ...both, 'Verträge/new': 'new' };
    t.strictSame(await network.agree(), spelled(all, first));
    renameSync(b.at('Verträge'.normalize(first)), b.at('Verträge'.normalize(second)));
    const names = Object.keys(await network.agree()).filter((it) => !it.includes('/'));
    t.strictSame(names, ['Verträge'.normalize(second)], "a person's own renaming counts");
  });
}

t.test('[FOLD-12] marks that another tool copies between devices stop neither', async (t) => {
  const network = networkFor(t);
  const [a, b] = [await network.add(), await network.add()];
  const marksOf = (it: TestDevice) =>
    readdirSync(it.at('.rockpool')).filter((name) => /^(state|marker)-/.test(name));
  const mirror = (from: TestDevice, to: TestDevice) => {
    for (const name of marksOf(from))
      cpSync(from.at(`.rockpool/${name}`), to.at(`.rockpool/${name}`), { force: false });
  };
  a.write('one', '1');
  await a.join();
  await until('a has scanned', () => a.state === 'alone');
  mirror(a, b);
  const copied = marksOf(b);
  await b.join({ isRecovering: true });
  network.connect(a, b);
  await network.agree();
  t.strictSame(folderWarnings(b.folders, b.folder), [], 'a copy from before the join is no sign');
  mirror(b, a);
  a.write('two', '2');
  t.strictSame(await network.agree(), { one: '1', two: '2' });
  t.ok(
    copied.every((it) => marksOf(b).includes(it)),
    'the tool would pass on their deletion',
  );
  await a.folder.scanNow();
  t.match(folderWarnings(a.folders, a.folder), [/is also synced by another program/]);
});

t.test('[FOLD-12] a backup from before a move is not taken for another device', async (t) => {
  const { a } = await pair(t, { plan: 'first' });
  const [moved, backup] = [`${a.root}.moved`, `${a.root}.backup`];
  for (const copy of [moved, backup]) cpSync(a.root, copy, { recursive: true });
  await (await a.folders.move(a.folder, moved)).scanNow();
  cpSync(backup, moved, { recursive: true });
  await a.folder.scanNow();
  t.equal(a.state, 'setBack');
});
