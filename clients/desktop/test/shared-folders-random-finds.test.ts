// What the random test of a pool has found, each in the fewest steps.
import { toHex } from '@rockpool/protocol';
import { MAILBOX_ITEM_SPAN_MAX } from '@rockpool/protocol/limits';
import t, { type Test } from 'tap';
import { isAllInBackup } from '../src/features/shared-folders/backup-facts.ts';
import { standingOf } from '../src/features/shared-folders/folder-facts.ts';
import { DAY_MS } from '../src/features/shared-folders/limits.ts';
import { Club } from './kit/folder-club.ts';
import { remove } from './kit/folder-club-steps.ts';
import { FolderPool, type Member } from './kit/folder-pool.ts';

/** A computer has shared a folder, which the backup has. */
async function backedUp<Name extends string>(test: Test, names: readonly Name[]) {
  const all = await FolderPool.of(test, ['a', ...names]);
  const { pool, a } = all;
  await a.client.succeeds(a.client.rockpool.setBackup(a.client.pool.id, true));
  a.write('plan', 'first');
  await a.share();
  await isSaved(pool, a);
  return all;
}

async function isSaved(pool: FolderPool, { folders, folder }: Member, error?: string) {
  await pool.during(folder.scanNow());
  await pool.until('it has sent all that can go', () => {
    const state = folders.bundlesOf(folder)?.backup.state();
    const isSent = error ? state?.error === error : state?.files === 0;
    return !folder.isBusy && state?.reading === 'done' && isSent;
  });
  await pool.pass(3_000);
}

t.test('[BKP-11] the end of a parcel takes no record out of a full backup', async (t) => {
  const { pool, phone, phone2 } = await backedUp(t, ['phone', 'phone2']);
  await pool.only(phone);
  await phone.lists(['plan']);
  const { backup } = pool.mailbox;
  const puts = () => backup.requests.filter(({ name }) => name === 'put').length;
  // The phone withdraws its own parcel once the backup has the file and its record. By then nothing more fits.
  pool.onStep = () => {
    if (phone.shown?.waiting === 0) backup.quotas.poolBytes = 1;
  };
  const before = puts();
  await phone.add('photo', 'photo');
  await pool.until('it has left', () => puts() > before && backup.quotas.poolBytes === 1);
  await pool.pass(10_000);
  pool.onStep = undefined;
  await pool.only();
  pool.mailbox.restore();
  await pool.only(phone2);
  await phone2.lists(['photo', 'plan']);
});

t.test('[FOLD-14] a backed-up version outlasts a later one that had no room', async (t) => {
  const { pool, a, b, phone } = await backedUp(t, ['b', 'phone']);
  await pool.only();
  pool.mailbox.fileBytesMax = 300_000;
  await pool.only(a);
  a.write('plan', 'second'.padEnd(400_000));
  await isSaved(pool, a, 'tooLarge');
  await pool.only();
  pool.world.time.jump(35 * DAY_MS);
  await pool.only(phone);
  await pool.until('it has read the backup', async () => (await phone.list()).isCurrent);
  await t.rejects(phone.read('plan'), /FOLDER_FILE_AWAY/);
  t.equal(String(await phone.read('plan', true)), 'first');
  await pool.only(b);
  await b.join();
  await pool.until('it misses the file', () => b.folder.puller.problems.has('plan'));
  await pool.only();
  pool.world.time.jump(40 * DAY_MS);
  await pool.only(b);
  await pool.until('it misses the file', () => b.folder.puller.problems.has('plan'));
  await pool.pass(10_000);
  await b.ask({ action: 'giveUp', folder: 'Club' });
  await b.holds({ plan: 'first' });

  b.remove('plan');
  await pool.until('the later one counts again', () => b.folder.puller.problems.has('plan'));
  await b.ask({ action: 'giveUp', folder: 'Club' });
  await pool.until('it is given up', () => b.state === 'upToDate');
  t.strictSame(b.tree(), {}, 'giving up undoes no deletion');
  await pool.only(a);
  await pool.until('the later one is kept', () =>
    /^plan\..*conflict/.test(Object.keys(a.tree() ?? {}).join()),
  );
});

t.test('[FOLD-14] a file is not given up because the backup cannot be reached', async (t) => {
  const { pool, b } = await backedUp(t, ['b']);
  await pool.only(b);
  await b.join({ isOnDemand: true });
  await isSaved(pool, b);
  pool.mailbox.backup.state = 'down';
  await b.ask({ action: 'get', folder: 'Club' });
  await pool.until('it misses the file', () => b.folder.puller.problems.has('plan'));
  await b.ask({ action: 'giveUp', folder: 'Club' });
  t.equal(b.folder.context.ledger.index.target('plan')?.kind, 'file');
  await pool.only();
  pool.mailbox.backup.state = 'up';
  await pool.only(b);
  await b.holds({ plan: 'first' });
});

