// Decides when the next test file starts. Many files wait for timers and connections, and one more can use that time.
import { cpus } from 'node:os';
import { setTimeout } from 'node:timers/promises';

const PARALLEL_FILES = 2;
export const PARALLEL_FILES_MAX = 3;
const SAMPLE_MS = 300;
/** A further file starts if at least this many cores were idle during a sample. */
const IDLE_CORES_MIN = 0.6;

/** Runs all files in their order. Resolves to their results. */
export async function runInSlots<Result>(
  files: readonly string[],
  run: (file: string) => Promise<Result>,
  idleCores: () => Promise<number> = sampleIdleCores,
): Promise<Result[]> {
  const results: Promise<Result>[] = [];
  const running = new Set<Promise<unknown>>();
  for (const file of files) {
    while (running.size >= PARALLEL_FILES) {
      const samples = running.size < PARALLEL_FILES_MAX ? [idleCores()] : [];
      const idle = await Promise.race([...running, ...samples]);
      if (typeof idle === 'number' && idle >= IDLE_CORES_MIN) break;
    }
    const result = run(file);
    const ended: Promise<unknown> = result.then(() => running.delete(ended));
    running.add(ended);
    results.push(result);
  }
  return Promise.all(results);
}

async function sampleIdleCores(): Promise<number> {
  const idleMs = () => cpus().reduce((sum, { times }) => sum + times.idle, 0);
  const [beforeMs, startedMs] = [idleMs(), performance.now()];
  await setTimeout(SAMPLE_MS);
  return (idleMs() - beforeMs) / (performance.now() - startedMs);
}
