import { randomBytes } from 'node:crypto';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { countsOf, pathsOf, problemsOf } from '../src/features/shared-folders/folder-facts.ts';
import { restore } from '../src/features/shared-folders/restore.ts';
import { type TestDevice, treeOf } from './kit/folder-devices.ts';
import { binOf, holds, pair } from './kit/folder-pair.ts';

const BLOCK_BYTES = 256 * 1024;

t.test('[FOLD-7] [FOLD-11] only changed blocks travel, and a rename moves none', async (t) => {
  const content = randomBytes(8 * BLOCK_BYTES + 5);
  const { network, a, b } = await pair(t, { 'in/large': content, empty: '' });
  t.equal(statSync(b.at('empty')).mtimeMs.toFixed(), statSync(a.at('empty')).mtimeMs.toFixed());
  chmodSync(b.at('in/large'), 0o600);
  b.receivedBytes = 0;
  a.write('in/large', content.fill(1, BLOCK_BYTES, BLOCK_BYTES + 10));
  await network.agree();
  t.ok(
    b.receivedBytes > BLOCK_BYTES && b.receivedBytes < BLOCK_BYTES + 2000,
    `${b.receivedBytes} bytes`,
  );
  const { ino, mode } = statSync(b.at('in/large'));
  t.equal(mode & 0o777, 0o600, 'a private file stays private');
  b.receivedBytes = 0;
  renameSync(a.at('in'), a.at('out'));
  t.strictSame(Object.keys(await network.agree()), ['empty', 'out', 'out/large']);
  t.equal(statSync(b.at('out/large')).ino, ino, 'it is the same file');
  t.ok(b.receivedBytes < 2000);
  t.strictSame(await binOf(b), ['in/large'], 'only the replaced version is in the bin');
});

t.test(
  '[FOLD-5] of two changes one becomes a conflict copy, and a change beats a deletion',
  async (t) => {
    const { network, a, b } = await pair(t, { 'plan.txt': 'old', 'in/file': 'old', same: 'old' });
    network.cut(a, b);
    a.write('plan.txt', 'by a');
    b.write('plan.txt', 'by b');
    for (const device of [a, b]) device.write('same', 'new');
    rmSync(a.at('in'), { recursive: true });
    b.write('in/file', 'changed');
    await until('a has told its deletion', () => !a.folder.context.ledger.held('in'));
    network.connect(a, b);
    const { in: _, 'in/file': file, same, ...plans } = await network.agree();
    t.strictSame([file, same, Object.values(plans).sort()], ['changed', 'new', ['by a', 'by b']]);
    t.match(Object.keys(plans), [
      /^plan\.device-[12]-\d{4}-\d\d-\d\d\.conflict-[0-9a-f]{8}\.txt$/,
      'plan.txt',
    ]);
    t.equal(countsOf(a.folder).conflicts, 1);
  },
);

t.test(
  'a later change counts although its time is earlier, and its size and time are the old ones',
  async (t) => {
    const { network, a, b } = await pair(t, { file: 'one' });
    for (const [device, text] of [
      [b, 'two'],
      [b, 'six'],
      [a, 'ten'],
    ] as const) {
      device.write('file', text);
      utimesSync(device.at('file'), 1000, 1000);
      t.strictSame(await network.agree(), { file: text });
    }
  },
);

t.test(
  'deleted files come back from the bin, which keeps the newest within its limit',
  async (t) => {
    const { network, a, b } = await pair(t, { 'in/one': '11111', 'in/two': '22222', stays: '' });
    rmSync(a.at('in'), { recursive: true });
    t.strictSame(await network.agree(), { stays: '' });
    await b.folder.enqueue(() => restore(b.folder.context, 'in', undefined));
    t.strictSame(await network.agree(), {
      in: '/',
      'in/one': '11111',
      'in/two': '22222',
      stays: '',
    });
    a.write('in/one', 'new');
    await network.agree();
    const { bin, stop } = b.folder.context;
    await bin.prune(5_000, 60_000, stop);
    t.equal((await binOf(b)).length, 3, 'what has just come stays');
    await bin.prune(5_000, 0, stop);
    t.strictSame(await binOf(b), ['in/one']);
  },
);

t.test('a device that leaves keeps its files, and catches up when it joins again', async (t) => {
  const { network, a, b } = await pair(t, { one: '1' });
  await b.folders.leave(b.folder);
  a.write('two', '2');
  await b.join();
  b.write('three', '3');
  t.strictSame(await network.agree(), { one: '1', two: '2', three: '3' });
});

t.test('on demand, names come first, and a file that is here follows its changes', async (t) => {
  const { a, b } = await pair(t, {}, { wanted: [] });
  for (const path of ['in/one', 'two']) a.write(path, path);
  await until(
    'the names arrive',
    () => pathsOf(b.folder, '').length === 3 && b.state === 'upToDate',
  );
  t.strictSame(b.tree(), { in: '/' });
  await b.folder.change({ wanted: ['in'] });
  await holds(b, { in: '/', 'in/one': 'in/one' });
  renameSync(a.at('in/one'), a.at('one'));
  await holds(b, { in: '/', one: 'in/one' });
  a.write('one', 'changed');
  await holds(b, { in: '/', one: 'changed' });
});

