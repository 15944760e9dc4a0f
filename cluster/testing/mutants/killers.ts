// Runs the scenarios and the simulation with a mutant. Neither is adapted to any mutant.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { importMutated, type Mutant } from '@rockpool/system/testing';
import type { RunTask } from '../sim/run-seeds.ts';
import { runTask, STACK_EVERY, type Task, worldOf } from '../sim/run-task.ts';

const SCENARIOS = join(import.meta.dirname, '..', '..', 'test', 'scenarios');
const WORKER = join(import.meta.dirname, 'search-worker.ts');
/** Each search begins at one of these seeds. They are so far apart that searches never overlap. */
const FIRST_SEEDS = [1, 1_000_001, 2_000_001, 3_000_001, 4_000_001];
const MAJORITY = 3;
const SEEDS_MAX = 2_000;
/** No seed needs nearly this long, even on a busy machine. */
const RUN_LIMIT_MS = 300_000;

/** The scenarios and most seeds run only the core, where other mutants change nothing. */
const isInCore = ({ file }: Mutant) => file.startsWith('cluster/src/core/');

export async function failingScenarios(mutant: Mutant): Promise<string[]> {
  if (!isInCore(mutant)) return [];
  const { runScenario }: typeof import('../scenarios/run-scenario.ts') = await importMutated(
    mutant,
    'cluster/testing/scenarios/run-scenario.ts',
  );
  return readdirSync(SCENARIOS)
    .toSorted()
    .filter((name) => {
      const text = readFileSync(join(SCENARIOS, name), 'utf8');
      try {
        return runScenario(text) !== text;
      } catch {
        return true;
      }
    });
}

export async function simulationWith(mutant: Mutant): Promise<RunTask> {
  const mutated: { runTask: RunTask } = await importMutated(
    mutant,
    'cluster/testing/sim/run-task.ts',
  );
  return mutated.runTask;
}

/** A majority of the searches must succeed, so that one lucky seed does not count as a kill. */
export async function killBySimulation(mutant: Mutant): Promise<string> {
  const kills: string[] = [];
  for (const firstSeed of FIRST_SEEDS) {
    const kill = await searchSeeds(mutant, firstSeed, SEEDS_MAX);
    if (kill !== undefined && kills.push(kill) === MAJORITY) return kills.join(', ');
  }
  throw new Error(`only ${kills.length} searches of ${SEEDS_MAX} seeds have found it`);
}

/**
 * Describes the first seed that fails with the mutant, if any. That seed must pass without it. The search has its own thread,
 * because a mutant may also cause a crash or an endless loop.
 */
export async function searchSeeds(mutant: Mutant, firstSeed: number, seeds: number) {
  const tasks = Array.from({ length: seeds }, (_, at) => firstSeed + at)
    .map((seed) => ({ world: worldOf(seed, STACK_EVERY), seed }))
    .filter(({ world }) => world !== 'core' || isInCore(mutant));
  const worker = new Worker(WORKER, { workerData: { mutant, tasks } });
  const timer = setTimeout(() => worker.terminate(), RUN_LIMIT_MS);
  let task: Task | undefined;
  let failure = 'the run did not end';
  worker.on('message', (started: Task) => {
    task = started;
    timer.refresh();
  });
  worker.on('error', ({ message }: Error) => {
    failure = message;
  });
  const exitCode = await new Promise((resolve) => worker.on('exit', resolve));
  clearTimeout(timer);
  if (exitCode === 0) return undefined;
  if (task === undefined) throw new Error(`it does not load: ${failure}`);
  const { violation } = await runTask(task);
  if (violation) throw new Error(`seed ${task.seed} fails without it too: ${violation.message}`);
  return `${failure} in seed ${task.seed}`;
}
