// Runs the scenarios and the simulation with a mutant. Neither is adapted to any mutant.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { importMutated, type Mutant } from '@rockpool/system/testing';
import type { RunTask } from '../sim/run-seeds.ts';
import { runTask, STACK_EVERY, worldOf } from '../sim/run-task.ts';

const SCENARIOS = join(import.meta.dirname, '..', '..', 'test', 'scenarios');
/** Each search begins at one of these seeds. They are so far apart that searches never overlap. */
const FIRST_SEEDS = [1, 1_000_001, 2_000_001, 3_000_001, 4_000_001];
const MAJORITY = 3;
const SEEDS_MAX = 2_000;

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

/** Describes the first seed that fails with the mutant, if any. That seed must pass without it. */
export async function searchSeeds(mutant: Mutant, firstSeed: number, seeds: number) {
  const runMutated = await simulationWith(mutant);
  for (let seed = firstSeed; seed < firstSeed + seeds; seed += 1) {
    const task = { world: worldOf(seed, STACK_EVERY), seed };
    if (task.world === 'core' && !isInCore(mutant)) continue;
    const failure = await runMutated(task).then(({ violation }) => violation?.property, String);
    if (failure === undefined) continue;
    const { violation } = await runTask(task);
    if (violation) throw new Error(`seed ${seed} fails without it too: ${violation.message}`);
    return `${failure} in seed ${seed}`;
  }
  return undefined;
}
