// Runs the inputs of one target, in a thread that the test can end.

import { getHeapStatistics } from 'node:v8';
import { parentPort, workerData } from 'node:worker_threads';
import { inputOf } from './mutate.ts';
import { type FuzzTarget, HEADER_BYTES, type Job, type Summary } from './target.ts';

/** The limits of a worker cover only its heap, not its buffers. */
const BUFFER_BYTES_MAX = 512 * 1024 * 1024;

const { module, seeds, scale, current } = workerData as Job;
const { target } = (await import(module)) as { readonly target: FuzzTarget };
const [first, last] = seeds ?? [1, target.shortRuns * scale];
const header = new Int32Array(current, 0, 2);
const summary = { accepted: 0, refused: 0, slowest: { seed: 0, ms: 0 } } satisfies Summary;

// Changes of a sample that is refused itself would all end at the same check.
for (const [index, sample] of target.samples.entries()) {
  if (!(await run(-1 - index, new Uint8Array(sample))))
    throw new Error('a valid sample is refused');
}
for (let seed = first; seed <= last; seed++) {
  const input = inputOf(target, seed);
  const before = process.threadCpuUsage();
  summary[(await run(seed, input)) ? 'accepted' : 'refused']++;
  const { user, system } = process.threadCpuUsage(before);
  const ms = (user + system) / 1000;
  if (ms > summary.slowest.ms) summary.slowest = { seed, ms };
}
parentPort?.postMessage(summary);

async function run(seed: number, input: Uint8Array<ArrayBuffer>): Promise<boolean> {
  new Uint8Array(current, HEADER_BYTES).set(input);
  header.set([seed, input.length]);
  const isAccepted = await target.accepts(input);
  if (getHeapStatistics().external_memory > BUFFER_BYTES_MAX)
    throw new Error('too much memory in buffers');
  // A rejection that nobody handles ends the thread only in a later turn, and belongs to this input.
  await new Promise(setImmediate);
  return isAccepted;
}
