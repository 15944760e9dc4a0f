// Transfers a file between the devices of two members, with a real cluster of one node. The time begins when the sender is
// given the file on its disk, and ends when the receiver has it in its store.
import { execFileSync } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { digest, RunningCluster } from '@rockpool/e2e';
import type { StartMember } from './engine-member.ts';
import { writeRandomFile } from './random-file.ts';
import type { Transfer } from './transfer.ts';

export async function engineTransfer(
  [from, to]: readonly [from: StartMember, to: StartMember],
  bytes: number,
  makeReachable?: (origin: string) => Promise<void>,
): Promise<Transfer> {
  await using starting = new AsyncDisposableStack();
  const directory = await mkdtemp(join(tmpdir(), 'rockpool-bench-file-'));
  starting.defer(() => rm(directory, { recursive: true, force: true }));
  const cluster = await RunningCluster.start({ nodes: 1, mailbox: false });
  starting.defer(() => cluster.discard());
  await makeReachable?.(cluster.origin);
  const sender = await from(await cluster.firstAdminLink());
  starting.defer(() => sender.stop());
  const receiver = await to(await sender.createPool());
  starting.defer(() => receiver.stop());
  await Promise.all([sender.connected(), receiver.connected()]);
  const started = starting.move();
  let [path, files] = ['', 0];
  let offer = () => sender.offer(path);
  return {
    async prepare() {
      // The receiver would not download the same content again.
      path = await writeRandomFile(directory, bytes, `measured-${++files}.bin`);
      offer = (await sender.prepareOffer?.(path)) ?? offer;
      // No transfer may pay for the writes of the one before.
      execFileSync('sync', ['-f', path]);
    },
    async send() {
      const startedMs = performance.now();
      await Promise.all([receiver.waitForCompletion(basename(path)), offer()]);
      return performance.now() - startedMs;
    },
    digests: async () => ({
      sent: await digest(path),
      received: await receiver.digest(basename(path)),
    }),
    cpu: async () => new Map([...(await sender.cpu()), ...(await receiver.cpu())]),
    stop: () => started.disposeAsync(),
  };
}
