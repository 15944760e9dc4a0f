// The last copy of a file is hard to lose: by an accident on one device, by a full bin, or while a program has it open.
import { randomBytes } from 'node:crypto';
import {
  appendFileSync,
  closeSync,
  existsSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeSync,
} from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { setTimeout as sleep } from 'node:timers/promises';
import { turnUntil, until } from '@rockpool/system/testing';
import t from 'tap';
import { countsOf, problemsOf } from '../src/features/shared-folders/folder-facts.ts';
import { folderWarnings } from '../src/features/shared-folders/folder-warnings.ts';
import { FREE_BYTES_MIN } from '../src/features/shared-folders/limits.ts';
import type { TestDevice } from './kit/folder-devices.ts';
import { binOf, holds, pair } from './kit/folder-pair.ts';

const PHOTOS = Array.from({ length: 20 }, (_, at) => `photos/${at}`);
const FILES = { ...Object.fromEntries(PHOTOS.map((it) => [it, it])), note: 'note' };
const TREE = { ...FILES, photos: '/' };
const warningsOf = (it: TestDevice) => folderWarnings(it.folders, it.folder).join('\n');

const ACCIDENTS: Record<string, (device: TestDevice) => void> = {
  deleted: (it) => PHOTOS.map((path) => rmSync(it.at(path))),
  overwritten: (it) => PHOTOS.map((path) => it.write(path, `damaged ${path}`)),
  'moved away behind a link': (it) => {
    renameSync(it.at('photos'), `${it.root}.photos`);
    symlinkSync(`${it.root}.photos`, it.at('photos'));
  },
};

for (const [name, happen] of Object.entries(ACCIDENTS)) {
  t.test(`[FOLD-9] most files ${name}: that waits for the person`, async (t) => {
    const { network, a, b } = await pair(t, FILES);
    happen(a);
    await until('a pauses', () => a.state === 'emptied');
    t.match(warningsOf(a), /Test is paused. Many files.*resume \w+ --fetch/);
    await a.start();
    network.connect(a, b);
    await until('it lasts', () => !a.folder.isStarting && countsOf(a.folder).heldBack === 20);
    t.strictSame([a.state, b.tree()], ['emptied', TREE]);
    await a.folder.resume('fetch');
    t.strictSame(await network.agree(), TREE);
    t.equal((await binOf(a)).length, name === 'overwritten' ? 40 : 20, 'nothing is thrown away');

    rmSync(`${a.root}.photos`, { recursive: true, force: true });
    happen(a);
    const wanted = a.tree();
    await until('a pauses again', () => a.state === 'emptied');
    await a.folder.resume('delete');
    t.strictSame(await network.agree(), wanted);
  });
}

for (const other of ['link', 'file']) {
  t.test(`[FOLD-9] held-back edits end when their directory becomes a ${other}`, async (t) => {
    const work = Array.from({ length: 6 }, (_, at) => `work/${at}`);
    const files = { ...FILES, ...Object.fromEntries(work.map((it) => [it, it])) };
    const { network, a } = await pair(t, files);
    const { timing } = a.folder.context;
    const { deletionQuietMs } = timing;
    timing.deletionQuietMs = 60_000;
    for (const path of work) a.write(path, `edited ${path}`);
    await until('they wait', () => a.folder.scanner.losses.overwritten.size > 0);
    renameSync(a.at('work'), `${a.root}.work`);
    if (other === 'link') symlinkSync(`${a.root}.work`, a.at('work'));
    else a.write('work', 'a file');
    const wanted = a.tree();
    await until('that waits too', () => a.folder.scanner.losses.overwritten.has('work'));
    timing.deletionQuietMs = deletionQuietMs;
    await a.folder.scanNow();
    t.strictSame(await network.agree(), wanted);
  });
}

