// A directory or a store from an earlier time is never taken for the person's changes.
import { cpSync, mkdirSync, renameSync, rmSync, statSync, utimesSync } from 'node:fs';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { continuityOf } from '../src/features/shared-folders/folder-index/continuity.ts';
import type { TestDevice } from './kit/folder-devices.ts';
import { holds, networkFor, pair } from './kit/folder-pair.ts';

const textsOf = (tree: Record<string, string>) => Object.values(tree).sort();
const rests = (device: TestDevice) => until('it rests', () => device.state === 'alone');

for (const what of ['the store', 'the store and the directory'] as const) {
  t.test(`[FOLD-12] an edit stays after ${what} came back from a backup`, async (t) => {
    const { network, a, b } = await pair(t, { plan: 'first', stays: '' });
    // Its clock is no help.
    a.clockAheadMs = -400 * 86_400_000;
    const [store, directory] = [await a.backUpStore(), a.backUpDirectory()];
    for (const text of ['second', 'third']) {
      a.write('plan', text);
      a.write(text, text);
      await network.agree();
    }
    await a.stop();
    await store();
    if (what !== 'the store') directory();
    a.write('plan', 'the newest');
    await a.start();
    await rests(a);
    network.connect(a, b);
    const { second, third, stays, ...plans } = await network.agree();
    t.strictSame([second, third, textsOf(plans)], ['second', 'third', ['the newest', 'third']]);
  });
}

t.test('[FOLD-12] so it does if the backup is from before the first mark', async (t) => {
  const network = networkFor(t);
  const [a, b] = [await network.add(), await network.add()];
  await b.join();
  // Without a pool, the folder takes no turn.
  a.isRemoved = true;
  await a.join();
  const [store, directory] = [await a.backUpStore(), a.backUpDirectory()];
  a.isRemoved = false;
  await a.start();
  a.write('plan', 'forgotten');
  network.connect(a, b);
  await network.agree();
  await a.stop();
  await store();
  directory();
  a.write('plan', 'the newest');
  await a.start();
  await rests(a);
  network.connect(a, b);
  t.strictSame(textsOf(await network.agree()), ['forgotten', 'the newest']);
});

for (const how of [undefined, 'over'] as const) {
  t.test(
    `[FOLD-12] an earlier directory, copied ${how ?? 'in'}, pauses and is mended`,
    async (t) => {
      const { network, a, b } = await pair(t, { plan: 'old', 'in/gone': 'gone', stays: '' });
      const restore = a.backUpDirectory();
      b.write('plan', 'new');
      b.write('added', 'added');
      rmSync(b.at('in'), { recursive: true });
      const newest = await network.agree();
      restore(how);
      a.write('written since', 'by a');
      await until('a pauses', () => a.state === 'setBack');
      await a.start();
      network.connect(a, b);
      await until('the pause lasts', () => a.state === 'setBack');
      t.strictSame(b.tree(), newest);
      await a.folder.resume('fetch');
      t.strictSame(await network.agree(), { ...newest, 'written since': 'by a' });
    },
  );
}

t.test('a person can set all devices back to a restored directory', async (t) => {
  const { network, a, b } = await pair(t, { plan: 'old', stays: '' });
  const restore = a.backUpDirectory();
  for (const path of ['plan', 'added']) b.write(path, 'new');
  await network.agree();
  restore();
  await until('a pauses', () => a.state === 'setBack');
  await a.folder.resume('delete');
  t.strictSame(await network.agree(), { plan: 'old', stays: '' });
});

t.test('[FOLD-12] what an unfinished copy of the directory lacks is not deleted', async (t) => {
  const files = { one: '1', two: '2', three: '3', four: '4' };
  const { network, a, b } = await pair(t, files);
  await a.stop();
  a.backUpDirectory()();
  rmSync(a.at('four'));
  await a.start();
  network.connect(a, b);
  t.strictSame(await network.agree(), files);
  rmSync(a.at('four'));
  t.notOk('four' in (await network.agree()), 'afterwards, deletions count again');
});

