// What a computer says about a folder is true, and it sends before it stops.
import { randomBytes } from 'node:crypto';
import t from 'tap';
import { errorsOf } from '../src/features/shared-folders/folder-errors.ts';
import { standingOf } from '../src/features/shared-folders/folder-facts.ts';
import { rowsOf } from '../src/features/shared-folders/folder-rows.ts';
import {
  folderWarnings,
  unsentAtStopWarning,
} from '../src/features/shared-folders/folder-warnings.ts';
import { folderLines } from '../src/features/shared-folders/folder-words.ts';
import { sendLastChanges } from '../src/features/shared-folders/last-changes.ts';
import { BUNDLES, DAY_MS } from '../src/features/shared-folders/limits.ts';
import { FolderPool, type Member } from './kit/folder-pool.ts';

const rowOf = async (it: Member) => rowsOf(await it.ask({ action: 'status' }), 'folder')[0];

/** Two computers that have met once. Only `a` is on. */
async function met(test: Parameters<typeof FolderPool.of>[0], { hasMailbox = true } = {}) {
  const all = await FolderPool.of(test, ['a', 'b'], { hasMailbox });
  const { pool, a, b } = all;
  a.write('minutes', 'yesterday');
  await a.share();
  await b.join();
  await pool.until('both are up to date', () => a.state === 'upToDate' && b.state === 'upToDate');
  await pool.pass(2_000);
  await pool.only(a);
  return all;
}

async function save(pool: FolderPool, member: Member, content: string | Uint8Array) {
  const { ledger } = member.folder.context;
  const before = ledger.held('minutes')?.data;
  member.write('minutes', content);
  const isRead = () => ledger.held('minutes')?.data !== before && !member.folder.isBusy;
  await pool.until('the save is read', isRead);
  await pool.pass(3_000);
}

/** The next parcel has to wait for the pause. */
async function saveOften(pool: FolderPool, member: Member) {
  for (let count = 1; count <= BUNDLES.burst; count++) {
    await save(pool, member, `save ${count}`);
    await pool.until('it has left', () => member.others[0]?.isInMailbox === true);
  }
}

t.test('[FOLD-19] a parcel stays in the mailbox until its successor is there', async (t) => {
  const { pool, a, b } = await met(t);
  await saveOften(pool, a);
  await save(pool, a, 'the last save');
  t.match(await rowOf(a), { state: 'alone', overall: 'sending', unsent: { changes: 1 } });
  await pool.only(b);
  await b.holds({ minutes: `save ${BUNDLES.burst}` });
});

/** The time does not run out, however slow the machine is. Resolves to the warnings. */
async function sendLast(pool: FolderPool, { folders, client }: Member) {
  const staying = await pool.during(sendLastChanges(folders, Infinity));
  return staying.map((it) => unsentAtStopWarning(client.view, folders, it).message);
}

t.test('[FOLD-19] before it stops, a computer sends its last save without the pause', async (t) => {
  const { pool, a, b } = await met(t);
  await saveOften(pool, a);
  a.folder.scanner.watcher.close();
  a.write('minutes', 'the last save');
  t.strictSame(await sendLast(pool, a), []);
  await pool.only(b);
  await b.holds({ minutes: 'the last save' });
  await pool.pass(3_000);
  await pool.only(a);
  await pool.until('the mailbox is empty', () => pool.fileBytes === 0);
});

t.test('without a mailbox, a computer sends to one that is on, or says what stays', async (t) => {
  const { pool, a, b } = await met(t, { hasMailbox: false });
  t.strictSame(await sendLast(pool, a), []);
  a.write('minutes', 'new');
  t.match(await sendLast(pool, a), [/Club has 1 change that .* Another computer .* must be on/]);
  t.match(await rowOf(a), { overall: 'unsent', unsent: { reason: 'needsComputer' } });
  await pool.only(a, b);
  await pool.until('they agree', () => a.state === 'upToDate');
  a.write('minutes', 'newer');
  t.strictSame(await sendLast(pool, a), []);
  t.strictSame(b.tree(), { minutes: 'newer' });
  await a.ask({ action: 'pause', folder: 'Club' });
  t.match(await sendLast(pool, a), [/Club may have changes/]);
});

t.test('changes that the mailbox does not take are named, with the reason', async (t) => {
  const { pool, a, b } = await met(t);
  const says = async (reason: string) => {
    await pool.until(reason, async () => (await rowOf(a))?.unsent?.reason === reason);
    t.match(await rowOf(a), { overall: 'unsent', unsent: { changes: 1 } }, reason);
  };
  const restartWith = async (mailbox: Partial<typeof pool.mailbox>) => {
    await pool.only();
    Object.assign(pool.mailbox, mailbox);
    await pool.only(a);
  };
  await restartWith({ state: 'full' });
  await save(pool, a, 'new');
  await says('noRoom');
  await restartWith({ state: 'down' });
  await says('unreachable');
  await restartWith({ state: 'up', fileBytesMax: 300_000 });
  await pool.until('it has left', async () => (await rowOf(a))?.overall === 'alone');
  await save(pool, a, randomBytes(400_000));
  await says('tooLarge');
  await pool.only(b);
  await pool.until('b knows of it', () => b.state === 'incomplete');
  await pool.pass(5_000);
  await pool.only(a);
  await pool.until('a has the receipt', () => a.others[0]?.lacks?.files === 1);
  await says('tooLarge');
  await pool.only(a, b);
  await pool.until('b has it', async () => (await rowOf(a))?.overall === 'upToDate');
});

