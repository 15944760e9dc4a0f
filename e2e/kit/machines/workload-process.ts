// A Workload in a process of its own, because only the network namespace of the browsers reaches the machines.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import type { Machines } from './machines.ts';
import type { Workload } from './workload.ts';

const MAIN = join(import.meta.dirname, 'workload-main.ts');

export class WorkloadProcess {
  readonly #child: ChildProcess;

  constructor(cluster: Machines, firstAdminLink: string) {
    const addresses = cluster.all.map(({ address }) => address);
    const [command = '', ...args] = [
      ...cluster.enter,
      process.execPath,
      MAIN,
      firstAdminLink,
      ...addresses,
    ];
    const env = { ...process.env, NODE_EXTRA_CA_CERTS: cluster.authorityPath };
    this.#child = spawn(command, args, { env, stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
  }

  /** One call at a time. */
  async call<Method extends keyof Workload>(
    method: Method,
    ...args: Parameters<Workload[Method]>
  ): Promise<Awaited<ReturnType<Workload[Method]>>> {
    this.#child.send([method, ...args]);
    const [{ value, error }] = await once(this.#child, 'message');
    if (error !== undefined) throw new Error(error);
    return value;
  }

  stop(): void {
    this.#child.kill();
  }
}
