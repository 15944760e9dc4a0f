// Preloaded into each thread of a Node server (`--expose-gc --import`). Collects garbage on SIGUSR2, so that the process
// then only has memory in use. Only the main thread gets the signal.
import { BroadcastChannel } from 'node:worker_threads';

const collect = () => globalThis.gc?.({ type: 'major', execution: 'sync', flavor: 'last-resort' });
const threads = new BroadcastChannel('collect-garbage');
threads.onmessage = collect;
threads.unref();
process.on('SIGUSR2', () => {
  threads.postMessage('');
  collect();
});
