// Repeats a task for every group that this node leads, with a pause after each round.

import type { BackgroundCluster, Timers } from './background-cluster.ts';

export interface RepeatOptions {
  readonly cluster: BackgroundCluster;
  readonly timers: Timers;
  /** Is called when the task has failed for a group. The next round repeats the task. */
  readonly onFailure: (group: number, reason: unknown) => void;
}

export interface RepeatedTask {
  /** Resolves when the current round has ended. */
  stop(): Promise<void>;
}

export function repeatOnLeader(
  { cluster, timers, onFailure }: RepeatOptions,
  pauseMs: number,
  task: (group: number, isStopped: () => boolean) => Promise<void>,
): RepeatedTask {
  let stopped = false;
  let running = Promise.resolve();
  const isStopped = () => stopped;
  const runForAll = async () => {
    for (const group of cluster.groups) {
      if (stopped) return;
      if (!cluster.isLeader(group)) continue;
      await task(group, isStopped).catch((reason: unknown) => onFailure(group, reason));
    }
  };
  const startRound = () => {
    running = runForAll().then(() => {
      if (!stopped) cancel = timers.after(pauseMs, startRound);
    });
  };
  let cancel = timers.after(pauseMs, startRound);
  return {
    async stop() {
      stopped = true;
      cancel();
      await running;
    },
  };
}