t.test('[FOLD-12] the marks tell which side went back', async (t) => {
  const stored = { writer: 1, generation: 5, identity: 'x' };
  const found = (...all: object[]) =>
    continuityOf(
      stored,
      all.map((it) => ({ ...stored, ...it })),
    );
  t.strictSame(
    [found({}), found({ generation: 6 }), found({ generation: 7 }), found({ identity: 'y' })],
    ['unbroken', 'interrupted', 'doubtful', 'doubtful'],
  );
  t.equal(found({ generation: 6, identity: 'y' }), 'doubtful', 'a copy is no crash');
  const setBack = [
    found(),
    found({ generation: 4 }),
    found({ writer: 2 }),
    found({}, { generation: 4 }),
  ];
  t.strictSame(new Set(setBack), new Set(['setBack']));
  const unmarked = { ...stored, generation: 0 };
  t.equal(continuityOf(unmarked, []), 'unmarked', 'as after an update');
  t.equal(continuityOf(unmarked, [{ ...stored, writer: 2 }]), 'doubtful');
});

const BEFORE = { edited: 'old', deleted: 'deleted', stays: '' };
function goOn(device: TestDevice): void {
  device.write('edited', 'new');
  rmSync(device.at('deleted'));
}

t.test('untouched copies follow what has happened while their device had left', async (t) => {
  const { network, a, b } = await pair(t, BEFORE);
  await b.folders.leave(b.folder);
  goOn(a);
  await rests(a);
  await b.join({ isRecovering: true });
  t.strictSame(await network.agree(), { edited: 'new', stays: '' });
});

t.test('so do those that were ignored, and those of a new device', async (t) => {
  const { network, a, b } = await pair(t, BEFORE);
  const c = await network.add();
  for (const [path, text] of Object.entries(BEFORE)) c.write(path, text);
  b.write('.rockpool/ignore', 'edited\ndeleted\n');
  await until('they are ignored', () => !b.folder.context.ledger.held('deleted'));
  goOn(a);
  const { index } = b.folder.context.ledger;
  await until('b knows', () => index.target('deleted')?.kind === 'deleted');
  rmSync(b.at('.rockpool/ignore'));
  await c.join({ isRecovering: true });
  network.connect(a, c);
  t.strictSame(await network.agree(), { edited: 'new', stays: '' });
  c.write('deleted', 'deleted');
  t.ok('deleted' in (await network.agree()), 'a file that is put back later is a new one');
});

t.test('of two files that meet for the first time, the newer one keeps the name', async (t) => {
  const names = Array.from({ length: 8 }, (_, at) => `file${at}`);
  const { network, a } = await pair(t, Object.fromEntries(names.map((it) => [it, `a ${it}`])));
  const c = await network.add();
  for (const [at, name] of names.entries()) {
    c.write(name, `c ${name}`);
    utimesSync(c.at(name), 0, at % 2 === 0 ? 1_600_000_000 : Date.now() / 1000 + 60);
  }
  await c.join({ isRecovering: true });
  network.connect(a, c);
  const tree = await network.agree();
  t.strictSame(names.map((it) => tree[it]?.[0]).join(''), 'acacacac');
  t.equal(Object.keys(tree).length, 16);
  t.match(Object.keys(tree)[1], /^file0\.device-3-2020-09-13\.conflict-[0-9a-f]{8}$/);
});

t.test('a folder moves, or learns where the person has put it', async (t) => {
  const { network, a, b } = await pair(t, { one: '1' });
  const [second, third] = [`${a.root}.second`, `${a.root}.third`];
  const { ino } = statSync(a.at('one'));
  mkdirSync(`${third}/other`, { recursive: true });
  await t.rejects(a.folders.move(a.folder, third), { code: 'SHARED_FOLDER_NOT_MOVED' });
  await t.rejects(a.folders.move(a.folder, a.at('in/side')), /is inside the folder/);
  await a.folders.move(a.folder, second);
  t.equal(statSync(`${second}/one`).ino, ino);
  rmSync(third, { recursive: true });
  cpSync(second, third, { recursive: true, preserveTimestamps: true });
  await a.folders.move(a.folder, third);
  b.write('two', '2');
  renameSync(second, `${second}.unused`);
  await a.folders.move(a.folder, a.root);
  await holds(a, { one: '1', two: '2' });
  t.strictSame(await network.agree(), { one: '1', two: '2' });
});
