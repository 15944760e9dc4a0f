// Many clients in a process of their own.
import { join } from 'node:path';
import { Child } from '../harness/child.ts';

const ARRIVAL_MAX_MS = 300_000;

export interface CrowdOptions {
  readonly membersPath: string;
  /** The HTTP ports of the nodes. */
  readonly ports: readonly number[];
  /** Whether each client also watches its pool, and so learns who is online. */
  readonly watches: boolean;
}

export interface Arrival {
  /** The time until the last client was ready. */
  readonly seconds: number;
  /** Refused or failed connections, and those that a real client would have given up. */
  readonly retries: number;
  /** The longest wait for a node's first frame. */
  readonly slowestHelloMs: number;
}

export function startCrowd(options: CrowdOptions): Promise<Child> {
  const args = [join(import.meta.dirname, 'crowd-main.ts'), JSON.stringify(options)];
  return Child.start({ command: process.execPath, args, servesCalls: true });
}

/** This many more clients connect at once. */
export async function arrive(crowd: Child, sockets: number): Promise<Arrival> {
  const timer = setTimeout(() => void crowd.stop(), ARRIVAL_MAX_MS);
  return JSON.parse(await crowd.call('arrive', `${sockets}`).finally(() => clearTimeout(timer)));
}
