// The pool's backup keeps a shared folder when its computers are gone.
import { randomBytes } from 'node:crypto';
import { renameSync } from 'node:fs';
import { join } from 'node:path';
import { fileOf, useRealCryptography } from '@rockpool/client-core/testing';
import t from 'tap';
import { FolderPool, type Member } from './kit/folder-pool.ts';

const DAY_MS = 86_400_000;
const text = (bytes: Buffer) => bytes.toString('latin1');
const stateOf = (it: Member) => it.folders.bundlesOf(it.folder)?.backup.state();

async function withBackup<Name extends string>(
  test: Parameters<typeof FolderPool.of>[0],
  names: readonly [Name, ...Name[]],
) {
  const all = await FolderPool.of(test, names);
  const [{ pool }, { client }] = [all, all[names[0]]];
  await client.succeeds(client.rockpool.setBackup(client.pool.id, true));
  await pool.pass(5_000);
  const { backup } = pool.mailbox;
  const files = () => backup.disk.items.filter((it) => it.kind === 'file' && !it.isDeleted);
  /** Resolves when the backup has all that it can take. */
  const saves = async (it: Member) => {
    await pool.during(it.folder.scanNow());
    await pool.until(
      () => JSON.stringify(stateOf(it)),
      () => {
        const state = stateOf(it);
        it.folders.bundlesOf(it.folder)?.backup.hurry();
        return !it.folder.isBusy && state?.reading === 'done' && (!state.files || !!state.error);
      },
    );
    await pool.pass(1_000);
  };
  const wait = async (days: number) => {
    await pool.only();
    pool.world.time.jump(days * DAY_MS);
  };
  const bytes = () => files().reduce((sum, { data }) => sum + data.length, 0);
  return { ...all, backup, files, bytes, saves, wait };
}

t.test(
  '[FOLD-23] [FOLD-24] [FOLD-26] a folder outlives its computer, its sharer and 60 days',
  async (t) => {
    useRealCryptography(t);
    const { pool, phone, a, backup, files, saves, wait } = await withBackup(t, ['phone', 'a']);
    const { rockpool, pool: view } = phone.client;
    await phone.client.succeeds(
      rockpool.setRules(view.id, { history: 'sinceJoining', keptDays: 1 }),
    );
    const [film, scan] = [randomBytes(5_000_000), randomBytes(400_000)];
    await pool.only(a);
    a.write('secret plan.txt', 'the secret words');
    a.write('films/film', film);
    a.write('empty', '');
    await a.share();
    await saves(a);
    t.strictSame(stateOf(a), { reading: 'done', files: 0, bytes: 0 });
    t.notOk(files().some(({ data }) => Buffer.from(data).includes('secret')));
    t.equal(pool.fileBytes, 0, 'nothing goes to the mailbox too');
    const sharer = a.client.view.me?.userId ?? '';

    await pool.only(phone);
    await phone.add('scan', scan);
    await pool.until('the backup has the scan', () => phone.shown?.waiting === 0);
    await pool.until('the phone keeps no copy', async () => (await phone.storedBytes()) === 0);
    await phone.client.succeeds(phone.client.rockpool.endMembership(view.id, sharer));
    await pool.pass(10_000);
    await wait(60);

    await pool.only(phone);
    const [newPhone, b] = [await pool.add('phone 2'), await pool.add('b')];
    await pool.pass(20_000);
    await pool.only(newPhone);
    const read = () => backup.requests.filter(({ name }) => name === 'read').length;
    await newPhone.lists(['films', 'empty', 'scan', 'secret plan.txt']);
    const before = read();
    t.equal(text(await newPhone.read('secret plan.txt')), 'the secret words');
    t.equal(read() - before, 1, 'a small file takes one request');
    t.ok((await newPhone.read('films/film')).equals(film));
    t.equal((await newPhone.list()).isCurrent, true);

    await pool.only(b);
    await b.join();
    const tree = { 'secret plan.txt': 'the secret words', empty: '', scan: text(scan) };
    await b.holds({ ...tree, films: '/', 'films/film': text(film) });
  },
);

t.test('[FOLD-24] a replacement joins with a rescue copy', async (t) => {
  const { pool, a, b, saves } = await withBackup(t, ['a', 'b']);
  await pool.only(a);
  for (const name of ['same', 'edited', 'deleted']) a.write(name, `old ${name}`);
  await a.share();
  await saves(a);
  a.write('edited', 'new');
  a.remove('deleted');
  await pool.until('the deletion is told', () => a.folder.context.ledger.counts.files === 2);
  await saves(a);

  await pool.only(b);
  for (const name of ['same', 'edited', 'deleted']) b.write(name, `old ${name}`);
  b.write('only here', 'rescued');
  await b.join();
  await b.holds({ same: 'old same', edited: 'new', 'only here': 'rescued' });
});

