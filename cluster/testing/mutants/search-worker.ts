// The thread of `searchSeeds`. It announces each task before it runs it, and ends with an error at the first failure.

import { setImmediate as turn } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';
import { putBack } from '@rockpool/system/testing';

putBack(workerData.mutant);
const { runTask } = await import('../sim/run-task.ts');
for (const task of workerData.tasks) {
  parentPort?.postMessage(task);
  const { violation } = await runTask(task);
  if (violation) throw new Error(violation.property);
  // Node reports an unhandled rejection only between turns, and it must count for this task.
  await turn();
}
