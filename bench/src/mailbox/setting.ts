// What each measurement of the mailbox bench begins with: a node, its mailbox, and the link to them.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RunningCluster } from '@rockpool/e2e';
import { Child } from '../harness/child.ts';
import { EngineDevice, succeed } from './engine-device.ts';
import type { Link } from './link-main.ts';

export type Setting = Awaited<ReturnType<typeof startSetting>>;

/** `running` ends all of it. */
export async function startSetting(running: AsyncDisposableStack) {
  const directory = await mkdtemp(join(tmpdir(), 'rockpool-bench-'));
  running.defer(() => rm(directory, { recursive: true, force: true, maxRetries: 5 }));
  const cluster = await RunningCluster.start({ nodes: 1, mailbox: true });
  running.defer(() => cluster.discard());
  const args = [join(import.meta.dirname, 'link-main.ts')];
  const child = await Child.start({ command: process.execPath, args, servesCalls: true });
  running.defer(() => child.stop());
  const port = Number(new URL(cluster.origin).port);
  const file = join(directory, 'measured.bin');
  const link: Link = JSON.parse(await child.call('listen', JSON.stringify({ port, file })));
  const device = async (name: string) =>
    running.use(await EngineDevice.open(join(directory, name), cluster.origin));
  return { directory, cluster, port, link, device };
}

/** The owner of a pool whose mailbox is on, and an invite to it. */
export async function ownerWithMailbox({ cluster, device }: Setting) {
  const owner = await device('owner');
  await owner.createAccount(await cluster.firstAdminLink());
  const { poolId } = succeed(await owner.rockpool.createPool('Harbour'));
  await owner.until('the mailbox is known', ({ me }) => me?.mailbox !== undefined);
  succeed(await owner.rockpool.setMailbox(poolId, true));
  return { owner, invite: succeed(await owner.rockpool.invite(poolId)).link };
}
