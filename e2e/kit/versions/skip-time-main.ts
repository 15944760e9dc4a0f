// With `node --import skip-time-main.ts`, each SIGUSR2 sets the monotonic clock of the process and of its threads ten minutes ahead.
import { BroadcastChannel, isMainThread } from 'node:worker_threads';

const SKIP_MS = 10 * 60_000;

let skippedMs = 0;
const now = performance.now.bind(performance);
performance.now = () => now() + skippedMs;

const skip = () => {
  skippedMs += SKIP_MS;
};
// Only the main thread gets signals.
const threads = new BroadcastChannel('skip-time');
threads.onmessage = skip;
threads.unref();
if (isMainThread) {
  process.on('SIGUSR2', () => {
    skip();
    threads.postMessage('skip');
  });
}