t.test('[FOLD-9] losses that come one by one add up', async (t) => {
  const { a, b } = await pair(t, FILES);
  for (const path of PHOTOS) {
    a.write(path, `damaged ${path}`);
    await until('it is seen', () => a.state === 'emptied' || b.tree()?.[path] !== path);
  }
  t.equal(a.state, 'emptied');
  t.equal(countsOf(a.folder).toldBefore?.files, 10);
});

t.test('renaming all files, or emptying a small folder, needs no answer', async (t) => {
  const { network, a } = await pair(t, FILES);
  renameSync(a.at('photos'), a.at('pictures'));
  t.ok('pictures/19' in (await network.agree()));
  const inbox = await pair(t, { one: '1', two: '2' });
  for (const path of ['one', 'two']) rmSync(inbox.a.at(path));
  t.strictSame(await inbox.network.agree(), {});
});

t.test('[FOLD-15] a busy file pushes only its own versions out of the bin', async (t) => {
  const files = { thesis: 'thesis', draft: 'first', mailbox: randomBytes(30_000) };
  const { network, a, b } = await pair(t, files, { binBytes: 100_000 });
  rmSync(a.at('thesis'));
  for (let count = 0; count < 5; count++) {
    a.write('mailbox', randomBytes(30_000));
    if (count < 2) a.write('draft', `draft ${count}`);
    await network.agree();
  }
  const { bin, stop } = b.folder.context;
  const prune = (limit: number) => b.folder.enqueue(() => bin.prune(limit, 0, stop));
  t.strictSame(await prune(100_000), ['surplus', 'surplus', 'surplus']);
  t.strictSame(await binOf(b), ['draft', 'draft', 'mailbox', 'mailbox', 'thesis']);
  t.strictSame((await prune(5_000)).toSorted(), ['previous', 'previous', 'surplus', 'surplus']);
  t.strictSame(await binOf(b), ['thesis']);
});

t.test('[FOLD-15] a wrong clock empties no bin, and a right one ends the 30 days', async (t) => {
  const { network, a, b } = await pair(t, { thesis: 'thesis', stays: '' });
  rmSync(a.at('thesis'));
  await network.agree();
  for (const days of [-400, 400]) {
    b.clockAheadMs = days * 86_400_000;
    await b.folder.scanNow();
    t.strictSame(await binOf(b), ['thesis']);
  }
  b.folder.context.clock.isRight = () => true;
  await b.folder.scanNow();
  t.strictSame([await binOf(b), await b.folder.context.ledger.batches.replaced()], [[], new Map()]);
});

t.test(
  '[FOLD-15] deletions that the bin cannot keep wait, and nothing leaves it unsaid',
  async (t) => {
    const files = { 'in/film': 'f'.repeat(50_000), 'in/note': 'note', stays: '' };
    const { network, a, b } = await pair(t, files, { binBytes: 20_000 });
    rmSync(a.at('in'), { recursive: true });
    await until('b warns', () => /bin could not keep it.*--delete/.test(warningsOf(b)));
    t.strictSame(Object.keys(b.tree() ?? {}), ['in', 'in/film', 'stays']);
    t.match(problemsOf(b.folder), { length: 1, 0: { path: 'in/film', reason: 'binFull' } });
    await b.folder.resume('delete');
    t.strictSame(await network.agree(), { stays: '' });
    b.clockAheadMs = 61_000;
    await b.folder.scanNow();
    t.strictSame(await binOf(b), ['in/note']);
    t.match(countsOf(b.folder).binLoss, { versions: 1, files: 1 });
    t.match(warningsOf(b), /has lost files from its bin/);
  },
);

t.test('a deleted folder goes once a person has deleted what it waited for', async (t) => {
  const files = { 'in/film': 'f'.repeat(50_000), stays: '' };
  const { network, a, b } = await pair(t, files, { binBytes: 20_000 });
  rmSync(a.at('in'), { recursive: true });
  await until('the film waits', () => b.state === 'incomplete');
  rmSync(b.at('in/film'));
  t.strictSame(await network.agree(), { stays: '' });
});