t.test('computers that lack a change are not up to date after a long break', async (t) => {
  const { pool, a, b, c } = await FolderPool.of(t, ['a', 'b', 'c']);
  a.write('minutes', 'old');
  await a.share();
  for (const member of [b, c]) await member.join();
  await pool.until('all know each other', () => a.others.length === 2 && b.state === 'upToDate');
  await c.holds({ minutes: 'old' });
  await pool.pass(3_000);
  await pool.only(a);
  await save(pool, a, 'new');
  await a.leavesChanges();
  await a.stop();
  // They learn of the parcel and do not get it, as from a backup, which keeps its record.
  const { disk } = pool.mailbox;
  pool.mailbox.restore({ ...disk, items: disk.items.filter(({ kind }) => kind !== 'file') });
  await pool.only(b, c);
  await pool.until('they miss it', () => b.state === 'incomplete' && c.state === 'incomplete');
  await pool.only();
  pool.world.time.jump(60 * DAY_MS);
  await pool.only(b, c);
  await pool.until('they meet', () => b.others.some((it) => it.isConnected));
  await pool.until('b rests', () => b.state !== 'working' && b.state !== 'waiting');
  t.match(await rowOf(b), { state: 'incomplete', needsSender: true, hasSecondCopy: false });
  await pool.only(a, b);
  await b.holds({ minutes: 'new' });
});

t.test('a computer that only receives raises no alarm, and blames nobody', async (t) => {
  const { pool, a, b } = await met(t);
  await save(pool, a, 'by a');
  await a.leavesChanges();
  await pool.only(b);
  await b.holds({ minutes: 'by a' });
  await pool.pass(3_000);
  t.equal(b.others[0]?.lacks, undefined, 'the sender does not lack what it has sent');
  await pool.only();
  pool.world.time.jump(4 * DAY_MS);
  await pool.only(b);
  await pool.until('b rests', () => b.state === 'alone');
  t.strictSame(errorsOf(b.folders), []);
});

async function turnOnBackup(pool: FolderPool, { client }: Member) {
  await client.succeeds(client.rockpool.setBackup(client.pool.id, true));
  await pool.pass(5_000);
}

function shows(pool: FolderPool, member: Member, overall: string) {
  const now = () => standingOf(member.folders, member.folder);
  return pool.until(
    () => JSON.stringify(now()),
    () => now().overall === overall,
  );
}

t.test('a computer alone is up to date with the backup, and its folder outlives it', async (t) => {
  const { pool, a, b } = await FolderPool.of(t, ['a', 'b']);
  await turnOnBackup(pool, a);
  await pool.only(a);
  const files = Object.fromEntries([1, 2, 3, 4, 5].map((it) => [`year ${it}`, `accounts ${it}`]));
  for (const [path, content] of Object.entries(files)) a.write(path, content);
  const shared = await a.share();
  t.match(shared, [{ isBackedUp: true, backupFit: { bytes: 50 } }]);
  t.match(folderLines(shared), /backup keeps this folder.*\nIt fits: it has 50 B/);
  const [waited] = await a.ask({ action: 'wait', folder: 'Club' });
  t.match(waited, { hasSecondCopy: true });
  await shows(pool, a, 'upToDate');
  await pool.only();
  pool.world.time.jump(4 * DAY_MS);
  await pool.only(a);
  await shows(pool, a, 'upToDate');
  t.strictSame(errorsOf(a.folders), []);
  a.write('minutes', 'the last save');
  t.strictSame(await sendLast(pool, a), []);

  await pool.only(b);
  await pool.until('it is offered', () => b.folders.offered().length > 0);
  t.match(await b.ask({ action: 'list' }), [{ state: 'offered', devices: 0, isBackedUp: true }]);
  await b.join();
  await b.ask({ action: 'get', folder: 'Club', path: '', wait: true });
  t.strictSame(b.tree(), { minutes: 'the last save', ...files });
  await shows(pool, b, 'upToDate');
  t.match(await b.ask({ action: 'leave', folder: 'Club' }), [{ hasSecondCopy: true }]);
});

