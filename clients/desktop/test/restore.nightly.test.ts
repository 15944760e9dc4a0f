// Restores a cluster from a backup. After the backup, a person joins and a device is added. The clients return these lost
// changes to the restored cluster.

import { join } from 'node:path';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { TestNode } from '../testing/index.ts';
import { linkAgent } from './kit/link-agent.ts';
import { shortDirectory } from './kit/short-directory.ts';
import { stopForGood, TestPerson } from './kit/test-person.ts';

const dir = shortDirectory(t);

interface Status {
  readonly sockets: { readonly device: number };
  readonly grace?: { readonly chains: number; readonly undecided: number };
}

t.test('clients return the changes that were made after the backup', async (t) => {
  const node = await TestNode.start(join(dir, 'server'));
  const ada = await TestPerson.create(join(dir, 'ada'), node.origin, await node.adminFragment());
  await ada.rockpool.renameMe('Ada', 200);
  await ada.rockpool.createPool('Book club');
  const file = join(dir, 'backup');
  t.match(await node.command('backup', file), { code: 0 });
  const ben = await TestPerson.create(join(dir, 'ben'), node.origin, await ada.invite());
  await ada.until('Ben has joined', ({ pools }) => pools[0]?.members.length === 2);
  const agent = await linkAgent(join(dir, 'agent'), ada);
  t.teardown(async () => {
    await agent.end('SIGTERM');
    await stopForGood([ada, ben]);
    await node.stop();
  });
  const status = async (): Promise<Status> =>
    JSON.parse((await node.command('status', '--json')).out);
  const untilStatus = (what: string, holds: (status: Status) => boolean) =>
    until(what, async () => holds(await status()));

  await node.restore(file, join(dir, 'server', 'restored'));
  await ada.until('Ada sees the grace period', ({ server }) => server.graceEndsMs !== undefined);
  await untilStatus('her pool and account are returned', ({ grace }) => (grace?.chains ?? 0) >= 2);
  await ben.until('Ben is signed in again', ({ server }) => server.status === 'online');
  const early = await ada.rockpool.invite(ada.poolId);
  t.match(early, { ok: false, error: { code: 'CHAIN_GRACE' } });
  t.match(await node.command('grace'), { code: 0, out: /grace period for 24 h more/ });

  t.match(await node.command('grace', '--end'), { code: 0 });
  await untilStatus('the grace period has ended', ({ grace }) => grace === undefined);
  await untilStatus('all three devices are signed in', ({ sockets }) => sockets.device === 3);
  for (const person of [ada, ben]) {
    await person.until('both are in the pool', ({ pools }) => pools[0]?.members.length === 2);
    t.equal(
      person.rockpool.view().pools[0]?.alarm,
      undefined,
      'no alarm about different histories',
    );
  }
  t.match(await ada.rockpool.invite(ada.poolId), { ok: true }, 'changes are possible again');
  t.match(await node.command('branches'), { out: 'No account or pool needs a choice.\n' });
});