t.test('on a full disk, the bin makes room for a file', async (t) => {
  const { network, a, b } = await pair(t, { old: 'o'.repeat(40_000), stays: '' });
  rmSync(a.at('old'));
  await network.agree();
  const { tree, bin } = b.folder.context;
  tree.freeBytes = () => FREE_BYTES_MIN + 45_000 - bin.bytes;
  a.write('new', 'n'.repeat(30_000));
  t.strictSame(Object.keys(await network.agree()), ['new', 'stays']);
  t.match(countsOf(b.folder), { binUsedBytes: 0, binLoss: { files: 1 } });
});

t.test('a database is neither sent nor replaced while a program has it open', async (t) => {
  const { network, a, b } = await pair(t, { stays: '' });
  const rowsOf = (path: string) => {
    using database = new DatabaseSync(path);
    return database.prepare('select count(*) as rows from notes').get()?.['rows'];
  };
  const open = (device: TestDevice) => new DatabaseSync(device.at('notes.db'));
  let database = open(a);
  database.exec('pragma journal_mode=wal; create table notes(body); insert into notes values(1)');
  await until(
    'a says so',
    () => problemsOf(a.folder).filter((it) => it.reason === 'inUse').length === 3,
  );
  t.strictSame(b.tree(), { stays: '' });
  database.close();
  await network.agree();

  database = open(a);
  database.exec('insert into notes values(2)');
  const other = open(b);
  other.exec("insert into notes values('by b')");
  other.close();
  await until('the change waits', () => a.folder.puller.problems.get('notes.db') === 'inUse');
  database.exec('insert into notes values(3)');
  database.close();
  const copies = Object.keys(await network.agree()).filter((it) => it.endsWith('.db'));
  t.strictSame(copies.map((it) => rowsOf(b.at(it))).sort(), [2, 3]);
});

t.test('what a program writes to a file that was replaced becomes a conflict copy', async (t) => {
  const { network, a, b } = await pair(t, { log: 'one,' });
  const file = openSync(b.at('log'), 'a');
  a.write('log', 'replaced');
  await network.agree();
  writeSync(file, 'two');
  closeSync(file);
  await b.folder.scanNow();
  t.strictSame(Object.values(await network.agree()).sort(), ['one,two', 'replaced']);
  t.match(warningsOf(a), /has conflict copies/);
});

t.test('a log that never stops growing arrives', async (t) => {
  const { a, b } = await pair(t, {});
  a.folder.context.timing.settleMs = 5_000;
  t.teardown(() => void Object.assign(a.folder.context.timing, { settleMs: 12 }));
  a.write('log', randomBytes(600_000));
  await turnUntil(async () => {
    appendFileSync(a.at('log'), 'a line\n');
    await sleep(1);
    return existsSync(b.at('log'));
  });
  const { size } = statSync(b.at('log'));
  t.ok(size >= 600_000);
  t.ok(readFileSync(b.at('log')).equals(readFileSync(a.at('log')).subarray(0, size)));
});

t.test('a deleted directory goes with its litter, and stays for other ignored files', async (t) => {
  const { a, b } = await pair(t, { 'one/file': '1', 'two/in/file': '2', stays: '' });
  b.write('.rockpool/ignore', '*.o\n');
  for (const path of ['one/.DS_Store', 'two/in/main.o', '~$plan.docx', 'Thumbs.db'])
    b.write(path, '');
  for (const path of ['one', 'two']) rmSync(a.at(path), { recursive: true });
  await holds(b, {
    two: '/',
    'two/in': '/',
    'two/in/main.o': '',
    '~$plan.docx': '',
    'Thumbs.db': '',
    stays: '',
  });
  await until('b rests', () => b.state === 'upToDate');
  t.strictSame(a.tree(), { stays: '' });
});
