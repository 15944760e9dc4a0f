// What a window can ask about shared folders, answered by devices with real directories.
import { existsSync, mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import fs from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { namesOfConflict } from '@rockpool/client-core/folders';
import type { FolderRequests } from '@rockpool/client-core/window';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { keepChosen } from '../src/agent/chosen-paths.ts';
import type { RequestContext } from '../src/agent/request.ts';
import { countExistingFiles } from '../src/features/shared-folders/requests.ts';
import { nearestOnDisk } from '../src/features/shared-folders/window/places.ts';
import { FOLDER_SCREENS } from '../src/features/shared-folders/window/window-requests.ts';
import { type TestDevice, treeOf } from './kit/folder-devices.ts';
import { binOf, holds, networkFor, pair } from './kit/folder-pair.ts';

type Input<Op extends keyof FolderRequests> = Parameters<FolderRequests[Op]>[0];

/** A window of the device. Its requests are about the only folder there is, unless they name another. */
function windowOf(device: TestDevice) {
  const gone = AbortSignal.timeout(20_000);
  const caller = { gone, sendProgress() {}, read: () => Promise.reject(new Error('unused')) };
  const rockpool = { view: () => ({ pools: [] }) };
  const context = { sharedFolders: device.folders, rockpool, caller, gone } as unknown;
  const askFor = async <Op extends keyof FolderRequests>(op: Op, input: Input<Op>) => {
    const request = FOLDER_SCREENS[op];
    if (request === undefined || request.input(input)) throw new Error('refused');
    return (await request.run(input, context as RequestContext)) as ReturnType<FolderRequests[Op]>;
  };
  const ask = <Op extends keyof FolderRequests>(op: Op, input: Omit<Input<Op>, 'folder'>) => {
    const folder = [...device.folders.joined.keys()][0] ?? device.folders.offered()[0]?.id;
    return askFor(op, { folder, ...input } as Input<Op>);
  };
  return { ask, askFor, choose: (path: string) => keepChosen(caller, path).id };
}

const ALL = { count: 100 };

t.test('a page can name no path outside the folder', async (t) => {
  const { network, a } = await pair(t, { 'd/plan': 'plan' });
  const { ask } = windowOf(a);
  for (const path of ['..', '../device1/d', '/etc', 'd/../..', '.rockpool/bin', 'd//plan', '']) {
    await t.rejects(ask('showFolder', { path }), /refused/, path);
    await t.rejects(ask('restoreInFolder', { path }), /refused/, path);
    await t.rejects(ask('settleConflict', { path, keep: 'copy' }), /refused/, path);
    await t.rejects(ask('folderFiles', { ...ALL, path }), /refused/, path);
  }
  const outside = join(network.directory, 'outside');
  const copy = 'a.x.conflict-1a2b3c4d';
  mkdirSync(outside);
  writeFileSync(join(outside, copy), 'private');
  symlinkSync(outside, a.at('d/link'));
  await network.agree();
  t.strictSame(
    ['d/plan', 'd/gone/too', 'd/link', `d/link/${copy}`].map((it) => nearestOnDisk(a.folder, it)),
    [a.at('d/plan'), a.at('d'), a.at('d'), a.at('d')],
  );
  for (const path of [`d/link/${copy}`, 'd/plan']) {
    await t.rejects(ask('settleConflict', { path, keep: 'original' }), /SHARED_PATH_UNKNOWN/);
  }
  t.strictSame(treeOf(outside), { [copy]: 'private' });
});

t.test(
  'a choice that this window has not made is refused, and so is a name for a folder',
  async (t) => {
    const { a } = await pair(t, { plan: 'plan' });
    const { ask, askFor } = windowOf(a);
    for (const choice of [a.root, windowOf(a).choose(a.root)]) {
      const sharing = { choice, name: 'x', poolId: '', othersOnlyRead: false };
      await t.rejects(askFor('shareFolder', sharing), /WINDOW_CHOICE_UNKNOWN/);
      await t.rejects(askFor('folderPlace', { choice, name: 'x' }), /WINDOW_CHOICE_UNKNOWN/);
      await t.rejects(ask('findFolder', { choice }), /WINDOW_CHOICE_UNKNOWN/);
    }
    for (const folder of ['Test', a.folder.settings.id.slice(0, 8)])
      await t.rejects(askFor('leaveFolder', { folder }), /CHOICE_UNKNOWN/);
    t.ok(a.hasFolder);
  },
);

t.test(
  'a folder is joined below ~/Rockpool whatever its name, and existing files need consent',
  async (t) => {
    const network = networkFor(t);
    network.definition = { ...network.definition, name: '../../up' };
    const home = join(network.directory, 'home');
    const before = process.env['HOME'];
    process.env['HOME'] = home;
    t.teardown(() => void Object.assign(process.env, { HOME: before }));
    const [a, b] = [await network.add(), await network.add()];
    a.write('plan', 'plan');
    await a.join();
    network.connect(a, b);
    const { ask, askFor, choose } = windowOf(b);
    await until('it is offered', () => b.folders.offered().length > 0);
    const { folders } = await askFor('sharedFolders', {});
    t.match(folders, [{ name: '../../up', state: 'offered', people: ['Ada'], here: undefined }]);

    b.write('private', 'private');
    const choice = choose(b.root);
    t.match(await askFor('folderPlace', { choice, name: 'x' }), { directory: b.root, files: 1 });
    t.match(await askFor('folderPlace', { choice, name: 'x', isInside: true }), {
      directory: b.at('x'),
      files: 0,
    });
    await t.rejects(ask('joinFolder', { choice, sharesExisting: false }), /NOT_EMPTY/);
    await ask('joinFolder', { sharesExisting: false });
    const directory = join(home, 'Rockpool', '__.._up');
    await until('the file arrives', () => existsSync(join(directory, 'plan')));
    const next = await askFor('folderPlace', { name: '../../up' });
    t.match(next.directory, /\(2\)/, 'a namesake gets another directory');
  },
);

t.test('existing files are counted below a directory that a listing calls a link', async (t) => {
  const root = t.testdir({
    OneDrive: { one: '', two: '', deeper: { three: '' } },
    link: t.fixture('symlink', 'OneDrive'),
  });
  const { readdir } = fs;
  const likeWindows = async (path: string, options?: { withFileTypes?: boolean }) =>
    (await readdir(path)).map((name) =>
      options?.withFileTypes ? { name, isDirectory: () => false } : name,
    );
  const listWith = (it: unknown) => {
    Object.assign(fs, { readdir: it });
    syncBuiltinESMExports();
  };
  listWith(likeWindows);
  const count = await countExistingFiles(root).finally(() => listWith(readdir));
  t.equal(count, 4, 'a real link counts as one file');
});

t.test(
  'a deleted directory is one row and comes back; a renamed file is not deleted',
  async (t) => {
    const files = { 'd/e/one': '1', 'd/two': '2', old: 'old', gone: 'gone', stays: 'stays' };
    const { network, a } = await pair(t, files);
    const { ask } = windowOf(a);
    rmSync(a.at('d'), { recursive: true });
    rmSync(a.at('gone'));
    renameSync(a.at('old'), a.at('new'));
    await network.agree();
    const deleted = async (words = '') => {
      const { rows } = await ask('folderDeleted', { ...ALL, words });
      return rows.map(({ path, files }) => [path, files]).sort();
    };
    t.strictSame(await deleted(), [
      ['d', 2],
      ['gone', undefined],
    ]);
    t.strictSame(await deleted('E/ONE'), [['d/e/one', undefined]]);
    t.match(await ask('restoreInFolder', { path: 'd' }), { restored: 2 });
    t.match(await network.agree(), { 'd/e/one': '1', 'd/two': '2', gone: undefined });
    t.strictSame(await deleted(), [['gone', undefined]]);
  },
);

t.test('any listed version comes back, and the whole folder as before a change', async (t) => {
  const { network, a, b } = await pair(t, { plan: 'first' });
  const { ask } = windowOf(a);
  for (const [device, text] of [
    [b, 'second'],
    [a, 'the third'],
  ] as const) {
    device.write('plan', text);
    await network.agree();
  }
  const { rows } = await ask('folderVersions', { ...ALL, path: 'plan' });
  t.strictSame(
    rows.map(({ size, isCurrent, isThisDevice }) => [size, isCurrent, isThisDevice]),
    [
      [9, true, true],
      [6, false, false],
      [5, false, true],
    ],
  );
  const moments = await ask('folderMoments', ALL);
  t.equal(moments.total, 2, 'the empty folder is no moment');
  await t.rejects(ask('restoreInFolder', { path: 'plan', hash: '00' }), /SHARED_PATH_UNKNOWN/);
  await ask('restoreInFolder', { path: 'plan', hash: rows[2]?.hash ?? '' });
  t.strictSame(await network.agree(), { plan: 'first' });

  const timeMs = (moments.rows[0]?.timeMs ?? 0) - 1;
  const plan = {
    restored: 1,
    removed: 0,
    unavailable: 0,
    first: [{ path: 'plan', action: 'restored' }],
  };
  t.strictSame(await ask('rewindFolder', { timeMs, isDryRun: true }), plan);
  t.strictSame(await network.agree(), { plan: 'first' });
  await ask('rewindFolder', { timeMs, isDryRun: false });
  t.strictSame(await network.agree(), { plan: 'second' });
});

t.test('lists are cut to the rows that are asked for, with directories first', async (t) => {
  const { a } = await pair(t, { b: '1', A: '2', 'z/deep': '3', c: '4' });
  const { ask } = windowOf(a);
  const files = await ask('folderFiles', { count: 3 });
  t.strictSame([files.rows.map(({ path }) => path), files.total], [['z', 'A', 'b'], 4]);
  t.match(await ask('folderFiles', { ...ALL, words: 'DEE' }), {
    rows: [{ path: 'z/deep' }],
    total: 1,
  });
  const changes = await ask('folderChanges', { count: 1 });
  t.strictSame([changes.rows.length, changes.total], [1, 4]);
  await t.rejects(ask('folderChanges', { count: 1_001 }), /refused/);
});

for (const keep of ['original', 'copy', 'both'] as const) {
  t.test(`a conflict is settled on all devices, keeping ${keep}`, async (t) => {
    const { network, a, b } = await pair(t, { 'plan.v2.txt': 'first' });
    network.cut(a, b);
    for (const device of [a, b]) device.write('plan.v2.txt', device.root);
    await until('both have seen it', () =>
      [a, b].every((it) => it.folder.context.ledger.counts.bytes > 5),
    );
    network.connect(a, b);
    const tree = await network.agree();
    const { ask } = windowOf(a);
    const [conflict] = (await ask('folderConflicts', ALL)).rows;
    const path = conflict?.copy.path ?? '';
    t.equal(conflict?.original?.path, 'plan.v2.txt');
    t.strictSame(
      [conflict?.original?.by?.isThisDevice, conflict?.copy.by?.isThisDevice],
      [tree['plan.v2.txt'] === a.root, tree[path] === a.root],
      'each version names who wrote it',
    );
    const binned = (await binOf(a)).length;
    await ask('settleConflict', { path, keep });
    const wanted = {
      'plan.v2.txt': tree[keep === 'copy' ? path : 'plan.v2.txt'] ?? '',
      ...(keep === 'both' && { [namesOfConflict(path).labelled]: tree[path] ?? '' }),
    };
    for (const device of [a, b]) await holds(device, wanted);
    t.equal((await binOf(a)).length, binned + (keep === 'both' ? 0 : 1), 'nothing is thrown away');
    await network.agree();
    t.equal((await ask('folderConflicts', ALL)).total, 0);
  });
}

t.test(
  'a window hears of a large deletion, and only an answer to that question counts',
  async (t) => {
    const files = { a: '1', b: '2', c: '3' };
    const { network, a, b } = await pair(t, files);
    const { ask, askFor } = windowOf(a);
    const { digest } = await askFor('sharedFolders', {});
    const next = askFor('sharedFolders', { digest });
    for (const path of Object.keys(files)) rmSync(a.at(path));
    t.not((await next).digest, digest);
    await until('it pauses', () => a.state === 'emptied');
    t.match((await askFor('sharedFolders', {})).folders, [{ here: { question: 'emptied' } }]);
    t.equal((await ask('folderDetails', {})).heldBack.files, 3);
    await t.rejects(ask('answerFolder', { question: 'binFull', how: 'send' }), /UNUSABLE/);
    t.strictSame([a.state, b.tree()], ['emptied', files]);
    await ask('answerFolder', { question: 'emptied', how: 'fetch' });
    t.strictSame(await network.agree(), files);
  },
);

t.test('a version that no connected device has is marked', async (t) => {
  const { network, a, b } = await pair(t, { plan: 'first', 'd/old': 'old', stays: '' });
  a.write('plan', 'second');
  rmSync(a.at('d'), { recursive: true });
  await network.agree();
  const { ask } = windowOf(a);
  const marks = async () => {
    const lists = [
      await ask('folderVersions', { ...ALL, path: 'plan' }),
      await ask('folderDeleted', ALL),
    ];
    return lists.map(({ rows }) => rows.map(({ isGone = false }) => isGone));
  };
  rmSync(a.at('.rockpool/bin'), { recursive: true });
  t.strictSame(await marks(), [[false, false], [false]]);
  await a.limits?.change({ down: 1 });
  b.write('large', 'l'.repeat(600_000));
  await until('a is held up', () => a.folder.context.ledger.lacked.files > 0);
  t.strictSame(await marks(), [[false, false], [false]], 'a limit keeps no list waiting');
  network.cut(a, b);
  t.strictSame(await marks(), [[false, true], [true]]);
});

t.test(
  'a folder shows its size before it is joined, and directories can be left out',
  async (t) => {
    const network = networkFor(t);
    const [a, b] = [await network.add(), await network.add()];
    for (const path of ['Films/long', 'Films/old/short', 'Maps/bay', 'plan']) a.write(path, path);
    await a.join();
    await until('it is offered', () => b.folders.offered().length === 1);
    const { ask, choose } = windowOf(b);
    t.strictSame(await ask('previewFolder', {}), {});
    network.connect(a, b);
    await until('it is listed', async () => (await ask('previewFolder', {})).content?.files === 4);
    t.strictSame((await ask('previewFolder', {})).content, {
      ...{ files: 4, bytes: 37 },
      directories: [
        { path: 'Films', files: 2, bytes: 25 },
        { path: 'Maps', files: 1, bytes: 8 },
      ],
    });
    await ask('joinFolder', { choice: choose(b.root), sharesExisting: false, leftOut: ['Films'] });
    await holds(b, {
      Films: '/',
      'Films/old': '/',
      Maps: '/',
      'Maps/bay': 'Maps/bay',
      plan: 'plan',
    });
    t.match((await ask('folderFiles', { ...ALL, words: 'long' })).rows, [{ isElsewhere: true }]);
    t.strictSame(await ask('folderSpace', {}), {
      here: { files: 2, bytes: 12 },
      leftOut: { files: 2, bytes: 25 },
    });
    await ask('keepInFolder', { isHere: true });
    const whole = await network.agree();
    t.strictSame(await ask('keepInFolder', { path: 'Maps', isHere: false }), { keptFiles: 0 });
    t.strictSame([existsSync(b.at('Maps/bay')), a.tree()], [false, whole]);
    network.cut(a, b);
    await t.rejects(ask('keepInFolder', { isHere: false }), /SHARED_FOLDER_NO_KEEPER/);
  },
);

t.test('a window edits the ignore rules, also those that Notepad has saved', async (t) => {
  const { a, b } = await pair(t, { plan: 'plan' });
  const { ask } = windowOf(a);
  a.write('.rockpool/ignore.txt', '*.old\r\n');
  t.strictSame(await ask('folderIgnoreRules', {}), { text: '*.old\n' });
  await ask('folderIgnoreRules', { text: '*.draft' });
  for (const path of ['a.draft', 'b.old']) a.write(path, path);
  await holds(b, { 'b.old': 'b.old', plan: 'plan' });
  t.strictSame(await ask('folderIgnoreRules', {}), { text: '*.draft' });
});

t.test('a directory that is left out stays so when another device renames it', async (t) => {
  const { a, b } = await pair(t, { 'Photos/old/one': '1', 'Photos/two': '2', plan: 'plan' });
  await windowOf(b).ask('keepInFolder', { path: 'Photos', isHere: false });
  renameSync(a.at('Photos'), a.at('Pictures'));
  await until('b has followed', () => !existsSync(b.at('Photos')) && b.state === 'upToDate');
  t.strictSame(b.tree(), { Pictures: '/', 'Pictures/old': '/', plan: 'plan' });
  renameSync(a.at('Pictures/two'), a.at('two'));
  await until('a file that leaves it comes', () => existsSync(b.at('two')));
});