t.test('nobody is up to date while the backup is away or lacks a change', async (t) => {
  const { pool, a, b } = await FolderPool.of(t, ['a', 'b']);
  await turnOnBackup(pool, a);
  a.write('minutes', 'old');
  await a.share();
  await b.join();
  for (const it of [a, b]) await shows(pool, it, 'upToDate');
  await pool.only();
  pool.mailbox.backup.state = 'down';
  await pool.only(a, b);
  await shows(pool, a, 'unchecked');
  t.match(await a.ask({ action: 'wait', folder: 'Club' }), [{ hasSecondCopy: true }]);
  t.not(a.state, 'upToDate');
  await pool.only(a);
  t.strictSame(await sendLast(pool, a), [], 'the backup has all of it from before');
  await save(pool, a, 'new');
  await shows(pool, a, 'notBackedUp');
  t.match(await rowOf(a), { unsent: { changes: 1, reason: 'unreachable', isForBackup: true } });
  pool.mailbox.backup.state = 'up';
  await shows(pool, a, 'upToDate');
  pool.mailbox.backup.state = 'full';
  await save(pool, a, 'newer');
  await shows(pool, a, 'notBackedUp');
  t.match(folderWarnings(a.folders, a.folder), [/not backed up. The backup is full/]);
});

t.test('[FOLD-23] the sharer of an older folder is asked once, and it goes on', async (t) => {
  const { pool, a, b } = await FolderPool.of(t, ['a', 'b']);
  const onlyOnA = async () => {
    const { rockpool, pool: view } = b.client;
    return pool.during(rockpool.foldersOnlyOn(view.id, a.client.view.me?.deviceId ?? ''));
  };
  a.write('minutes', 'old');
  await a.share();
  await pool.until(
    'it is known',
    () => b.folders.mailOf(b.client.pool.id)?.records.folders().size === 1,
  );
  t.match(await onlyOnA(), { value: ['Club'] });
  await b.join();
  await turnOnBackup(pool, a);
  t.strictSame(await onlyOnA(), { ok: true, value: [] });
  await pool.until('a is asked', async () => (await rowOf(a))?.needsBackupChoice === true);
  t.match(folderWarnings(a.folders, a.folder), [/Say whether the pool's backup may keep it/]);
  t.strictSame(folderWarnings(b.folders, b.folder), []);
  await save(pool, a, 'new');
  await b.holds({ minutes: 'new' });
  t.notOk(pool.mailbox.backup.disk.items.some(({ kind }) => kind === 'file'));
  await a.ask({ action: 'set', folder: 'Club', isBackedUp: false });
  await pool.only();
  await pool.only(a);
  await shows(pool, a, 'alone');
  t.strictSame(folderWarnings(a.folders, a.folder), []);
  await a.ask({ action: 'set', folder: 'Club', isBackedUp: true });
  await shows(pool, a, 'upToDate');
});

t.test('[CLI-52] a computer that has long been silent makes no folder safe to lose', async (t) => {
  const { pool, a, b } = await FolderPool.of(t, ['a', 'b']);
  a.write('minutes', 'old');
  await a.share();
  await b.join();
  await pool.until('both are up to date', () => a.state === 'upToDate' && b.state === 'upToDate');
  const onlyOnA = () => {
    const { rockpool, pool: view, view: all } = a.client;
    return pool.during(rockpool.foldersOnlyOn(view.id, all.me?.deviceId ?? ''));
  };
  const aloneAfter = async (days: number) => {
    await pool.only();
    pool.world.time.jump(days * DAY_MS);
    await pool.only(a);
    await pool.pass(5_000);
  };
  await aloneAfter(1);
  await pool.only(a, b);
  await pool.pass(5_000);
  await aloneAfter(80);
  t.strictSame(await onlyOnA(), { ok: true, value: [] });
  await aloneAfter(20);
  t.strictSame(await onlyOnA(), { ok: true, value: ['Club'] });
});

t.test("[FOLD-17] only its computer's report makes a folder safe to lose", async (t) => {
  const { pool, a, phone } = await FolderPool.of(t, ['a', 'phone']);
  await turnOnBackup(pool, a);
  const device = a.client.view.me?.deviceId ?? '';
  const onlyOnA = async () => {
    await pool.pass(5_000);
    await pool.only(phone);
    await pool.pass(5_000);
    const { rockpool, pool: view } = phone.client;
    const names = await pool.during(rockpool.foldersOnlyOn(view.id, device));
    await pool.only(a);
    return names.ok && names.value;
  };
  await pool.only();
  pool.mailbox.fileBytesMax = 300_000;
  await pool.only(a);
  a.write('film', randomBytes(400_000));
  await a.share();
  await shows(pool, a, 'notBackedUp');
  t.strictSame(await onlyOnA(), ['Club'], 'it has never fitted');
  a.remove('film');
  await save(pool, a, 'small');
  await shows(pool, a, 'upToDate');
  t.strictSame(await onlyOnA(), []);
  await save(pool, a, randomBytes(400_000));
  await shows(pool, a, 'notBackedUp');
  t.strictSame(await onlyOnA(), ['Club'], 'it fits no more');
});

t.test('[CON-13] a silenced member shares no folder, but may join one', async (t) => {
  const { pool, a, b } = await FolderPool.of(t, ['a', 'b']);
  const user = b.client.view.me?.userId ?? '';
  await pool.during(a.client.rockpool.setSilenced(a.client.pool.id, user, true));
  await pool.until('b is told', () => b.client.pool.rules?.silenced?.length === 1);
  await t.rejects(b.share(), /silenced you/);
  await a.share();
  await t.resolves(b.join());
});
