// A thread of the pool: receives tasks and returns results. It runs one task at a time.

import { parentPort } from 'node:worker_threads';
import { runTaskAndForming, type Task } from './run-task.ts';

const port = parentPort;
if (port === null) throw new Error('this file must be started by worker-pool.ts');
port.on('message', (task: Task) => {
  runTaskAndForming(task).then(
    (result) => port.postMessage(result),
    (error: unknown) => {
      throw error;
    },
  );
});
