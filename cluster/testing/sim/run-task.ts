// Runs one seed in one of the simulated worlds. Most seeds run only the core, which is fast; every fifth runs
// whole nodes. Every fourth of these damages more disks than the cluster can tolerate.

import type { LeftOut } from './fault-schedule.ts';
import { runForming } from './forming/run-forming.ts';
import { runSimulation, type SimulationResult } from './simulation.ts';
import { runStack } from './stack/stack-world.ts';

export type World = 'core' | 'stack' | 'beyond';

/** Everything that identifies a run, as plain data, so that it can be sent to a worker or saved in a file. */
export interface Task {
  readonly world: World;
  readonly seed: number;
  readonly unsafeMs?: number;
  readonly leftOut?: LeftOut;
}

/** One in this many seeds runs whole nodes. */
export const STACK_EVERY = 5;
const BEYOND_EVERY = 4;

export function worldOf(seed: number, stackEvery: number): World {
  if (stackEvery === 0 || seed % stackEvery !== 0) return 'core';
  return (seed / stackEvery) % BEYOND_EVERY === 0 ? 'beyond' : 'stack';
}

export async function runTask({ world, ...options }: Task): Promise<SimulationResult> {
  if (world === 'core') return runSimulation(options);
  const turn = Math.floor(options.seed / STACK_EVERY);
  return await runStack({ ...options, turn, beyond: world === 'beyond' });
}

/** What `npm run sim` does for a seed: its world, and then the forming of a cluster. */
export async function runTaskAndForming(task: Task): Promise<SimulationResult> {
  const result = await runTask(task);
  return { ...result, violation: result.violation ?? (await runForming(task.seed)).violation };
}
