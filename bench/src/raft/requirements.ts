// Checks whether this machine can run three nodes that sync to a disk, ours or etcd's.
import { statfs } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { missingPeer, type Peer } from '../harness/peer-version.ts';

const TMPFS = 0x0102_1994;

export const ETCD: Peer = {
  program: 'etcd',
  oldest: [3, 5],
  howToGet:
    'the Debian package etcd-server has it since Debian 13, and docs/benchmarks.md#method says how to get that on Debian 12',
};

export async function missingForNodes(): Promise<string | undefined> {
  if (process.platform !== 'linux') return 'CPU time is read from /proc, which only Linux has';
  if ((await statfs(tmpdir())).type !== TMPFS) return undefined;
  return `${tmpdir()} is in memory, where a sync costs nothing; set TMPDIR to a directory on a disk`;
}

export async function missingForEtcd(): Promise<string | undefined> {
  return (await missingForNodes()) ?? missingPeer(ETCD);
}