t.test(
  '[FOLD-9] a directory without its marker, or an emptied one, deletes nothing elsewhere',
  async (t) => {
    const files = { one: '1', two: '2' };
    const { network, a, b } = await pair(t, files);
    renameSync(a.root, `${a.root}.disk`);
    mkdirSync(a.root);
    b.write('three', '3');
    await until('a pauses', () => a.state === 'missing');
    t.strictSame(readdirSync(a.root), [], 'nothing is written to the mount point');
    renameSync(`${a.root}.disk`, a.root);
    const all = { ...files, three: '3' };
    t.strictSame(await network.agree(), all);

    const empty = async () => {
      for (const name of Object.keys(all)) rmSync(a.at(name));
      await until('a pauses', () => a.state === 'emptied');
    };
    await empty();
    a.write('new', '');
    await a.start();
    network.connect(a, b);
    await until('the pause lasts', () => !a.folder.isStarting && a.state === 'emptied');
    rmSync(a.at('new'));
    await a.folder.resume('fetch');
    t.match(await network.agree(), all);

    rmSync(a.root, { recursive: true });
    await until('a pauses', () => a.state === 'missing');
    await t.rejects(a.folder.resume('delete'));
    await a.folder.resume('fetch');
    t.match(await network.agree(), all);

    rmSync(a.at('new'), { force: true });
    await empty();
    await a.folder.resume('delete');
    t.strictSame(await network.agree(), {});
  },
);

t.test('[FOLD-9] a folder that is emptied during a long scan deletes nothing', async (t) => {
  const files = { one: '1', two: '2', three: '3' };
  const { a, b } = await pair(t, files);
  const { record } = a.folder.context;
  a.folder.context.record = async (findings) => {
    for (const name of findings.length > 0 ? ['two', 'three'] : []) rmSync(a.at(name));
    await sleep(4 * a.folder.context.timing.deletionQuietMs);
    await record(findings);
  };
  rmSync(a.at('one'));
  mkdirSync(a.at('.hidden'));
  await until('a pauses', () => a.state === 'emptied');
  await holds(b, { ...files, '.hidden': '/' });
});

t.test(
  '[FOLD-9] after a lost directory is fetched again, old copies replace nothing',
  async (t) => {
    const { network, a } = await pair(t, { file: 'new' });
    renameSync(a.root, `${a.root}.disk`);
    a.write('file', 'from a backup');
    await until('a pauses', () => a.state === 'missing');
    await a.folder.resume('fetch');
    t.strictSame(Object.values(await network.agree()).sort(), ['from a backup', 'new']);
    renameSync(a.root, `${a.root}.below`);
    renameSync(`${a.root}.disk`, a.root);
    await until('the old disk does not pass', () => a.state === 'missing');
  },
);

t.test('a full disk keeps the old version, and the new one comes when there is room', async (t) => {
  const { network, a, b } = await pair(t, { file: 'old' });
  b.freeBytes = 1000;
  a.write('file', 'new');
  await until('b reports it', () => b.state === 'incomplete');
  t.match(
    [problemsOf(b.folder), b.tree()],
    [[{ path: 'file', reason: 'diskFull' }], { file: 'old' }],
  );
  b.freeBytes = undefined;
  b.folder.puller.retry();
  t.strictSame(await network.agree(), { file: 'new' });
});

t.test('the limits of either device hold content back, but no names', async (t) => {
  const { network, a, b } = await pair(t, {});
  for (const [device, direction] of [
    [a, 'up'],
    [b, 'down'],
  ] as const) {
    const minute = (new Date().getHours() * 60 + 120) % 1440;
    await device.limits?.change({ hours: [minute, minute + 1] });
    a.write(direction, randomBytes(3 * BLOCK_BYTES));
    await until('the name arrives', () => countsOf(b.folder).neededFiles === 1);
    await until('b has asked', () => direction === 'down' || b.state === 'incomplete');
    const beganMs = device.limitsClock.nowMs();
    await device.limits?.change({ hours: [0, 1440], [direction]: 8 * BLOCK_BYTES });
    await until('it arrives', () => existsSync(b.at(direction)));
    const waitedMs = device.limitsClock.nowMs() - beganMs;
    t.ok(waitedMs > 190, `${direction}: two blocks take a quarter of a second`);
    await device.limits?.change({ [direction]: 0 });
    await network.agree();
  }
});

t.test('a download that was killed goes on with the blocks that it has', async (t) => {
  const { network, a, b } = await pair(t, {});
  b.onBulk = () => {
    if (b.receivedBytes > 30 * BLOCK_BYTES) b.kill();
  };
  a.write('large', randomBytes(40 * BLOCK_BYTES));
  await until('b is killed', () => !b.isRunning);
  Object.assign(b, { onBulk: () => {}, receivedBytes: 0 });
  await b.start();
  network.connect(a, b);
  await until('it arrives', () => existsSync(b.at('large')));
  t.ok(readFileSync(b.at('large')).equals(readFileSync(a.at('large'))));
  t.ok(b.receivedBytes < 30 * BLOCK_BYTES, `${b.receivedBytes} bytes`);
});

