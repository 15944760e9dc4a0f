// Who ends a folder and brings it back, and what a phone does with its files.
import { changeInWords } from '@rockpool/client-core';
import { folderIdOf } from '@rockpool/protocol/live';
import t from 'tap';
import { FolderPool, type Member } from './kit/folder-pool.ts';

const DAY_MS = 86_400_000;

const setBackup = ({ client }: Member, id: string, isOn: boolean) =>
  client.rockpool.setFolderBackup(client.pool.id, id, isOn);
const endedOn = ({ client }: Member) => client.pool.endedFolders?.map(({ name }) => name);
const linesOn = ({ client }: Member) =>
  client.pool.entries.flatMap((it) =>
    it.kind === 'setting' && it.key === 'folder' ? [[it.author.userId, it.value]] : [],
  );
const userOf = ({ client }: Member) => client.view.me?.userId;

/** The first phone is the owner's, and the second one starts the folder. */
async function club(test: Parameters<typeof FolderPool.of>[0], isReadOnly = false) {
  const all = await FolderPool.of(test, ['phone', 'phone2', 'phone3', 'a']);
  const { pool, phone: owner, phone2: starter, phone3: member } = all;
  await owner.client.succeeds(owner.client.rockpool.setBackup(owner.client.pool.id, true));
  await pool.pass(5_000);
  const { client } = starter;
  const id = await client.succeeds(client.rockpool.startFolder(client.pool.id, 'Club', isReadOnly));
  const saves = async (content: string, path = 'Minutes.txt') => {
    await starter.add(path, content, 'replace');
    await pool.until('the backup has it', () => starter.shown?.waiting === 0);
  };
  await starter.lists([]);
  await saves('first');
  await member.lists(['Minutes.txt']);
  const wait = async (days: number) => {
    await pool.only();
    pool.world.time.jump(days * DAY_MS);
    await pool.only(owner, starter, member);
    await pool.pass(10_000);
  };
  return { ...all, owner, starter, member, id, saves, wait };
}

t.test(
  '[FOLD-23] its starter or an owner ends a folder, and has 30 days to undo that',
  async (t) => {
    const { pool, owner, starter, member, id, wait } = await club(t);
    const refusal = (isOn: boolean) => member.client.failureOf(setBackup(member, id, isOn));
    t.strictSame(
      [owner, starter, member].map((it) => it.shown?.mayEnd),
      [true, true, undefined],
    );
    t.equal(await refusal(false), 'FOLDER_NOT_YOURS');

    await starter.client.succeeds(setBackup(starter, id, false));
    await wait(29);
    t.strictSame([owner, starter, member].map(endedOn), [['Club'], ['Club'], undefined]);
    t.equal(member.shown, undefined);
    t.equal(await refusal(true), 'FOLDER_NOT_YOURS');
    await owner.client.succeeds(setBackup(owner, id, true));
    await member.lists(['Minutes.txt']);
    t.equal(String(await member.read('Minutes.txt')), 'first');

    await owner.client.succeeds(setBackup(owner, id, false));
    await pool.pass(5_000);
    await starter.client.succeeds(setBackup(starter, id, true));
    await member.lists(['Minutes.txt']);
    t.equal(String(await member.read('Minutes.txt')), 'first', 'also without a restart');

    await owner.client.succeeds(setBackup(owner, id, false));
    await pool.pass(5_000);
    await wait(31);
    t.equal(endedOn(owner), undefined);
    t.equal(await owner.client.failureOf(setBackup(owner, id, true)), 'FOLDER_UNKNOWN');
    t.notOk(pool.mailbox.backup.disk.items.some((it) => it.kind === 'file' && !it.isDeleted));
  },
);

t.test("[FOLD-23] another member's record ends nothing", async (t) => {
  const { pool, owner, member, a, id } = await club(t);
  const { definition } = a.folders.offered()[0] ?? {};
  if (definition === undefined) throw new Error('the folder is not offered');
  t.equal(Buffer.from(folderIdOf(member.client.openPool.ref[1], definition)).toString('hex'), id);
  await pool.during(
    member.client.openPool.writeSecond('folderBackup', { v: 1, definition, on: 0 }),
  );
  await pool.pass(5_000);
  t.has(owner.shown, { isBackedUp: true });
});

