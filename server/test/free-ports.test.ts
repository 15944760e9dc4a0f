import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import t from 'tap';
import { freeTcpPort } from '../src/launcher/free-ports.ts';

const MODULE = JSON.stringify(import.meta.resolve('../src/launcher/free-ports.ts'));

t.test('on Linux, a port that was found is not found again before it is used', async (t) => {
  const first = await freeTcpPort();
  // A thread has the same process id, so its search starts at the same port.
  const search = `import(${MODULE}).then(async ({ freeTcpPort }) =>
    require('node:worker_threads').parentPort.postMessage(await freeTcpPort()));`;
  const [second] = await once(new Worker(search, { eval: true }), 'message');
  t.equal(second !== first, process.platform === 'linux');
});
