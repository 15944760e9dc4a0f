// Transfers a file between the devices of two members, with a real cluster of one node. The time begins when the sender is
// given the file on its disk, and ends when the receiver has it in its store.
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
  const path = await writeRandomFile(directory, bytes);
  const cluster = await RunningCluster.start({ nodes: 1, mailbox: false });
  starting.defer(() => cluster.discard());
  await makeReachable?.(cluster.origin);
  const sender = await from(await cluster.firstAdminLink());
  starting.defer(() => sender.stop());
  const receiver = await to(await sender.createPool());
  starting.defer(() => receiver.stop());
  await Promise.all([sender.connected(), receiver.connected()]);
  const started = starting.move();
  const name = basename(path);
  return {
    begin: async () => {},
    async arrived() {
      const startedMs = performance.now();
      await Promise.all([receiver.waitForCompletion(name), sender.offer(path)]);
      return performance.now() - startedMs;
    },
    digests: async () => ({ sent: await digest(path), received: await receiver.digest(name) }),
    cpu: async () => new Map([...(await sender.cpu()), ...(await receiver.cpu())]),
    stop: () => started.disposeAsync(),
  };
}