t.test('[FOLD-25] "up to date" waits for the record of a phone', async (t) => {
  const { pool, a, phone, phone2 } = await backedUp(t, ['phone', 'phone2']);
  await pool.only(a, phone);
  await phone.lists(['plan']);
  await pool.until('they are connected', () => phone.client.connectedDevices === 1);
  const { backup } = pool.mailbox;
  const bundles = () => a.folders.mailOf(a.client.pool.id)?.backup.all().length ?? 0;
  const [before, { disk }] = [bundles(), backup];
  await phone.add('photo', 'photo');
  await pool.until('the computer has the record', () => bundles() > before);
  await phone.losePower();
  // The phone has put its file, and none of its records has arrived.
  const files = backup.disk.items.filter(({ kind }) => kind === 'file');
  const others = disk.items.filter(({ kind }) => kind !== 'file');
  backup.restore({ ...disk, items: [...others, ...files] });
  await pool.only();
  await pool.only(a);
  await a.holds({ plan: 'first', photo: 'photo' });
  const overall = () => standingOf(a.folders, a.folder).overall;
  await pool.until('it is up to date', () => overall() === 'upToDate');
  await a.losePower();
  pool.mailbox.restore();
  await pool.only(phone2);
  await phone2.lists(['photo', 'plan']);
});

t.test('[FOLD-25] a phone whose sign-in has expired still sends what it has kept', async (t) => {
  const { pool, a, phone } = await backedUp(t, ['phone']);
  await pool.only(phone);
  await phone.lists(['plan']);
  pool.mailbox.state = 'down';
  await phone.add('photo', 'photo');
  await pool.only();
  pool.mailbox.state = 'up';
  pool.world.time.jump(100 * DAY_MS);
  await pool.only(phone);
  await phone.signIn();
  await pool.until('it has sent it', async () => (await phone.list()).notBackedUp === 0);
  await pool.until('its copy is gone', async () => (await phone.storedBytes()) === 0);
  t.equal(phone.shown?.waiting, 0);
  await pool.only(a);
  await a.signIn();
  await a.holds({ plan: 'first', photo: 'photo' });
});

t.test('[FOLD-20] a phone forgets what only a lost computer had', async (t) => {
  const { pool, a, b, phone } = await backedUp(t, ['b', 'phone']);
  await pool.only();
  pool.mailbox.state = 'down';
  await pool.only(a, phone);
  a.write('plan', 'never backed up');
  a.write('notes', 'never backed up');
  await phone.lists(['notes', 'plan']);
  await pool.only();
  pool.mailbox.state = 'up';
  await pool.only(b);
  await b.join();
  await b.holds({ plan: 'first' });
  await pool.only(b, phone);
  await phone.lists(['plan']);
  t.equal(String(await phone.read('plan')), 'first');
});

t.test('[FOLD-25] a version stays whose successor had no room and was renamed', async (t) => {
  const { pool, a, b, phone } = await backedUp(t, ['b', 'phone']);
  await pool.only();
  pool.mailbox.fileBytesMax = 300_000;
  await pool.only(a);
  a.write('plan', 'second'.padEnd(400_000));
  await isSaved(pool, a, 'tooLarge');
  await pool.only(phone);
  await pool.until('it has read the backup', async () => (await phone.list()).isCurrent);
  await phone.act((it, ...folder) => it.renameInFolder(...folder, 'plan', 'route'));
  await pool.until('it has left', () => phone.shown?.waiting === 0);
  await pool.only();
  pool.world.time.jump(35 * DAY_MS);
  // Its owner's computer drops what is needed no more.
  await pool.only(a);
  await isSaved(pool, a, 'tooLarge');
  await pool.only(phone);
  await pool.until('it has read the backup', async () => (await phone.list()).isCurrent);
  t.equal(String(await phone.read('route', true)), 'first');
  await pool.only(b);
  await b.join();
  await pool.until('it misses the file', () => b.folder.puller.problems.has('route'));
  await b.ask({ action: 'giveUp', folder: 'Club' });
  await b.holds({ route: 'first' });
});

