// Starts a node's background work: delivering messages between shards, deleting accounts that joined no pool, and
// ending the grace period after a restore, in which clients return lost changes.

import type { Cluster } from '@rockpool/cluster';
import type { Timers } from './background-cluster.ts';
import { createAccountSweep } from './create-account-sweep.ts';
import { createGraceKeeper } from './create-grace-keeper.ts';
import { createOutboxPump } from './create-outbox-pump.ts';

const timers: Timers = {
  after(delayMs, run) {
    const timer = setTimeout(run, delayMs);
    return () => clearTimeout(timer);
  },
};

export interface BackgroundWork {
  stop(): Promise<void>;
}

export function startBackgroundWork(
  cluster: Cluster,
  nowMs: () => number,
  log: { debug(fields: object, message: string): void },
): BackgroundWork {
  const logRetry = (work: string) => (group: number, reason: unknown) => {
    log.debug({ group, err: reason }, `${work} failed and will be repeated`);
  };
  const shared = { cluster, timers, nowMs };
  const tasks = [
    createOutboxPump({ ...shared, onRetry: logRetry('the delivery of a message between shards') }),
    createAccountSweep({ ...shared, onFailure: logRetry('the search for unused accounts') }),
    createGraceKeeper({ ...shared, onFailure: logRetry('the check of a grace period') }),
  ];
  return {
    async stop() {
      await Promise.all(tasks.map((task) => task.stop()));
    },
  };
}
