// Measures the memory in use of a Node server, after it has become idle and has collected its garbage. The server must
// be started with GC_ENVIRONMENT.
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { processCpuSeconds } from './process-cpu.ts';
import { processAnonymousKib } from './process-memory.ts';

const PRELOAD = pathToFileURL(join(import.meta.dirname, 'collect-garbage.ts')).href;
/** Environment variables for the server. */
export const GC_ENVIRONMENT = { NODE_OPTIONS: `--expose-gc --import ${PRELOAD}` };

/** A second collection frees more memory. */
const COLLECTIONS = 2;
const IDLE_CHECK_MS = 500;
/** An idle server still handles heartbeats and leases. */
const IDLE_CPU_SECONDS_MAX = 0.05;
const IDLE_CHECKS_MAX = 40;

/** KiB in use when the process is idle. */
export async function settledKib(pid: number): Promise<number> {
  await waitUntilIdle(pid);
  for (let collection = 0; collection < COLLECTIONS; collection += 1) {
    process.kill(pid, 'SIGUSR2');
    await waitUntilIdle(pid);
  }
  return processAnonymousKib(pid);
}

export async function waitUntilIdle(pid: number): Promise<void> {
  let used = processCpuSeconds(pid);
  for (let check = 0; check < IDLE_CHECKS_MAX; check += 1) {
    await sleep(IDLE_CHECK_MS);
    const before = used;
    used = processCpuSeconds(pid);
    if (used - before <= IDLE_CPU_SECONDS_MAX) return;
  }
  throw new Error(`process ${pid} does not become idle`);
}
