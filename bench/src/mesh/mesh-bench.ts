// Two agents without a direct path send a message and a file through a third one. Compared to the same pair with a direct path.
// Also counts the frames that a record costs in simulated pools.

import { basename } from 'node:path';
import { sendsPerDelivery } from '@rockpool/client-core/testing';
import { digest, RunningCluster } from '@rockpool/e2e';
import type { Bench, Sample } from '../harness/bench.ts';
import { withDirectory } from '../harness/with-directory.ts';
import { startAgent } from '../transfer/agent-member.ts';
import { writeRandomFile } from '../transfer/random-file.ts';
import { withTimeout } from '../transfer/transfer.ts';
import { missingForNetworks } from '../transfer/two-networks.ts';
import { threeNetworks } from './three-networks.ts';

const MIB = 2 ** 20;
/** Converts --seconds to the size of the file. The default takes about 20 seconds. */
const MIB_PER_SECOND = 12;
const TIMEOUT_MS_PER_MIB = 10_000;
const READY_TIMEOUT_MS = 30_000;
const POOL_SIZES = [8, 64, 500];

export const meshBench: Bench = {
  name: 'mesh',
  summary: 'two agents on links of 20 Mbit/s, connected through a third one or directly',
  defaultRounds: 1,
  missingRequirement: missingForNetworks,
  contestants: async () => [
    {
      key: 'ours',
      description: 'through a member',
      measure: async (seconds) => ({
        ...(await measure('relayed', seconds)),
        ...(await deliveryCosts()),
      }),
    },
    { key: 'direct', description: 'directly', measure: (seconds) => measure('direct', seconds) },
  ],
  ratios: [{ key: 'relayed', figure: 'mibPerSecond', peer: 'direct' }],
};

async function deliveryCosts(): Promise<Sample> {
  const figures: Record<string, number> = {};
  for (const devices of POOL_SIZES) {
    const { sends, copies } = await sendsPerDelivery(devices);
    figures[`sendsPerDelivery.${devices}`] = sends;
    figures[`copiesPerDelivery.${devices}`] = copies;
  }
  return figures;
}

async function measure(path: 'direct' | 'relayed', seconds: number): Promise<Sample> {
  await using running = new AsyncDisposableStack();
  const cluster = await RunningCluster.start({ nodes: 1, mailbox: false });
  running.defer(() => cluster.discard());
  const networks = running.use(await threeNetworks(cluster.origin, path === 'direct'));
  const start = async (link: string, enter: readonly string[]) =>
    running.adopt(await startAgent(link, { enter }), (agent) => agent.stop());
  const relay = await start(await cluster.firstAdminLink(), networks.relay);
  // Otherwise it would fetch the file, and pass it on as a source.
  await relay.declineFiles();
  const sender = await start(await relay.createPool(), networks.sender);
  await sender.connected();

  // The time counts from when the sender learns that the receiver is online.
  const seen = sender.sees(2).then(() => performance.now());
  const receiver = await start(await relay.invite(), networks.receiver);
  const hello = sender.sees(2, path).then(() => sender.say('hello'));
  await withTimeout(READY_TIMEOUT_MS, Promise.all([hello, receiver.reads('hello')]));
  const readyMs = performance.now() - (await seen);

  const mib = seconds * MIB_PER_SECOND;
  return await withDirectory(async (directory) => {
    const file = await writeRandomFile(directory, mib * MIB);
    const name = basename(file);
    const startedMs = performance.now();
    const transfer = Promise.all([sender.offer(file), receiver.waitForCompletion(name)]);
    await withTimeout(mib * TIMEOUT_MS_PER_MIB, transfer);
    const mibPerSecond = (mib * 1000) / (performance.now() - startedMs);
    if ((await receiver.digest(name)) !== (await digest(file)))
      throw new Error('another file arrived');
    if (path === 'direct') return { mibPerSecond };
    if ((await relay.relayedBytes()) < mib * MIB) throw new Error('the file took another way');
    return { mibPerSecond, relayReadyMs: readyMs };
  });
}
