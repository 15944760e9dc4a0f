// `npm run sim`: the deterministic simulation of the cluster, on all CPU cores. With --exhaustive it checks
// every history of a small cluster.

import { availableParallelism } from 'node:os';
import { runExhaustiveCli } from '../exhaustive/cli.ts';
import { parseCommand, runCli } from './cli.ts';
import { WorkerPool } from './worker-pool.ts';

const print = (line: string): void => console.log(line);
const args = process.argv.slice(2);

async function runSeedsOnAllCores(): Promise<number> {
  const pool = new WorkerPool(parseCommand(args)?.workers ?? availableParallelism());
  try {
    return await runCli(args, (task) => pool.run(task), print, pool.size);
  } finally {
    await pool.stop();
  }
}

process.exitCode = await (args[0] === '--exhaustive'
  ? runExhaustiveCli(args.slice(1), print)
  : runSeedsOnAllCores());
