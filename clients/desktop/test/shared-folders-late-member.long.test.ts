// In a pool of over eight members that hides its history, a newcomer gets the logs of devices that are off only after a day (BKP-9).
import t from 'tap';
import { joinedRow } from '../src/features/shared-folders/folder-facts.ts';
import { FolderPool, type Member } from './kit/folder-pool.ts';

const rowOf = ({ client, folders, folder }: Member) => joinedRow(client.view, folders, folder);

t.test('[FOLD-24] a late member is not up to date without the log of a computer', async (t) => {
  const { pool, a, b } = await FolderPool.of(t, ['a', 'b']);
  const shows = (it: Member, overall: string) =>
    pool.until(
      () => JSON.stringify(rowOf(it)),
      () => rowOf(it).overall === overall,
    );
  for (let count = 0; count < 6; count++) await (await pool.add(`phone${count}`)).stop();
  const { client } = a;
  await client.succeeds(client.rockpool.setBackup(client.pool.id, true));
  await client.succeeds(client.rockpool.setRules(client.pool.id, { history: 'sinceJoining' }));
  await pool.pass(5_000);
  a.write('minutes', 'of a');
  await a.share();
  await b.join();
  await shows(a, 'upToDate');
  await pool.only(b);
  b.write('accounts', 'of b');
  await pool.during(b.folder.scanNow());
  await pool.pass(3_000);
  await shows(b, 'upToDate');
  await pool.only(a);
  await a.holds({ minutes: 'of a', accounts: 'of b' });
  const invite = await a.client.inviteFragment();
  await pool.only();
  // Otherwise the mailbox would bring the log.
  pool.mailbox.state = 'full';
  const late = await pool.add('late', true, invite);
  await pool.pass(5_000);
  await pool.only(a);
  await pool.pass(10_000);
  await pool.only(late);
  await late.join();
  await late.holds({ minutes: 'of a' });
  await pool.until('it rests', () => late.state !== 'working');
  t.match(rowOf(late), { overall: 'incomplete', needsSender: true });
  await pool.only(b);
  await pool.pass(10_000);
  await pool.only(late);
  await late.holds({ minutes: 'of a', accounts: 'of b' });
  await shows(late, 'upToDate');
});
