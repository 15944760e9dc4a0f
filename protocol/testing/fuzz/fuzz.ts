// Seeded fuzzing of a parser, under a cap on memory and time. Valid samples are changed, and each input must be read or
// refused. Coverage does not guide the changes. The decoders of pictures, PDF and mDNS are libraries, and are not
// fuzzed.
//
// FUZZ_TARGET=photo chooses a target, FUZZ_SEEDS=17 or FUZZ_SEEDS=1-5000 its seeds, and FUZZ_SCALE=10 makes each run
// ten times as long. A seed gives another input once the samples change, so keep a finding as a named test. The targets
// `history` and `record-body` use random keys.

import { Worker } from 'node:worker_threads';
import { gzipSync } from 'node:zlib';
import type { Test } from 'tap';
import { HEADER_BYTES, type Job, type Summary } from './target.ts';

const HEAP_MB_MAX = 256;
/** Of the whole process. It ends an input that fills buffers without ever returning. */
const RESIDENT_BYTES_MAX = 2 * 1024 ** 3;
const INPUT_BYTES_MAX = 1024 * 1024;
/** It only ends an input that hangs, also on a busy machine. */
const DEADLINE_MS = 60_000;
/** The processor time of one input. Only a longer run checks it, because it depends on the machine. */
const WORK_MS_MAX = 1000;
const WATCH_MS = 100;

/** Adds a test for each of these modules, which export a `FuzzTarget`. */
export function fuzz(t: Test, folder: URL, names: readonly string[]): void {
  const { FUZZ_TARGET, FUZZ_SEEDS, FUZZ_SCALE } = process.env;
  const [first = 1, last = first] = FUZZ_SEEDS?.split('-').map(Number) ?? [];
  const seeds = FUZZ_SEEDS === undefined ? undefined : ([first, last] as const);
  for (const name of names.filter((it) => it === (FUZZ_TARGET ?? it))) {
    void t.test(`${name}: each changed sample is read or refused`, async (t) => {
      const module = new URL(`${name}.ts`, folder).href;
      const outcome = await runTarget({ module, seeds, scale: Number(FUZZ_SCALE ?? 1) });
      if ('fault' in outcome) {
        const { fault, seed, input } = outcome;
        const again = `FUZZ_TARGET=${name} FUZZ_SEEDS=${seed}`;
        t.fail(`seed ${seed}`, {
          fault,
          again,
          inputAsGzipInBase64: gzipSync(input).toString('base64'),
        });
        return;
      }
      const { accepted, refused, slowest } = outcome;
      const work = `seed ${slowest.seed} took longest, ${Math.round(slowest.ms)} ms`;
      t.pass(`${accepted} were read and ${refused} refused; ${work}`);
      if (FUZZ_SCALE !== undefined) t.ok(slowest.ms <= WORK_MS_MAX, work);
    });
  }
}

interface Failure {
  readonly fault: string;
  /** It is negative for an unchanged sample, and 0 while the target is loaded. */
  readonly seed: number;
  readonly input: Uint8Array;
}

export async function runTarget(
  job: Omit<Job, 'current'>,
  deadlineMs = DEADLINE_MS,
): Promise<Summary | Failure> {
  const current = new SharedArrayBuffer(HEADER_BYTES + INPUT_BYTES_MAX);
  const header = new Int32Array(current, 0, 2);
  const worker = new Worker(new URL('worker.ts', import.meta.url), {
    workerData: { ...job, current } satisfies Job,
    resourceLimits: { maxOldGenerationSizeMb: HEAP_MB_MAX },
  });
  const { promise, resolve } = Promise.withResolvers<Summary | string>();
  worker.on('message', resolve);
  worker.on('error', (error: Error) => resolve(error.stack ?? String(error)));
  worker.on('exit', () => resolve('it waits for something that cannot happen'));
  let running = { seed: 0, sinceMs: performance.now() };
  const watch = setInterval(() => {
    const seed = Atomics.load(header, 0);
    if (seed !== running.seed) running = { seed, sinceMs: performance.now() };
    const waitedMs = performance.now() - running.sinceMs;
    if (waitedMs > (seed === 0 ? DEADLINE_MS : deadlineMs)) resolve('it does not end');
    if (process.memoryUsage.rss() > RESIDENT_BYTES_MAX) resolve('too much memory in the process');
  }, WATCH_MS);
  const outcome = await promise;
  clearInterval(watch);
  await worker.terminate();
  if (typeof outcome !== 'string') return outcome;
  const [seed = 0, length] = header;
  return { fault: outcome, seed, input: new Uint8Array(current, HEADER_BYTES, length).slice() };
}