t.test('[FOLD-23] a folder that exists goes only after its sharer agrees', async (t) => {
  const { pool, a, b, bytes, saves, wait } = await withBackup(t, ['a', 'b']);
  a.write('notes', 'words');
  await a.share({ isBackedUp: false });
  await b.join();
  await b.holds({ notes: 'words' });
  await pool.pass(5_000);
  t.equal(bytes(), 0);
  await t.rejects(b.ask({ action: 'set', folder: 'Club', isBackedUp: true }), /UNUSABLE/);
  await a.ask({ action: 'set', folder: 'Club', isBackedUp: true });
  await saves(a);
  const saved = bytes();
  t.ok(saved > 0);

  await pool.pass(5_000);
  await t.rejects(b.ask({ action: 'set', folder: 'Club', isBackedUp: false }), /UNUSABLE/);
  await a.ask({ action: 'set', folder: 'Club', isBackedUp: false });
  await pool.pass(5_000);
  await wait(29);
  await pool.only(a);
  await pool.pass(10_000);
  t.equal(bytes(), saved, 'a mistake can be undone for 30 days');
  await wait(2);
  await pool.only(a);
  await pool.until('the room is free', () => bytes() === 0);
});

t.test(
  '[BKP-19] [FOLD-25] folders leave room for messages, and say what does not fit',
  async (t) => {
    const { pool, a, phone, backup, bytes, saves, wait } = await withBackup(t, ['a', 'phone']);
    backup.quotas.poolBytes = 5_000_000;
    pool.mailbox.fileBytesMax = 3_000_000;
    await pool.only(a);
    a.write('first', randomBytes(2_000_000));
    a.write('notes', 'old');
    await a.share();
    await saves(a);
    a.write('notes', randomBytes(1_700_000));
    a.write('small', 'words');
    await saves(a);
    t.strictSame(stateOf(a), { reading: 'done', files: 1, bytes: 1_700_000, error: 'noRoom' });
    const { rockpool, pool: view } = a.client;
    await a.client.succeeds(rockpool.offerFile(view.id, fileOf('photo', randomBytes(900_000))));
    await pool.until('the photo is backed up', () => a.client.pool.backup?.files?.length === 1);

    await pool.only(phone);
    await phone.lists(['first', 'notes', 'small']);
    t.equal(text(await phone.read('small')), 'words');
    await t.rejects(phone.read('notes'), /FOLDER_FILE_AWAY/);

    await pool.only(a);
    a.remove('first');
    await pool.until('the deletion is told', () => a.folder.context.ledger.counts.files === 2);
    await saves(a);
    await wait(4);
    await pool.only(a);
    await pool.until(
      'the deleted file has made room',
      () => stateOf(a)?.files === 0 && bytes() < 3e6,
    );

    a.write('film', randomBytes(3_000_000));
    await saves(a);
    t.equal(stateOf(a)?.error, 'tooLarge');
  },
);

t.test('[FOLD-25] old versions stay for 30 days, and small parcels are merged', async (t) => {
  const { pool, a, b, files, bytes, saves, wait } = await withBackup(t, ['a', 'b']);
  await pool.only(a);
  const kept = randomBytes(300_000);
  a.write('kept', kept);
  let last = randomBytes(600_000);
  a.write('edited', last);
  await a.share();
  await saves(a);
  const first = bytes();
  renameSync(join(a.root, 'kept'), join(a.root, 'renamed'));
  await pool.until('it is renamed', () => !a.folder.context.ledger.held('kept'));
  await saves(a);
  t.ok(bytes() < first + 5_000, 'a rename uploads no content');
  for (let edit = 0; edit < 40; edit++) {
    last = randomBytes(20_000);
    a.write('edited', last);
    await saves(a);
  }
  const streams = () => new Set(files().map(({ name }) => `${name}`)).size;
  await pool.until('they are merged', () => streams() <= 32);
  await wait(29);
  await pool.only(a);
  await pool.pass(10_000);
  t.ok(bytes() > 1_700_000);
  await wait(2);
  await pool.only(a);
  await pool.until('only the folder is left', () => bytes() < 1.5 * 320_000);
  await pool.only(b);
  await b.join();
  await b.holds({ renamed: text(kept), edited: text(last) });
});

