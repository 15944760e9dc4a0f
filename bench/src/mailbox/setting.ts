// What each measurement of the mailbox bench begins with: a node, its mailbox, and the link to them.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createDeviceKeys, type HttpPort, MemoryKeys } from '@rockpool/client-core';
import { signInAs } from '@rockpool/client-core/testing';
import { openProfile, RunningCluster } from '@rockpool/e2e';
import { fromBase64url } from '@rockpool/protocol';
import { LargePool } from '../growth/members-workload.ts';
import { Child } from '../harness/child.ts';
import { EngineDevice, succeed } from './engine-device.ts';
import type { Link } from './link-main.ts';

type Servers = Pick<RunningCluster, 'origin' | 'firstAdminLink'>;
export type Setting = Awaited<ReturnType<typeof startSetting>>;

/** `running` ends all of it. */
export function startSetting(running: AsyncDisposableStack, env: Record<string, string> = {}) {
  return settingAround(running, async () =>
    running.adopt(await RunningCluster.start({ nodes: 1, env }), (it) => it.discard()),
  );
}

export async function settingAround<Cluster extends Servers>(
  running: AsyncDisposableStack,
  startCluster: (directory: string) => Promise<Cluster>,
) {
  const directory = await mkdtemp(join(tmpdir(), 'rockpool-bench-'));
  running.defer(() => rm(directory, { recursive: true, force: true, maxRetries: 5 }));
  const cluster = await startCluster(directory);
  const args = [join(import.meta.dirname, 'link-main.ts')];
  const child = await Child.start({ command: process.execPath, args, servesCalls: true });
  running.defer(() => child.stop());
  const port = Number(new URL(cluster.origin).port);
  const file = join(directory, 'measured.bin');
  const link: Link = JSON.parse(await child.call('listen', JSON.stringify({ port, file })));
  const device = async (name: string) =>
    running.use(await EngineDevice.open(join(directory, name), cluster.origin));
  const browser = async () => {
    const proxy = `socks5://127.0.0.1:${link.socksPort}`;
    const context = await openProfile(join(directory, 'profile'), { proxy });
    return running.adopt(context, () => context.close());
  };
  return { directory, cluster, port, link, device, browser };
}

/** The owner of a pool whose mailbox is on, and an invite to it. */
export async function ownerWithMailbox({
  cluster,
  device,
}: Pick<Setting, 'device'> & { cluster: Servers }) {
  const owner = await device('owner');
  await owner.createAccount(await cluster.firstAdminLink());
  const { poolId } = succeed(await owner.rockpool.createPool('Harbour'));
  await owner.until('the mailbox is known', ({ me }) => me?.mailbox !== undefined);
  succeed(await owner.rockpool.setMailbox(poolId, true));
  return { owner, invite: succeed(await owner.rockpool.invite(poolId)).link };
}

/** The owner of a pool whose mailbox is on, and whose other members are away. */
export async function ownerOfLargePool(
  { cluster, port, device }: Setting,
  members: number,
  wrapHttp = (http: HttpPort) => http,
) {
  const token = fromBase64url((await cluster.firstAdminLink()).split('#admin=')[1] ?? '');
  if (token === undefined) throw new Error('there is no first-admin link');
  const node = { port, origin: cluster.origin, host: 'localhost', rpId: 'localhost' };
  const pool = await LargePool.create(node, token);
  await pool.addMembers(members - 1);
  const { owner: person, realm, others, state } = await pool.leave();

  const owner = await device('owner');
  const { http, store } = owner.platform;
  if (http === undefined) throw new Error('the device has no HTTP');
  const keys = new MemoryKeys();
  await signInAs({ store, keys }, realm, person);
  owner.start({ http: wrapHttp(http), keys: createDeviceKeys(crypto.subtle, keys) });
  await owner.untilPool('all are known', (it) => it.members.length === members);
  await owner.until('the mailbox is known', ({ me }) => me?.mailbox !== undefined);
  succeed(await owner.rockpool.setMailbox(owner.poolId, true));
  return { owner, others, state };
}