t.test('[FOLD-23] commands end a folder and bring it back', async (t) => {
  const { pool, a, owner, member } = await club(t);
  await t.rejects(a.ask({ action: 'end', folder: 'Club' }), /UNUSABLE/);
  const { rockpool, pool: view } = owner.client;
  await owner.client.succeeds(rockpool.setRole(view.id, a.client.view.me?.userId ?? '', 'owner'));
  await pool.until('a is an owner', () => a.client.pool.role === 'owner');
  await a.ask({ action: 'end', folder: 'Club' });
  await pool.until('it has ended', () => member.shown === undefined);
  t.match(await a.ask({ action: 'bringBack', folder: 'Club' }), [{ state: 'offered' }]);
  await a.join();
  await a.holds({ 'Minutes.txt': 'first' });
  await t.rejects(a.ask({ action: 'end', folder: 'Club' }), /UNUSABLE/);
});

t.test('[FOLD-27] lines say who has started, ended and brought back a folder', async (t) => {
  const { pool, a, owner, starter, member, id } = await club(t);
  const expected = [[userOf(starter), 'started']];
  const turn = async (by: Member, isOn: boolean, value: string) => {
    await by.client.succeeds(setBackup(by, id, isOn));
    await by.client.succeeds(setBackup(by, id, isOn));
    await pool.pass(5_000);
    expected.push([userOf(by), value]);
  };
  await turn(owner, false, 'ended');
  await turn(starter, true, 'broughtBack');
  await a.join();
  await pool.pass(5_000);
  await turn(owner, false, 'takenOut');
  await turn(owner, true, 'backedUp');
  await turn(starter, false, 'takenOut');
  await a.ask({ action: 'leave', folder: 'Club' });
  expected.push([userOf(a), 'ended']);
  await pool.pass(5_000);
  for (const it of [member, a]) t.strictSame(linesOn(it), expected);
  t.equal(member.client.pool.unread, 0);
  const last = member.client.pool.entries.at(-1);
  t.match(last?.kind === 'setting' && changeInWords(last), / ended the folder “Club”$/);
  await pool.only();
  await pool.only(member);
  await pool.pass(5_000);
  t.strictSame(linesOn(member), expected, 'also after a restart');
});

t.test('[FOLD-1] only the starter and the owners write in a read-only folder', async (t) => {
  const { owner, starter, member } = await club(t, true);
  t.strictSame(
    [owner, starter, member].map((it) => it.shown?.mayWrite),
    [true, true, false],
  );
  t.strictSame(linesOn(member), [[userOf(starter), 'startedReadOnly']]);
  await t.rejects(member.add('Minutes.txt', 'forged', 'replace'), /FOLDER_READ_ONLY/);
  t.equal(String(await member.read('Minutes.txt')), 'first');
});

t.test('[FOLD-21] a phone brings back a version that somebody has replaced', async (t) => {
  const { pool, starter, member, saves } = await club(t);
  await saves('spoiled');
  const versions = () => member.act((it, ...at) => it.listFolderVersions(...at, 'Minutes.txt'));
  const restore = (hash: string) =>
    member.act((it, ...at) => it.restoreFolderVersion(...at, 'Minutes.txt', hash));
  await pool.until('it is listed', async () => (await versions()).length === 1);
  const [{ hash = '', size } = {}] = await versions();
  t.equal(size, 'first'.length);
  await t.rejects(restore('00'.repeat(32)), /FOLDER_NOT_KEPT/);
  await restore(hash);
  await restore(hash);
  await pool.until(
    'all have it',
    async () => String(await starter.read('Minutes.txt')) === 'first',
  );
  t.strictSame(
    (await versions()).map((it) => it.size),
    ['spoiled'.length],
  );
});

t.test('[FOLD-28] a link follows a file that is replaced or renamed', async (t) => {
  const { starter, saves } = await club(t);
  const linkNow = async () => (await starter.list({ words: 'txt min' })).rows[0]?.link ?? '';
  const pathsOf = async (link: string) => (await starter.list({ link })).rows.map((it) => it.path);
  const first = await linkNow();
  await saves('second');
  const second = await linkNow();
  t.not(second, first, 'an open file is read again');
  t.strictSame(await pathsOf(first), ['Minutes.txt']);
  await starter.act((it, ...at) => it.renameInFolder(...at, 'Minutes.txt', 'May.txt'));
  t.strictSame(await pathsOf(second), ['May.txt']);
  await starter.act((it, ...at) => it.deleteInFolder(...at, 'May.txt'));
  t.strictSame(await pathsOf(second), []);
  t.equal((await starter.list({ path: 'Gone' })).isDirectory, false);
});
