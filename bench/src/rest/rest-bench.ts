// What the processes of the single container need while nobody uses them. They run from a bundle, as in the image, and in a
// network namespace, because their ports are fixed.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { NetworkNamespaces, OutputLog } from '@rockpool/e2e';
import { startProgramsFromBundle } from '../../../tools/test-bundle.ts';
import type { Bench, Sample } from '../harness/bench.ts';
import { processCpuSeconds } from '../harness/process-cpu.ts';
import { processAnonymousKib, processProportionalKib } from '../harness/process-memory.ts';
import { withDirectory } from '../harness/with-directory.ts';

const ROCKPOOL = join(import.meta.dirname, '..', '..', '..', 'bin', 'rockpool.cjs');
const READY_TIMEOUT_MS = 300_000;
/** V8 returns the memory of the start about 100 seconds after its last full collection. */
const SETTLE_MS = 150_000;

export const restBench: Bench = {
  name: 'rest',
  summary: 'memory and CPU time of the single container while nobody uses it',
  defaultRounds: 1,
  defaultSeconds: 60,
  missingRequirement: () =>
    NetworkNamespaces.missingRequirement([{ program: 'turnserver', from: 'coturn' }]),
  contestants: async () => [
    {
      key: 'ours',
      description: 'rockpool up with ROCKPOOL_ALL_IN_ONE',
      measure: (seconds) => withDirectory((directory) => measure(directory, seconds)),
    },
  ],
  ratios: [],
};

async function measure(directory: string, seconds: number): Promise<Sample> {
  await using running = new AsyncDisposableStack();
  await startProgramsFromBundle();
  running.defer(() => void delete process.env['TEST_BUNDLE']);
  const spaces = running.adopt(await NetworkNamespaces.open('rest'), (it) => it.remove());
  await spaces.add('machine');
  const launcher = spawn('env', [
    ...['ROCKPOOL_ALL_IN_ONE=yes', 'ROCKPOOL_HOST=localhost', `ROCKPOOL_DATA=${directory}`],
    ...[...spaces.enter('machine'), process.execPath, ROCKPOOL, 'up'],
  ]);
  running.defer(async () => void (launcher.kill() && (await once(launcher, 'close'))));
  const log = new OutputLog(launcher);
  await log.waitFor((text) => /Rockpool is ready/.exec(text), READY_TIMEOUT_MS);
  await delay(SETTLE_MS);
  const lines = `frontDoor  pid ${launcher.pid}\n${log.text}`.matchAll(/^(\w+) {2}pid (\d+)/gm);
  const parts = Array.from(lines, ([, name, pid]) => {
    return { name, pid: Number(pid), before: processCpuSeconds(Number(pid)) };
  });
  await delay(seconds * 1000);
  const sample: Record<string, number> = {};
  for (const { name, pid, before } of parts) {
    const figures = {
      proportionalMib: processProportionalKib(pid) / 1024,
      anonymousMib: processAnonymousKib(pid) / 1024,
      corePercent: (100 * (processCpuSeconds(pid) - before)) / seconds,
    };
    for (const [figure, value] of Object.entries(figures)) {
      sample[`all.${figure}`] = (sample[`all.${figure}`] ?? 0) + value;
      sample[`${name}.${figure}`] = value;
    }
  }
  return sample;
}