t.test('[FOLD-21] a phone alone renames no version that the backup does not know', async (t) => {
  const { pool, a, phone } = await backedUp(t, ['phone']);
  await pool.only();
  pool.mailbox.state = 'down';
  await pool.only(a, phone);
  a.write('plan', 'second');
  await pool.until('it is listed', async () => (await phone.list()).rows[0]?.size === 6);
  await pool.only();
  pool.mailbox.state = 'up';
  await pool.only(phone);
  await pool.until('it has read the backup', async () => (await phone.list()).isCurrent);
  const renaming = phone.act((it, ...folder) => it.renameInFolder(...folder, 'plan', 'route'));
  await t.rejects(renaming, /FOLDER_FILE_AWAY/);
  t.equal(String(await phone.read('plan', true)), 'first');
});

t.test('[FOLD-21] a new file replaces none that only a lost computer has deleted', async (t) => {
  const { pool, a, phone, phone2 } = await backedUp(t, ['phone', 'phone2']);
  await pool.only(a, phone);
  await phone.lists(['plan']);
  pool.mailbox.backup.state = 'down';
  a.remove('plan');
  await phone.lists([]);
  await pool.only();
  pool.mailbox.backup.state = 'up';
  await pool.only(phone);
  await phone.add('plan', 'second');
  await pool.until('it is backed up', () => phone.shown?.waiting === 0);
  await pool.only(phone2);
  await pool.until('it has read the backup', async () => (await phone2.list()).isCurrent);
  await pool.pass(5_000);
  const contents: string[] = [];
  for (const { path } of (await phone2.list()).rows) contents.push(String(await phone2.read(path)));
  t.strictSame(contents.toSorted(), ['first', 'second']);
});

t.test(
  '[FOLD-25] a version stays whose successor had no room and lost to a new file',
  async (t) => {
    const { pool, a, b, phone } = await backedUp(t, ['b', 'phone']);
    await pool.only();
    pool.mailbox.fileBytesMax = 300_000;
    await pool.only(a);
    a.write('plan', 'second'.padEnd(400_000));
    await isSaved(pool, a, 'tooLarge');
    await pool.only(b);
    await b.join();
    await pool.until('it misses the file', () => b.folder.puller.problems.has('plan'));
    b.write('plan', 'unrelated');
    await isSaved(pool, b);
    await pool.only(phone);
    await pool.until('both are listed', async () => (await phone.list()).rows.length === 2);
    const copy = (await phone.list()).rows.find(({ path }) => path !== 'plan')?.path ?? '';
    t.equal(String(await phone.read('plan')), 'unrelated');
    t.equal(String(await phone.read(copy, true)), 'first');
  },
);

t.test(
  '[REC-16] the uploads of a removed computer are not dropped without a question',
  async (t) => {
    const { pool, b } = await backedUp(t, ['b']);
    await b.client.succeeds(b.client.rockpool.setRestorable(true));
    await b.join();
    await b.holds({ plan: 'first' });
    const club = new Club(pool, [b]);
    const phone = await club.further(b, 'phone');
    await phone.lists(['plan']);
    await pool.only(b);
    b.write('notes', 'only here');
    await isSaved(pool, b);
    await club.only();
    await club.destroy(b);
    // The phone ends the computer's logs without their last records, because it cannot read the backup for over a day.
    pool.mailbox.state = 'down';
    await pool.only(phone);
    await remove(club, phone, b);
    await pool.pass(5_000);
    await pool.only();
    pool.world.time.jump(2 * DAY_MS);
    await pool.only(phone);
    await pool.world.time.pass(50_000);
    await pool.only();
    pool.mailbox.state = 'up';
    await pool.only(phone);
    const { client } = phone;
    await pool.until('its person is asked', () => client.pool.unconfirmed !== undefined);
    const question = client.pool.unconfirmed?.[0]?.id ?? '';
    await client.succeeds(client.rockpool.decideUnconfirmed(client.pool.id, question, true));
    await phone.lists(['notes', 'plan']);
    t.equal(String(await phone.read('notes')), 'only here');
  },
);

/** Each record of a parcel comes right after a receipt, as it does when a computer passes on a guest's change. */
function writesReceipts({ client: { openPool } }: Member): void {
  const write = openPool.writeSecond.bind(openPool);
  const receipt = { v: 1, of: new Uint8Array(32), copy: 1, files: 0, bytes: 0, misses: 0 } as const;
  openPool.writeSecond = async (kind, ...rest) => {
    if (kind === 'backupParcel') await write('parcelTaken', receipt);
    return write(kind, ...rest);
  };
}

