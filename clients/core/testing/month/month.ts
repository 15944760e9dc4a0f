// Runs the plan of a seed, or given steps. main.ts describes the simulation.

import { type PlanOptions, planOf } from './planner.ts';
import { type Outcome, play, type Watcher } from './play.ts';
import { parsePlan, type Step } from './steps.ts';

/** The engine loads parts of itself when it first needs them. That takes real time, which would change the order of events. */
const WARM_UP = 'a1 invite i1 1; b1 join i1; a1 file m1; a1 whisper m2 b; a1 draft m3; a1 export';

let isWarm = false;

async function warmUp(): Promise<void> {
  if (isWarm) return;
  const { violation } = await play(0, () =>
    parsePlan(`use-mailbox together; use-backup; ${WARM_UP}`),
  );
  if (violation !== undefined) throw violation;
  isWarm = true;
}

export async function simulateMonth(
  { seed, ...options }: PlanOptions & { readonly seed: number },
  watch?: Watcher,
): Promise<Outcome> {
  await warmUp();
  return play(seed, (scene) => planOf(scene, options), watch);
}

/** Plays these steps in place of the seed's own plan. The seed then decides only keys and ids. */
export async function replay(
  seed: number,
  steps: readonly Step[],
  watch?: Watcher,
): Promise<Outcome> {
  await warmUp();
  return play(seed, () => steps, watch);
}