t.test(
  '[FOLD-8] what is saved at any moment while a file is replaced stays in the folder',
  async (t) => {
    const { network, a, b } = await pair(t, { stays: '' });
    for (let moment = 0, isReached = true; isReached; moment++) {
      const name = `file${moment}`;
      a.write(name, 'old');
      await network.agree();
      let left = moment;
      b.onDisk = (path) => {
        if (path === name && left-- === 0) b.write(name, `saved at ${moment}`);
        return path;
      };
      a.write(name, 'new');
      const texts = Object.values(await network.agree());
      b.onDisk = (path) => path;
      isReached = left < 0;
      if (isReached) t.ok(texts.includes(`saved at ${moment}`), `moment ${moment}`);
    }
  },
);

t.test(
  '[FOLD-10] a file that changes while it is read arrives only as a whole version',
  async (t) => {
    const { network, a, b } = await pair(t, {});
    const versions = new Set<string>();
    let left = 6;
    const write = () => {
      const text = `${left}`.repeat(3 * BLOCK_BYTES);
      versions.add(text);
      a.write('file', text);
    };
    let calls = 0;
    a.onDisk = (path) => {
      if (path === 'file' && ++calls % 5 === 0 && left-- > 0) write();
      return path;
    };
    let isWhole = true;
    b.onDisk = (path) => {
      if (existsSync(b.at('file'))) isWhole &&= versions.has(readFileSync(b.at('file'), 'latin1'));
      return path;
    };
    write();
    await network.agree();
    t.ok(isWhole && versions.size > 2);
  },
);

/** Makes the device's disk find a name in any case and Unicode form, as those of macOS do. */
function ignoreSpelling(device: TestDevice): void {
  const folded = (name: string) => name.normalize('NFD').toLowerCase();
  const find = (path: string): string => {
    if (path === '.' || path === '') return '';
    const [parent, name] = [find(dirname(path)), path.split('/').at(-1) ?? ''];
    const isFolder = statSync(device.at(parent), { throwIfNoEntry: false })?.isDirectory();
    const names = isFolder ? readdirSync(device.at(parent)) : [];
    return `${parent}/${names.find((it) => folded(it) === folded(name)) ?? name}`;
  };
  device.onDisk = (path) => find(path).slice(1);
}

t.test(
  'where case and Unicode form are ignored, a second spelling is reported and harms nothing',
  async (t) => {
    const { network, a, b } = await pair(t, { readme: 'small', 'in/x': 'x', '\u00e9': 'composed' });
    ignoreSpelling(b);
    renameSync(a.at('in'), a.at('In'));
    renameSync(a.at('readme'), a.at('Readme'));
    const before = await network.agree();
    t.strictSame(Object.keys(before), ['In', 'In/x', 'Readme', '\u00e9']);
    const twins = { README: 'large', 'IN/y': 'y', 'e\u0301': 'decomposed' };
    for (const [path, text] of Object.entries(twins)) a.write(path, text);
    await until(
      'b reports them',
      () => b.state === 'incomplete' && problemsOf(b.folder).length === 4,
    );
    t.strictSame(b.tree(), before);
    t.strictSame(treeOf(a.root), { ...before, ...twins, IN: '/' });
    rmSync(a.at('IN'), { recursive: true });
    for (const path of ['Readme', 'e\u0301']) rmSync(a.at(path));
    renameSync(b.at('In/x'), b.at('In/X'));
    t.strictSame(await network.agree(), {
      In: '/',
      'In/X': 'x',
      README: 'large',
      '\u00e9': 'composed',
    });
  },
);

t.test('[FOLD-8] links travel as links, and nothing is read or written through one', async (t) => {
  const { network, a, b } = await pair(t, { 'in/file': 'inside', stays: '' });
  b.write('../outside/secret', 'secret');
  network.cut(a, b);
  rmSync(b.at('in'), { recursive: true });
  symlinkSync('../outside', b.at('in'));
  symlinkSync('../outside/secret', b.at('link'));
  a.write('in/secret', 'by a');
  network.connect(a, b);
  const tree = await network.agree();
  t.match(tree, { in: '/', 'in/secret': 'by a', link: '-> ../outside/secret' });
  t.ok(Object.values(tree).includes('-> ../outside'), 'the link is a conflict copy');
  t.strictSame(treeOf(b.at('../outside')), { secret: 'secret' });
});

t.test('[CHAT-7] a folder of a private chat is kept from a third person', async (t) => {
  const { network, a, b } = await pair(t, { diary: 'secret' });
  const third = await network.add();
  for (const it of [a, b]) it.thirdPerson = third;
  third.write('planted', 'x');
  await third.join();
  for (const it of [a, b]) network.connect(it, third);
  a.write('later', 'for two');
  await holds(b, { diary: 'secret', later: 'for two' });
  t.equal(third.receivedBytes, 0);
  t.strictSame(third.tree(), { planted: 'x' });
});