/** The computer saves a file, and loses power at the moment at which it calls that backed up. */
async function savesAndDies(pool: FolderPool, computer: Member, path: string): Promise<void> {
  const isAll = () => isAllInBackup(computer.folders, computer.folder);
  pool.mailbox.roundTripMs = 400;
  computer.write(path, path);
  await pool.during(computer.folder.scanNow());
  await pool.until(
    'it has the change',
    () => computer.folder.context.ledger.held(path) !== undefined,
  );
  await pool.until('it calls the change backed up', isAll);
  await computer.losePower();
  pool.mailbox.roundTripMs = 0;
}

t.test('[FOLD-25] a record that a time limit will take along backs nothing up', async (t) => {
  const { pool, a, phone } = await backedUp(t, ['phone']);
  await a.client.succeeds(a.client.rockpool.setRules(a.client.pool.id, { keptDays: 7 }));
  await pool.pass(5_000);
  await pool.only(a);
  writesReceipts(a);
  await savesAndDies(pool, a, 'notes');
  pool.world.time.jump(35 * DAY_MS);
  await pool.only(phone);
  t.strictSame(await currentList(pool, phone), ['notes', 'plan']);
});

t.test('[FOLD-25] a record beyond a gap in the backup backs nothing up', async (t) => {
  const { pool, a } = await backedUp(t, []);
  await a.client.succeeds(a.client.rockpool.setRestorable(true));
  await pool.pass(5_000);
  const [club, { openPool }] = [new Club(pool, [a]), a.client];
  const write = openPool.writeSecond.bind(openPool);
  // More records wait than one item takes, and the newest go first.
  openPool.writeSecond = async (kind, ...rest) => {
    const others = Array.from({ length: kind === 'backupParcel' ? MAILBOX_ITEM_SPAN_MAX : 0 });
    await Promise.all(others.map(() => write('device', { v: 1, name: 'Laptop' })));
    return write(kind, ...rest);
  };
  await savesAndDies(pool, a, 'notes');
  await club.destroy(a);
  pool.world.time.jump(35 * DAY_MS);
  const phone = await club.further(a, 'phone');
  await remove(club, phone, a);
  await pool.pass(5_000);
  await pool.only();
  pool.world.time.jump(2 * DAY_MS);
  await pool.only(phone);
  await pool.world.time.pass(120_000);
  t.strictSame(await currentList(pool, phone), ['notes', 'plan']);
});

t.test("[FOLD-24] a list is not current while a computer's chain cannot be read", async (t) => {
  const { pool, a, phone } = await backedUp(t, ['phone']);
  await phone.lists(['plan']);
  // With its person's key the computer makes no key of its own, which the phone would have to verify first.
  await a.client.succeeds(a.client.rockpool.setRestorable(true));
  await pool.pass(5_000);
  await pool.only(a);
  const computer = await new Club(pool, [a]).further(a, 'computer');
  const user = computer.client.openPool.userId;
  await computer.join();
  await computer.holds({ plan: 'first' });
  await pool.pass(10_000);
  await pool.only(computer);
  computer.write('notes', 'notes');
  await isSaved(pool, computer);
  await pool.only();
  pool.mailbox.restore();
  const { cluster } = pool.world;
  // The first page of a chain comes at the start, and lacks the link that adds the computer.
  cluster.chainEntriesPerPage = 1;
  cluster.refuses = (frame) =>
    frame.type === 'fetch' && toHex(frame.ref[1]) === user ? { code: 'INTERNAL' } : undefined;
  await pool.only(phone);
  await phone.list();
  const isCurrent = async () => (await phone.list()).isCurrent;
  t.notOk(await new Club(pool, []).within(10_000, isCurrent));
  t.has(await phone.list(), { total: 1 });
  cluster.refuses = () => undefined;
  t.strictSame(await currentList(pool, phone), ['notes', 'plan']);
});

t.test(
  '[FOLD-25] a computer does not wait for a guest that has handed its change over',
  async (t) => {
    const { pool, a, phone } = await backedUp(t, ['phone']);
    await phone.lists(['plan']);
    pool.mailbox.backup.state = 'down';
    await phone.add('photo', 'photo');
    await a.holds({ plan: 'first', photo: 'photo' });
    await pool.pass(10_000);
    await pool.only();
    pool.mailbox.backup.state = 'up';
    await pool.only(phone, a);
    await pool.during(a.folder.scanNow());
    const isSafe = await new Club(pool, []).within(60_000, () =>
      isAllInBackup(a.folders, a.folder),
    );
    t.ok(isSafe);
  },
);

async function currentList(pool: FolderPool, phone: Member): Promise<readonly string[]> {
  await pool.until('its list is current', async () => (await phone.list()).isCurrent);
  return (await phone.list()).rows.map(({ path }) => path);
}