t.test('[FOLD-25] a computer fills a backup that has lost the folder', async (t) => {
  const { pool, a, b, backup, saves } = await withBackup(t, ['a', 'b']);
  await pool.only(a);
  a.write('notes', 'words');
  await a.share();
  await saves(a);
  await pool.only();
  backup.restore({ ...backup.disk, items: backup.disk.items.filter((it) => it.kind !== 'file') });
  await pool.only(b);
  await b.join();
  await pool.until('b knows that it lacks changes', () => stateOf(b)?.reading === 'missing');
  await pool.only(a);
  await saves(a);
  await pool.pass(5_000);
  await pool.only(b);
  await b.holds({ notes: 'words' });
  await pool.until('nothing is missing', () => stateOf(b)?.reading === 'done');
});

t.test('[FOLD-25] phones keep a folder without any computer, and lose no version', async (t) => {
  const { pool, phone, phone2, saves, b } = await withBackup(t, ['phone', 'phone2', 'b']);
  await pool.only(phone, phone2);
  await phone.client.succeeds(phone.client.rockpool.startFolder(phone.client.pool.id, 'Club'));
  await phone2.lists([]);
  pool.mailbox.backup.state = 'down';
  await phone.add('list.txt', 'one');
  await phone2.add('list.txt', 'two');
  await pool.until('it says why', () => phone.shown?.backupError === 'unreachable');
  t.match(phone.shown, { waiting: 1, waitsIn: 'here' });
  await pool.only();
  pool.mailbox.backup.state = 'up';
  await pool.only(phone, phone2);
  await pool.until(
    'both are saved',
    () => phone.shown?.waiting === 0 && phone2.shown?.waiting === 0,
  );
  await pool.until('both have a name', async () => (await phone.list()).total === 2);
  const paths = (await phone.list()).rows.map(({ path }) => path);
  const contents: string[] = [];
  for (const path of paths) contents.push(text(await phone.read(path)));
  t.strictSame(contents.toSorted(), ['one', 'two']);
  await pool.only(b);
  await b.join();
  await b.holds(Object.fromEntries(paths.map((path, at) => [path, contents[at] ?? ''])));
  await saves(b);
});

t.test('[FOLD-24] an interrupted upload goes on, or leaves nothing behind', async (t) => {
  const { pool, a, backup, bytes, saves } = await withBackup(t, ['a']);
  const begins = async (name: string) => {
    const before = bytes();
    a.write(name, randomBytes(6_000_000));
    await pool.until('it has begun', () => bytes() > before + 1_000_000);
    backup.state = 'down';
    await pool.until('it says so', () => stateOf(a)?.error === 'unreachable');
  };
  backup.roundTripMs = pool.mailbox.roundTripMs = 200;
  await a.share();
  await begins('first');
  backup.state = 'up';
  await pool.until('it has ended', () => stateOf(a)?.files === 0);
  t.notOk(backup.disk.items.some((it) => it.kind === 'file' && it.isDeleted));

  await begins('second');
  await pool.only();
  backup.state = 'up';
  await pool.only(a);
  await saves(a);
  t.notOk(
    backup.disk.items.some((it) => it.kind === 'file' && it.isDeleted),
    'also after a restart',
  );

  await begins('third');
  await pool.only();
  a.remove('third');
  backup.state = 'up';
  await pool.only(a);
  await pool.until('the attempt is dropped', () => bytes() < 12_100_000);
});

t.test(
  '[FOLD-14] a replacement goes back in time, also after the backup was short of room',
  async (t) => {
    const { pool, a, b, backup, bytes, saves, wait } = await withBackup(t, ['a', 'b']);
    backup.quotas.poolBytes = 2_000_000;
    await pool.only(a);
    a.write('notes', 'good');
    a.write('film', randomBytes(900_000));
    await a.share();
    await saves(a);
    await wait(1);
    const timeMs = Math.floor(pool.world.time.nowMs());
    await wait(1);
    await pool.only(a);
    const film = randomBytes(800_000);
    a.write('film', film);
    await saves(a);
    a.remove('film');
    await pool.until('the deletion is told', () => a.folder.context.ledger.counts.files === 1);
    a.write('large', randomBytes(2_000_000));
    await saves(a);
    await wait(4);
    await pool.only(a);
    await pool.until('the old film has gone', () => bytes() < 100_000);
    a.remove('large');
    a.write('notes', 'spoiled');
    await pool.until('the deletion is told', () => a.folder.context.ledger.counts.files === 1);
    await saves(a);

    await pool.only(b);
    await b.join();
    await b.holds({ notes: 'spoiled' });
    await b.ask({ action: 'restore', folder: 'Club', path: 'notes', timeMs });
    await b.holds({ notes: 'good' });
    const changes = await b.ask({ action: 'changes', folder: 'Club', path: 'film' });
    t.equal(changes.filter(({ event }) => event === 'change').length, 3, 'the history is whole');
  },
);
