// `npm run sim`: the deterministic simulation of the cluster, on all CPU cores. With --exhaustive it checks every
// history of a small cluster.
//
// A seed runs the Raft core alone or whole nodes (run-task.ts), and also lets identical nodes form a cluster
// (forming/). violation.ts explains the properties, `--faults` lists the kinds of fault, and cli.ts has the other
// options. `--exhaustive --changes 1 --campaigns 0 --proposals 0` searches every history of one change of members.
//
// TLS, LevelDB and the file system are only modelled. Restore, recovery and joining are tested on real stores and
// sockets instead. Writes that fail on a nearly full disk, and damage that no node can notice, are not simulated.
//
// A run in cluster/test/sim/regressions has a sentence on what it showed. A seed that has shown a wrong check is kept
// in stack.long.test.ts or simulation.long.test.ts beside that folder. A change to the mix of faults changes what a
// seed does, so a kept run must then still fail with its mistake put back; otherwise find and shrink another.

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
