// Tells a pool's components when a device writes a `program` record. That record names the device's software version,
// and may revoke its earlier reports of the records and files that it stores.

import type { PoolLogs } from '../records/logs/pool-logs.ts';
import type { PoolEntries } from './entries/pool-entries.ts';
import { Programs, type ProgramsDeps } from './members/programs.ts';
import type { PoolInstanceDeps } from './pool-instance-deps.ts';
import type { PoolPeers } from './pool-peers.ts';

interface PoolForPrograms extends Pick<ProgramsDeps, 'newestRecords'> {
  readonly deps: Pick<PoolInstanceDeps, 'swarm'>;
  readonly entries: PoolEntries;
  readonly logs: PoolLogs;
  readonly peers: PoolPeers;
  changed(): void;
  onReadFailed(cause: unknown): void;
}

export function createPrograms(
  pool: PoolForPrograms,
  deviceChanged: (device: string) => void,
): Programs {
  return new Programs({
    newestRecords: (rule) => pool.newestRecords(rule),
    idsOf: (device) => pool.logs.idsOf(device),
    changed: (device) => {
      deviceChanged(device);
      pool.changed();
    },
    onWithdrawn: (device, beforeMs) =>
      void pool.deps.swarm.withdrawCopies(device, beforeMs).catch(pool.onReadFailed),
    onNewWithdrawal: (device) => {
      pool.entries.copies.forget(device);
      pool.peers.sync.repeatStored(device);
    },
  });
}
