// Takes backups at random nodes while faults occur. A backup may fail. One that succeeds must have, in all groups,
// exactly the entries that were committed at one instant while it was taken.

import type { EventQueue } from '@rockpool/system/testing';
import { readBackup } from '../../../src/backup/read-backup.ts';
import type { ClusterNode } from '../../../src/node/cluster-node.ts';
import { NodeError } from '../../../src/node-error.ts';
import { ClusterError } from '../../../src/ports.ts';
import type { CoverageCounter } from '../coverage.ts';
import type { Random } from '../random.ts';
import { check } from '../violation.ts';
import type { SimMachine } from './sim-machine.ts';
import { membersOf } from './stack-nemesis.ts';

const EVERY_MS = 10_000;

export interface StackBackupDeps {
  readonly queue: EventQueue;
  readonly random: Random;
  readonly coverage: CoverageCounter;
  readonly machines: readonly SimMachine[];
  /** The highest commit index of any node, for each group. */
  readonly committed: () => readonly number[];
  readonly broken: (error: unknown) => void;
}

interface Taking {
  readonly machine: SimMachine;
  readonly cluster: ClusterNode;
  /** What was committed after each event since the backup began. */
  readonly instants: Set<string>;
}

export class StackBackups {
  readonly #deps: StackBackupDeps;
  readonly #taking = new Set<Taking>();
  #isStopped = false;

  constructor(deps: StackBackupDeps) {
    this.#deps = deps;
  }

  start(): void {
    const { queue, random, machines, committed, broken } = this.#deps;
    queue.after(random.exponential(EVERY_MS), () => {
      if (this.#isStopped) return;
      this.start();
      const machine = random.pick(membersOf(machines));
      const { cluster, loop, store, damage } = machine;
      if (cluster === undefined || damage !== undefined || store?.backupSnapshots !== 0) return;
      store.backupSnapshots = cluster.groups.length;
      loop?.enter(() => {
        const taking = { machine, cluster, instants: new Set([committed().join()]) };
        this.#take(taking).then(() => {
          store.backupSnapshots = 0;
        }, broken);
      });
    });
  }

  stop(): void {
    this.#isStopped = true;
  }

  afterEvent(): void {
    for (const taking of this.#taking) {
      // The backup of a process that has died never ends.
      if (taking.machine.cluster !== taking.cluster) this.#taking.delete(taking);
      else taking.instants.add(this.#deps.committed().join());
    }
  }

  async #take(taking: Taking): Promise<void> {
    this.#taking.add(taking);
    try {
      for await (const part of readBackup(await taking.cluster.backup())) {
        if (part.kind !== 'head') continue;
        const saved = part.head.groups.map(({ base }) => base.index).join();
        check(taking.instants.has(saved), 'backup', () => `no instant had the indexes ${saved}`);
        this.#deps.coverage.count('backup.taken');
      }
    } catch (error) {
      // The simulated disks also fail reads.
      const isCoded = error instanceof ClusterError || error instanceof NodeError;
      if (!isCoded) throw error;
    } finally {
      this.#taking.delete(taking);
    }
  }
}
