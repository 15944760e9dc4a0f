// One agent behind a slow upload sends a file to eight others, which pass blocks on to each other. Compared to the time that
// one receiver takes.

import { basename } from 'node:path';
import { digest, RunningCluster } from '@rockpool/e2e';
import type { Bench, Contestant, Sample } from '../harness/bench.ts';
import { withDirectory } from '../harness/with-directory.ts';
import { startAgent } from '../transfer/agent-member.ts';
import type { Member } from '../transfer/engine-member.ts';
import { writeRandomFile } from '../transfer/random-file.ts';
import { withTimeout } from '../transfer/transfer.ts';
import {
  missingForNetworks,
  RECEIVER_END,
  SENDER_END,
  twoNetworks,
  UPLOAD_20_MBIT,
} from '../transfer/two-networks.ts';

const MIB = 2 ** 20;
/** Converts --seconds to the size of the file. The default takes about 20 seconds. */
const MIB_PER_SECOND = 12;
const TIMEOUT_MS_PER_MIB = 10_000;

export const swarmBench: Bench = {
  name: 'swarm',
  summary: 'one source behind 20 Mbit/s sends a file to eight receivers, compared to one receiver',
  defaultRounds: 1,
  missingRequirement: missingForNetworks,
  contestants: async () => [contestant('ours', 8), contestant('one', 1)],
  ratios: [{ key: 'eightReceivers', figure: 'seconds', peer: 'one' }],
};

function contestant(key: string, receivers: number): Contestant {
  return {
    key,
    description: `agents, of which ${receivers} receive`,
    measure: (seconds) =>
      withDirectory(async (directory) => {
        const mib = seconds * MIB_PER_SECOND;
        return measure(await writeRandomFile(directory, mib * MIB), mib, receivers);
      }),
  };
}

async function measure(path: string, mib: number, count: number): Promise<Sample> {
  await using running = new AsyncDisposableStack();
  const networks = running.use(
    await twoNetworks(async (spaces) => {
      await spaces.cable(...SENDER_END, ...RECEIVER_END);
      const [side, name] = SENDER_END;
      await spaces.run(side, ['tc', 'qdisc', 'add', 'dev', name, 'root', ...UPLOAD_20_MBIT]);
    }),
  );
  const cluster = await RunningCluster.start({ nodes: 1, mailbox: false });
  running.defer(() => cluster.discard());
  await networks.forward(cluster.origin);
  const source = await startAgent(await cluster.firstAdminLink(), { enter: networks.sender });
  running.defer(() => source.stop());
  const receivers: Member[] = [];
  for (let i = 0; i < count; i++) {
    const link = await (i === 0 ? source.createPool() : source.invite());
    const receiver = await startAgent(link, { enter: networks.receiver });
    running.defer(() => receiver.stop());
    receivers.push(receiver);
    await receiver.connected();
  }
  const name = basename(path);
  const startedMs = performance.now();
  const arrivals = receivers.map((receiver) => receiver.waitForCompletion(name));
  await withTimeout(mib * TIMEOUT_MS_PER_MIB, Promise.all([source.offer(path), ...arrivals]));
  const seconds = (performance.now() - startedMs) / 1000;
  const sent = await digest(path);
  for (const receiver of receivers) {
    if ((await receiver.digest(name)) !== sent) throw new Error('another file arrived');
  }
  return { seconds };
}
