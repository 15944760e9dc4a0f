// Computers that are never on together keep a folder the same.
import { randomBytes } from 'node:crypto';
import { existsSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { useRealCryptography } from '@rockpool/client-core/testing';
import t from 'tap';
import { errorsOf } from '../src/features/shared-folders/folder-errors.ts';
import { FolderPool } from './kit/folder-pool.ts';

const text = (bytes: Buffer) => bytes.toString('latin1');

/** Two computers that have met once with these files. Only `a` is on. */
async function met(test: Parameters<typeof FolderPool.of>[0], files: Record<string, string>) {
  const all = await FolderPool.of(test, ['a', 'b']);
  const { pool, a, b } = all;
  for (const [path, content] of Object.entries(files)) a.write(path, content);
  await a.share();
  await b.join();
  await pool.until('both are up to date', () => a.state === 'upToDate' && b.state === 'upToDate');
  await pool.pass(2_000);
  await pool.only(a);
  return all;
}

t.test('[FOLD-17] [FOLD-18] [FOLD-19] a computer joins and stays in step by mail', async (t) => {
  useRealCryptography(t);
  const { pool, a, b } = await FolderPool.of(t, ['a', 'b']);
  const film = randomBytes(700_000);
  await pool.only(a);
  a.write('secret plan.txt', 'the secret words');
  a.write('films/film', film);
  await a.share();
  await pool.pass(3_000);
  t.equal(pool.fileBytes, 0, 'nothing is uploaded while no other computer has joined');

  await pool.only(b);
  b.write('old copy', 'old');
  await t.rejects(b.join(), /SHARED_FOLDER_NOBODY_ON/);
  b.remove('old copy');
  await b.join();
  await pool.pass(3_000);
  await pool.only(a);
  await pool.until('a knows b', () => a.others.length === 1);
  await a.leavesChanges();
  const stored = Buffer.concat(pool.mailbox.disk.items.map(({ data }) => data));
  t.ok(stored.length > film.length);
  t.notMatch(text(stored), /secret plan|secret words/, 'the mailbox has no name and no content');

  await pool.only(b);
  await b.holds({ films: '/', 'films/film': text(film), 'secret plan.txt': 'the secret words' });
  b.write('secret plan.txt', 'by b');
  await b.leavesChanges();
  t.equal(b.state, 'alone', 'it does not claim to be up to date');

  await pool.only(a);
  await a.holds({ films: '/', 'films/film': text(film), 'secret plan.txt': 'by b' });
  await pool.pass(5_000);
  t.match(a.others, [{ isConnected: false, inStepMs: Number }]);
  await pool.only(b);
  await pool.until('the mailbox is empty', () => pool.fileBytes === 0);
  t.equal(await b.storedBytes(), 0, 'the files take their space once');
  await pool.only(a);
  t.equal(await a.storedBytes(), 0);
});

t.test('edits of the same file on both become a conflict, and nothing is lost', async (t) => {
  const { pool, a, b } = await met(t, { plan: 'first', gone: 'gone' });
  await b.stop();
  b.write('plan', 'by b');
  a.write('plan', 'by a');
  a.remove('gone');
  for (const member of [a, b, a, b, a]) {
    await pool.only(member);
    await pool.pass(3_000);
    await member.leavesChanges();
  }
  const tree = a.tree() ?? {};
  t.strictSame(Object.values(tree).sort(), ['by a', 'by b']);
  await pool.only(b);
  await b.holds(tree);
});

t.test('a renamed directory is not sent again, but one that never arrived is', async (t) => {
  const [old, fresh] = [text(randomBytes(400_000)), randomBytes(200_000)];
  const { pool, a, b } = await met(t, { 'old/film': old.replace(/[^a-z]/g, 'x') });
  const film = a.tree()?.['old/film'] ?? '';
  a.write('old/fresh', fresh);
  await a.leavesChanges();
  renameSync(join(a.root, 'old'), join(a.root, 'new'));
  await a.leavesChanges();
  await pool.pass(5_000);
  t.ok(pool.fileBytes < 300_000, `${pool.fileBytes} bytes wait`);
  await pool.only(b);
  await b.holds({ new: '/', 'new/film': film, 'new/fresh': text(fresh) });
});

t.test('a file that is too large for the mailbox is missed, and not forgotten', async (t) => {
  const { pool, a, b } = await met(t, { one: '1' });
  pool.mailbox.fileBytesMax = 300_000;
  await a.stop();
  const film = randomBytes(400_000);
  a.write('film', film);
  a.write('note', 'small');
  await pool.only(a);
  await pool.until('something waits', () => pool.fileBytes > 0);
  await pool.pass(3_000);
  t.notOk(a.others[0]?.isInMailbox, 'it does not say that all is in the mailbox');
  await pool.only(b);
  await b.holds({ note: 'small', one: '1' });
  await pool.until('b says so', () => b.state === 'incomplete');
  await pool.pass(5_000);
  await pool.only(a);
  await pool.until('a knows it', () => a.others[0]?.lacks?.files === 1);
  await pool.only(a, b);
  await b.holds({ film: text(film), note: 'small', one: '1' });
  t.pass();
});

t.test('much goes in turns, within twice the largest file of the mailbox', async (t) => {
  const { pool, a, b } = await met(t, { one: '1' });
  pool.mailbox.fileBytesMax = 300_000;
  await a.stop();
  await pool.only(a);
  for (let count = 0; count < 5; count++) {
    a.write(`part ${count}`, randomBytes(200_000));
    await pool.during(a.folder.scanNow());
    await pool.until('it is read', () => a.state !== 'working');
  }
  const tree = a.tree() ?? {};
  for (let turn = 0; turn < 3; turn++) {
    await pool.only(a);
    await pool.until('something waits', () => pool.fileBytes > 0);
    await pool.pass(10_000);
    t.ok(pool.fileBytes < 620_000, `${pool.fileBytes} bytes wait`);
    await pool.only(b);
    await pool.pass(10_000);
  }
  await b.holds(tree);
});

t.test('two computers that agree are not up to date while a parcel is missing', async (t) => {
  const { pool, a, b, c } = await FolderPool.of(t, ['a', 'b', 'c']);
  await a.share();
  for (const member of [b, c]) await member.join();
  await pool.until('all know each other', () => a.others.length === 2 && b.state === 'upToDate');
  await pool.pass(3_000);
  await pool.only(a);
  a.write('news', 'news');
  await a.leavesChanges();
  await a.stop();
  const { disk } = pool.mailbox;
  pool.mailbox.restore({ ...disk, items: disk.items.filter(({ kind }) => kind !== 'file') });
  await pool.only(b, c);
  await pool.pass(10_000);
  t.strictSame([b.state, c.state], ['incomplete', 'incomplete']);
  t.match(await b.ask({ action: 'status' }), [{ needsSender: true }]);
  await pool.only(a);
  await pool.until('it is sent again', () => pool.fileBytes > 0);
  await pool.pass(3_000);
  await pool.only(b, c);
  await pool.until('both have it', () => b.state === 'upToDate' && c.state === 'upToDate');
  t.strictSame([b.tree(), c.tree()], [{ news: 'news' }, { news: 'news' }]);
});

t.test('changes are a trouble only while neither mailbox nor computer has them', async (t) => {
  const { pool, a, b } = await met(t, { one: '1' });
  const errorsAfterDays = async () => {
    await pool.only();
    pool.world.time.jump(4 * 86_400_000);
    await pool.only(a);
    await pool.until('a rests', () => a.state === 'alone');
    return errorsOf(a.folders).map(({ kind }) => kind);
  };
  pool.mailbox.state = 'down';
  a.write('two', '2');
  await pool.until(
    'it is read',
    () => a.folder.context.ledger.counts.files === 2 && !a.folder.isBusy,
  );
  t.strictSame(await errorsAfterDays(), ['noSecondCopy']);
  pool.mailbox.state = 'up';
  await a.leavesChanges();
  t.strictSame(await errorsAfterDays(), []);
  await pool.only(b);
  await b.holds({ one: '1', two: '2' });
  await pool.pass(5_000);
  await pool.only(a);
  await pool.until('the mailbox is empty', () => pool.fileBytes === 0);
  t.strictSame(await errorsAfterDays(), []);
});

t.test('[FOLD-17] an always-on device keeps a folder only while a writer allows it', async (t) => {
  const { pool, a, b, keeper } = await FolderPool.of(t, ['a', 'b', 'keeper'], {
    hasMailbox: false,
  });
  await keeper.stop();
  keeper.diskLimitBytes = 1_000_000;
  await pool.only(a, keeper);
  a.write('plan', 'first');
  await a.share({ writers: [] });
  await pool.pass(5_000);
  t.equal(keeper.folders.joined.size, 0);
  await a.ask({ action: 'set', folder: 'Club', isKept: true });
  await pool.until('it has joined', () => keeper.folders.joined.size === 1);
  await keeper.holds({ plan: 'first' });
  a.write('too large', randomBytes(600_000));
  await pool.until(
    'it is full',
    () => keeper.folder.puller.problems.get('too large') === 'diskFull',
  );
  a.remove('too large');
  await pool.until('it is up to date', () => keeper.state === 'upToDate');

  await pool.only(b, keeper);
  await b.join();
  await b.holds({ plan: 'first' });
  await t.rejects(b.ask({ action: 'set', folder: 'Club', isKept: false }), /READ_ONLY/);
  await t.rejects(b.ask({ action: 'free', folder: 'Club', path: 'plan' }), /NO_KEEPER/);
  const { root } = keeper.folder.settings;
  await pool.only(a, keeper);
  await a.ask({ action: 'set', folder: 'Club', isKept: false });
  await pool.until('its copy is deleted', () => !existsSync(root));
  t.strictSame(a.tree(), { plan: 'first' });
});

t.test('a renamed file is sent after all if its first name never arrived', async (t) => {
  const { pool, a, b, c } = await FolderPool.of(t, ['a', 'b', 'c']);
  await a.share();
  for (const member of [b, c]) await member.join();
  await pool.until('all know each other', () => a.others.length === 2 && b.state === 'upToDate');
  await pool.pass(3_000);
  await pool.only(c);
  c.write('draft', 'by c');
  await c.leavesChanges();
  // The other two meet without the mailbox, so a takes b for being in step when the older change comes.
  pool.mailbox.state = 'down';
  await pool.only(a, b);
  await pool.until('they agree', () => a.state === 'upToDate');
  await pool.pass(1_000);
  await pool.only();
  pool.mailbox.state = 'up';
  await pool.only(a, c);
  await a.holds({ draft: 'by c' });
  await pool.pass(3_000);
  renameSync(join(a.root, 'draft'), join(a.root, 'final'));
  await a.leavesChanges();
  await c.holds({ final: 'by c' });
  await pool.pass(5_000);
  for (const member of [b, a]) {
    await pool.only(member);
    await pool.pass(8_000);
  }
  await a.leavesChanges();
  await pool.only(b);
  await b.holds({ final: 'by c' });
  t.pass();
});
