// Phones use a folder that computers keep.
import { randomBytes } from 'node:crypto';
import { utimesSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { FOR_ON_DEMAND_DEVICES } from '@rockpool/client-core/folders';
import { FLAG_ROUTINE } from '@rockpool/protocol';
import t from 'tap';
import { TIMING } from './kit/folder-devices.ts';
import { FolderPool, type Member } from './kit/folder-pool.ts';

const text = (bytes: Buffer) => bytes.toString('latin1');
const remove = (phone: Member, path: string) =>
  phone.act((it, ...folder) => it.deleteInFolder(...folder, path));
const restore = (phone: Member, path: string) =>
  phone.act((it, ...folder) => it.restoreInFolder(...folder, path));
const deleted = async (phone: Member, path?: string) =>
  (await phone.act((it, ...folder) => it.listDeletedInFolder(...folder, path))).map(
    (it) => it.path,
  );

t.test('[FOLD-20] a phone lists, searches and reads, and keeps the names', async (t) => {
  const { pool, a, phone } = await FolderPool.of(t, ['a', 'phone'], { hasMailbox: false });
  const film = randomBytes(900_000);
  a.write('Minutes/May.txt', 'May');
  a.write('Minutes/empty', '');
  a.write('film', film);
  await a.share();
  await phone.lists(['Minutes', 'film']);
  t.match(await phone.list(), { files: 3, bytes: 900_003, isCurrent: true, rows: [{ files: 2 }] });
  t.match((await phone.list({ words: 'may' })).rows, [{ path: 'Minutes/May.txt', size: 3 }]);
  t.ok(film.equals(await phone.read('film')));
  t.equal((await phone.read('Minutes/empty')).length, 0);
  const file = await phone.act((it, ...folder) => it.openFolderFile(...folder, 'film'));
  t.ok(film.subarray(262_000, 263_000).equals(await pool.during(file.read(262_000, 1_000))));
  t.strictSame(a.others, [], 'it is no computer of the folder');
  a.remove('film');
  await phone.lists(['Minutes']);

  await pool.only();
  await pool.only(phone);
  t.match(phone.shown, { name: 'Club', isOnline: false });
  t.match(await phone.list({ path: 'Minutes' }), { total: 2, isCurrent: false });
  await t.rejects(phone.read('Minutes/May.txt'), /FOLDER_FILE_AWAY/);
  await pool.only(phone, a);
  await pool.until('the computer is on', () => phone.shown?.isOnline === true);
  t.equal(text(await phone.read('Minutes/May.txt')), 'May');

  await a.ask({ action: 'leave', folder: 'Club' });
  await pool.until('the folder is gone', () => phone.shown === undefined);
  await pool.pass(1_000);
  t.strictSame(await phone.device.store.list('folderBatch/'), []);
});

t.test('[FOLD-21] a phone adds, renames and deletes, without a mailbox', async (t) => {
  const { pool, a, phone } = await FolderPool.of(t, ['a', 'phone'], { hasMailbox: false });
  const photo = randomBytes(600_000);
  a.write('Trips/Plan.txt', 'plan');
  a.write('old', 'old');
  await a.share();
  await phone.lists(['Trips', 'old']);
  await phone.add('Trips/plan.txt', photo);
  await phone.act((it, ...folder) => it.deleteInFolder(...folder, 'old'));
  const rename = (path: string, name: string) =>
    phone.act((it, ...folder) => it.renameInFolder(...folder, path, name));
  await rename('Trips', 'Tours');
  await a.holds({ Tours: '/', 'Tours/Plan.txt': 'plan', 'Tours/plan (2).txt': text(photo) });
  await t.rejects(rename('Tours/Plan.txt', 'PLAN (2).txt'), /FOLDER_NAME_TAKEN/);
  for (const name of ['', '..', 'a/b', '.rockpool', '.DS_Store'])
    await t.rejects(rename('Tours', name), /FOLDER_NAME_INVALID/, name);
  await t.rejects(rename('old', 'new'), /FOLDER_PATH_UNKNOWN/);
  await t.rejects(phone.add('Trips/late', 'late'), /FOLDER_PATH_UNKNOWN/);
  await pool.until(
    'no copy is left',
    async () => (await phone.storedBytes()) + (await a.storedBytes()) === 0,
  );
  t.equal(phone.shown?.waiting, 0);

  await pool.only(phone);
  await phone.add('later', 'later');
  await pool.only();
  await pool.only(phone);
  t.match((await phone.list()).rows, [{ path: 'Tours' }, { path: 'later', isWaiting: true }]);
  t.match(phone.shown, { waiting: 1, waitsIn: 'here' });
  await t.rejects(rename('Tours', 'Stale'), /FOLDER_FILE_AWAY/);
  t.equal(text(await phone.read('later')), 'later');
  await pool.only(phone, a);
  await pool.until('it has come', () => a.tree()?.['later'] === 'later');
});

t.test('[FOLD-21] a phone makes a subfolder, replaces a file, and adds none twice', async (t) => {
  const { pool, a, phone } = await FolderPool.of(t, ['a', 'phone'], { hasMailbox: false });
  a.write('Members.csv', 'Ada');
  await a.share();
  await phone.lists(['Members.csv']);
  const make = (directory: string, name: string) =>
    phone.act((it, ...folder) => it.makeSubfolder(...folder, directory, name));
  await make('', ' Trips ');
  await make('Trips', 'May');
  await t.rejects(make('', 'trips'), /FOLDER_NAME_TAKEN/);
  await t.rejects(make('Members.csv', 'below'), /FOLDER_PATH_UNKNOWN/);
  for (const name of ['', '..', 'a/b', '.rockpool'])
    await t.rejects(make('', name), /FOLDER_NAME_INVALID/, name);

  t.equal(await phone.add('Members.csv', 'Ada', 'refuse'), 'isThere');
  await t.rejects(phone.add('members.csv', 'Ada, Ben', 'refuse'), /FOLDER_NAME_TAKEN/);
  t.equal(await phone.add('Members.csv', 'Ada, Ben'), undefined);
  t.equal(await phone.add('Members.csv', 'Ada, Ben'), 'isThere', 'also with a number');
  await phone.add('members.csv', 'Ada, Ben', 'replace');
  await phone.add('Trips', 'no directory is replaced', 'replace');
  const tree = {
    ...{ 'Members.csv': 'Ada, Ben', 'Members (2).csv': 'Ada, Ben' },
    ...{ Trips: '/', 'Trips/May': '/', 'Trips (2)': 'no directory is replaced' },
  };
  await a.holds(tree);
  await pool.until('all is taken', () => phone.shown?.waiting === 0);

  await pool.only(a);
  a.remove('Members.csv');
  await pool.until(
    'a knows',
    () => a.folder.context.ledger.index.target('Members.csv')?.kind === 'deleted',
  );
  await pool.only(phone);
  t.equal(await phone.add('Members.csv', 'Ada, Ben', 'refuse'), 'isThere');
  await pool.until(
    'it is sent again, because the list may be old',
    () => phone.shown?.waiting === 1,
  );
  await pool.only(a, phone);
  await a.holds(tree);
});

t.test("[FOLD-21] a phone brings deleted files back from a computer's bin", async (t) => {
  const { pool, a, phone } = await FolderPool.of(t, ['a', 'phone'], { hasMailbox: false });
  const film = randomBytes(600_000);
  const files = { 'Trips/plan': 'plan', 'Trips/film': film, 'Trips/old': 'old', notes: 'notes' };
  for (const [path, content] of Object.entries({ ...files, draft: 'draft' }))
    a.write(path, content);
  await a.share();
  await phone.lists(['Trips', 'draft', 'notes']);
  await phone.act((it, ...folder) => it.renameInFolder(...folder, 'draft', 'final'));
  await remove(phone, 'Trips/old');
  await pool.pass(10_000);
  await remove(phone, 'Trips');
  await a.holds({ final: 'draft', notes: 'notes' });
  a.remove('notes');
  await phone.lists(['final']);
  await pool.only();
  await pool.only(phone);
  t.strictSame(await deleted(phone), [], 'nothing can come');
  await t.rejects(restore(phone, 'Trips'), /FOLDER_NOT_KEPT/);
  await pool.only(phone, a);
  await pool.until('the computer is on', () => phone.shown?.isOnline === true);
  t.strictSame((await deleted(phone)).sort(), ['Trips', 'notes'], 'a new name is no deletion');
  await phone.add('trips', 'other');
  t.equal(await restore(phone, 'Trips'), 0);
  t.equal(await restore(phone, 'notes'), 0);
  await a.holds({
    ...{ final: 'draft', notes: 'notes', trips: 'other' },
    ...{ 'Trips (2)': '/', 'Trips (2)/plan': 'plan', 'Trips (2)/film': text(film) },
  });
  await t.rejects(restore(phone, 'notes'), /FOLDER_PATH_UNKNOWN/);
  const [earlier] = await phone.act((it, ...folder) => it.listDeletedInFolder(...folder));
  t.match(earlier, { path: 'Trips', files: 1, size: 3 }, 'what was deleted earlier has stayed so');
  await phone.act((it, ...folder) => it.restoreInFolder(...folder, 'Trips', earlier?.deletedMs));
  await phone.lists(['Trips (3)/old'], 'Trips (3)');
});

t.test('[FOLD-21] with computers off, a phone undoes as much as the mailbox has', async (t) => {
  const { pool, a, phone } = await FolderPool.of(t, ['a', 'phone']);
  pool.mailbox.fileBytesMax = 100_000;
  await pool.only();
  await pool.only(a);
  a.write('Trips/plan', 'plan');
  a.write('Trips/film', randomBytes(200_000));
  await a.share();
  await a.uploadsForOnDemandDevices();
  await pool.only(phone);
  await phone.lists(['Trips']);
  await phone.add('photo', 'photo');
  await remove(phone, 'photo');
  t.strictSame(await deleted(phone, 'photo'), [], 'it has never left the phone');
  await remove(phone, 'Trips');
  t.strictSame(await deleted(phone, 'Trips'), ['Trips']);
  t.equal(await restore(phone, 'Trips'), 1);
  await pool.until('it is left', () => phone.shown?.waitsIn === 'mailbox');
  await pool.only(a);
  await pool.until(
    'it has taken all',
    () => a.folder.context.ledger.index.target('Trips/film')?.kind === 'deleted',
  );
  await a.holds({ Trips: '/', 'Trips/plan': 'plan' });
});

t.test('[FOLD-21] a parcel that is withdrawn while it is read fails no action', async (t) => {
  const { pool, a, phone } = await FolderPool.of(t, ['a', 'phone']);
  await a.share();
  await pool.only(phone);
  await phone.add('photo', 'photo');
  await pool.pass(3_000);
  const { openPool, engine } = phone.client;
  const { read } = engine.swarm;
  engine.swarm.read = async (id, ...range) => {
    engine.swarm.read = read;
    for (const bundle of [...openPool.files.entriesOf(id)]) await openPool.retract(bundle);
    while (engine.swarm.file(id)) await sleep(1);
    return engine.swarm.read(id, ...range);
  };
  t.strictSame(await deleted(phone), []);
  t.equal(engine.swarm.read, read, 'a parcel was read');
});

t.test("[FOLD-21] a new phone undoes anybody's deletion from the backup", async (t) => {
  const { pool, phone, a } = await FolderPool.of(t, ['phone', 'a']);
  await phone.client.succeeds(phone.client.rockpool.setBackup(phone.client.pool.id, true));
  pool.mailbox.fileBytesMax = 1_000_000;
  await pool.only();
  await pool.only(a, phone);
  await pool.pass(5_000);
  const isSaved = (lacked: number) =>
    pool.until('the backup has what it can', async () => {
      a.isOn && a.folders.bundlesOf(a.folder)?.backup.hurry();
      return (await phone.list()).notBackedUp === lacked && phone.shown?.waiting === 0;
    });
  a.write('Minutes/May', 'first');
  a.write('film', randomBytes(1_500_000));
  await a.share();
  await phone.lists(['Minutes', 'film']);
  await isSaved(1);
  await pool.pass(5_000);
  await pool.only(phone);
  await pool.until('the computer is off', () => phone.shown?.isOnline === false);
  t.strictSame(
    (await phone.list()).rows.map((it) => it.isAway),
    [undefined, true],
  );
  t.equal(await phone.add('Minutes/May', 'first', 'refuse'), 'isThere');
  await phone.add('Minutes/May', 'second', 'replace');
  await isSaved(1);
  await remove(phone, 'Minutes');
  await remove(phone, 'film');
  await isSaved(0);

  const late = await pool.add('phone2');
  await pool.pass(10_000);
  await pool.only(late);
  await pool.until('it has read the backup', async () => (await late.list()).notBackedUp === 0);
  t.strictSame(await deleted(late), ['Minutes'], 'the film cannot come');
  t.equal(await restore(late, 'Minutes'), 0);
  t.equal(text(await late.read('Minutes/May')), 'second');
  await pool.until('the backup has it', () => late.shown?.waiting === 0);
  await pool.only();
  // The page opens the folder, and the person renames before the backup has answered.
  await pool.only(late);
  await late.act((it, ...folder) => it.renameInFolder(...folder, 'Minutes/May', 'June'));
  await pool.pass(1_000);
  await pool.until('the backup has the name', () => late.shown?.waiting === 0);
  await pool.only(a);
  await a.holds({ Minutes: '/', 'Minutes/June': 'second' });
});

t.test('[FOLD-21] files of one name from two phones reach all computers by mail', async (t) => {
  const all = await FolderPool.of(t, ['a', 'b', 'phone1', 'phone2']);
  const { pool, a, b, phone1, phone2 } = all;
  await a.share();
  await b.join();
  await pool.until('both are up to date', () => a.state === 'upToDate' && b.state === 'upToDate');
  await pool.pass(3_000);
  for (const [phone, content] of [
    [phone1, 'one'],
    [phone2, 'two'],
  ] as const) {
    await pool.only(phone);
    await phone.add('image.jpg', content);
    await pool.until('it is left', () => phone.shown?.waitsIn === 'mailbox');
  }
  await pool.only(a);
  await pool.until('both have come', () => Object.keys(a.tree() ?? {}).length === 2);
  const tree = a.tree() ?? {};
  t.strictSame(Object.values(tree).sort(), ['one', 'two']);
  await pool.pass(3_000);
  await a.leavesChanges();
  for (const phone of [phone1, phone2]) {
    await pool.only(phone);
    await pool.until('its copy is gone', async () => (await phone.storedBytes()) === 0);
    await pool.pass(3_000);
  }
  await pool.only(b);
  await b.holds(tree);
});

t.test("a computer that does not fetch a phone's file does not confirm it", async (t) => {
  const { pool, a, b, phone } = await FolderPool.of(t, ['a', 'b', 'phone'], { hasMailbox: false });
  await a.share();
  await b.join({ isOnDemand: true });
  await pool.until('b is up to date', () => b.state === 'upToDate');
  await pool.only(b, phone);
  await phone.add('photo', 'photo');
  await phone.act((it, ...folder) => it.renameInFolder(...folder, 'photo', 'picture'));
  await pool.until(
    'b knows it',
    () => b.folder.context.ledger.index.target('picture') !== undefined,
  );
  await pool.pass(10_000);
  t.equal(phone.shown?.waiting, 1);
  await pool.only(a, phone);
  await pool.only(a, b, phone);
  await a.holds({ picture: 'photo' });
});

t.test('a phone changes nothing in a folder that it may only read', async (t) => {
  const { a, phone } = await FolderPool.of(t, ['a', 'phone']);
  a.write('rules', 'rules');
  await a.share({ writers: [] });
  await phone.lists(['rules']);
  t.match(phone.shown, { mayWrite: false });
  await t.rejects(phone.add('mine', 'mine'), /FOLDER_READ_ONLY/);
  await t.rejects(
    phone.act((it, ...folder) => it.deleteInFolder(...folder, 'rules')),
    /READ_ONLY/,
  );
});

t.test('only a computer that writes ends the wait of a parcel', async (t) => {
  const { pool, a, reader, phone } = await FolderPool.of(t, ['a', 'reader', 'phone']);
  await a.share();
  await reader.join({ isReadOnly: true });
  await pool.until('it is up to date', () => reader.state === 'upToDate');
  await pool.only(reader, phone);
  await phone.add('photo', 'photo');
  await reader.holds({ photo: 'photo' });
  const { bundles } = reader.folders.mailOf(reader.client.pool.id) ?? {};
  const copies = [...reader.folder.context.ledger.owed.copies(), reader.folder.settings.writer];
  for (const bundle of bundles?.all() ?? []) {
    for (const copy of copies)
      await pool.during(bundles?.confirm(bundle, copy, { files: 0, bytes: 0, misses: 0 }));
  }
  await pool.pass(5_000);
  t.match(phone.shown, { waiting: 1, waitsIn: 'mailbox' });
  await pool.only(a);
  await a.holds({ photo: 'photo' });
});

t.test("a parcel outlasts the pool's time limit", async (t) => {
  const { pool, a, phone } = await FolderPool.of(t, ['a', 'phone']);
  await a.client.succeeds(a.client.rockpool.setRules(a.client.pool.id, { keptDays: 1 }));
  await a.share();
  await pool.pass(5_000);
  await pool.only(phone);
  await phone.add('photo', 'photo');
  await pool.until('it is left', () => phone.shown?.waitsIn === 'mailbox');
  await pool.only();
  pool.world.time.jump(2 * 86_400_000);
  t.equal(pool.fileBytes, 0);
  await pool.only(phone);
  await pool.until(
    'it is left again',
    () => pool.fileBytes > 0 && phone.shown?.waitsIn === 'mailbox',
  );
  await pool.only(a);
  await a.holds({ photo: 'photo' });
});

t.test('the end of very many parcels does not make a device drop all its mail', async (t) => {
  const { pool, phone } = await FolderPool.of(t, ['phone']);
  const { openPool } = phone.client;
  pool.mailbox.state = 'down';
  const retract = () =>
    openPool.writeSecond('retract', { v: 1, of: randomBytes(32) }, FLAG_ROUTINE);
  await pool.during(Promise.all(Array.from({ length: 1_100 }, retract)));
  await pool.pass(100);
  const due = text(
    Buffer.from((await phone.device.store.get(`mailboxDrops/${openPool.id}`)) ?? []),
  );
  t.strictSame([due.includes('whatiretracted'), due.includes('whatcall')], [true, false]);
});

t.test('[FOLD-21] a file arrives although its sender has left the pool since', async (t) => {
  const { pool, a, phone } = await FolderPool.of(t, ['a', 'phone']);
  await a.share();
  await pool.pass(3_000);
  await pool.only(phone);
  await phone.add('photo', 'photo');
  await pool.until('it is left', () => phone.shown?.waitsIn === 'mailbox');
  const { rockpool, view } = phone.client;
  await phone.client.succeeds(rockpool.endMembership(phone.client.pool.id, view.me?.userId ?? ''));
  await pool.pass(5_000);
  await pool.only(a);
  await a.holds({ photo: 'photo' });
});

t.test('a file goes to the mailbox if the computer that is on does not want it', async (t) => {
  const { pool, a, b, phone } = await FolderPool.of(t, ['a', 'b', 'phone']);
  await a.share();
  await b.join({ isOnDemand: true });
  await pool.pass(3_000);
  await pool.only(b, phone);
  await phone.add('photo', 'photo');
  await pool.until('it is left', () => phone.shown?.waitsIn === 'mailbox');
  await pool.only(a);
  await a.holds({ photo: 'photo' });
});

t.test('deleting a file that waits cancels it', async (t) => {
  const { pool, a, phone } = await FolderPool.of(t, ['a', 'phone']);
  await a.share();
  await pool.pass(3_000);
  pool.mailbox.fileBytesMax = 100_000;
  await pool.only();
  await pool.only(phone);
  await phone.add('film', randomBytes(300_000));
  await pool.until('it is stuck', () => phone.shown?.waitsIn === 'here');
  await phone.act((it, ...folder) => it.deleteInFolder(...folder, 'film'));
  await pool.until('the deletion is left', () => phone.shown?.waitsIn === 'mailbox');
  await pool.pass(3_000);
  t.ok((await phone.storedBytes()) < 1_000);
  await pool.only(a);
  await pool.pass(5_000);
  t.strictSame([a.state, a.tree()], ['alone', {}]);
});

t.test('[FOLD-22] a phone lists and reads while all computers are off', async (t) => {
  const { pool, a, b, phone } = await FolderPool.of(t, ['a', 'b', 'phone']);
  const scan = randomBytes(700_000);
  await pool.only(a, b);
  a.write('Minutes/March.txt', '12 June');
  a.write('scan', scan);
  a.write('film', randomBytes(FOR_ON_DEMAND_DEVICES.fileBytes + 1));
  await a.share();
  await b.join();
  await pool.until('both are up to date', () => a.state === 'upToDate' && b.state === 'upToDate');
  await a.uploadsForOnDemandDevices();
  t.ok(pool.fileBytes < 2 * scan.length, 'only one computer has left the files');
  await pool.only(phone);
  await phone.lists(['Minutes', 'film', 'scan']);
  t.equal(text(await phone.read('Minutes/March.txt')), '12 June');
  t.ok(scan.equals(await phone.read('scan')));
  await t.rejects(phone.read('film'), /FOLDER_FILE_AWAY/);
  t.match(await phone.list(), { isCurrent: false, isFetching: false });

  await pool.only(b);
  b.write('Minutes/March.txt', '19 June');
  b.remove('scan');
  await pool.until(
    'b has deleted it',
    () => b.folder.context.ledger.index.target('scan')?.kind !== 'file',
  );
  await b.uploadsForOnDemandDevices();
  await pool.only(phone);
  await phone.lists(['Minutes', 'film']);
  t.equal(text(await phone.read('Minutes/March.txt')), '19 June');
});

t.test('[FOLD-22] the newest files wait for guests, and do not pile up', async (t) => {
  const { pool, a, phone } = await FolderPool.of(t, ['a', 'phone']);
  pool.mailbox.fileBytesMax = 300_000;
  await pool.only();
  await pool.only(a);
  for (const [day, name] of ['old', 'newer', 'newest'].entries()) {
    a.write(name, randomBytes(120_000));
    utimesSync(join(a.root, name), day * 86_400, day * 86_400);
  }
  // A scan puts off a file that has just been written. The first parcel could then go while "old" is among the newest.
  await sleep(2 * TIMING.settleMs);
  await a.share();
  await a.uploadsForOnDemandDevices();
  const before = pool.fileBytes;
  for (const version of ['one', 'two', 'three']) {
    a.write('notes', version.padEnd(30_000));
    await a.uploadsForOnDemandDevices();
  }
  t.ok(pool.fileBytes - before < 60_000, 'replaced versions are gone');
  await pool.only(phone);
  await phone.lists(['newer', 'newest', 'notes', 'old']);
  t.equal(text(await phone.read('notes')).trim(), 'three');
  for (const name of ['newer', 'newest']) t.equal((await phone.read(name)).length, 120_000);
  await t.rejects(phone.read('old'), /FOLDER_FILE_AWAY/);

  await pool.only(a);
  await a.client.succeeds(a.client.rockpool.setMailbox(a.client.pool.id, false));
  await pool.until('the copies are gone', async () => (await a.storedBytes()) === 0);
});

t.test('[FOLD-22] what waits for guests is renewed, and goes with the folder', async (t) => {
  const { pool, a, phone } = await FolderPool.of(t, ['a', 'phone']);
  a.write('notes', 'notes');
  await a.share();
  await a.uploadsForOnDemandDevices();
  await pool.only();
  pool.world.time.jump(20 * 86_400_000);
  await pool.only(a);
  await pool.until('it is renewed', () => {
    const [only, ...more] = a.folders.mailOf(a.client.pool.id)?.bundles.all() ?? [];
    return more.length === 0 && (only?.timeMs ?? 0) > pool.world.time.nowMs() - 86_400_000;
  });
  await pool.pass(3_000);
  await pool.only();
  pool.world.time.jump(20 * 86_400_000);
  await pool.only(phone);
  await phone.lists(['notes']);
  await pool.only(a);
  await a.uploadsForOnDemandDevices();
  await a.ask({ action: 'leave', folder: 'Club' });
  await pool.until('all is gone', async () => pool.fileBytes + (await a.storedBytes()) === 0);
  t.equal(pool.fileBytes, 0);
});

t.test('[FOLD-22] a newcomer who gets no history gets the folder', async (t) => {
  const { pool, a } = await FolderPool.of(t, ['a', 'phone']);
  const { rockpool, pool: shown } = a.client;
  await a.client.succeeds(rockpool.setRules(shown.id, { history: 'sinceJoining' }));
  a.write('notes', 'notes');
  await a.share();
  await a.uploadsForOnDemandDevices();
  const late = await pool.add('phone2');
  await pool.pass(10_000);
  await pool.until('it is left anew', () => {
    const { bundles } = a.folders.mailOf(shown.id) ?? {};
    return bundles?.all().every((it) => !bundles.isHiddenFromSomebody(it)) === true;
  });
  await pool.pass(3_000);
  await pool.only();
  await pool.only(late);
  await late.lists(['notes']);
  t.equal(text(await late.read('notes')), 'notes');
});

t.test('[FOLD-21] a phone replaces a file whose name is not portable', async (t) => {
  const { a, phone } = await FolderPool.of(t, ['a', 'phone'], { hasMailbox: false });
  a.write('Who pays?.txt', 'old');
  await a.share();
  await phone.lists(['Who pays?.txt']);
  await t.rejects(phone.add('Who pays?.txt', 'new', 'refuse'), /FOLDER_NAME_TAKEN/);
  await phone.add('Who pays?.txt', 'new', 'replace');
  await phone.add('Who pays*.txt', 'other', 'replace');
  await a.holds({ 'Who pays?.txt': 'new', 'Who pays_.txt': 'other' });
});
