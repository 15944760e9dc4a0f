// Runs the plan of a seed, or given steps. docs/internals/month.md describes the simulation.

import { loadRelease } from './engines.ts';
import { type PlanOptions, planOf } from './planner.ts';
import { type Outcome, play, type Watcher } from './play.ts';
import { EARLY_RELEASES, parsePlan, RELEASES, type Release, type Step } from './steps.ts';

/** The engine loads parts of itself when it first needs them. That takes real time, which would change the order of events. */
const WARM_UP = 'a1 invite i1 1; b1 join i1; a1 file m1; a1 whisper m2 b; a1 draft m3; a1 export';

const warmedUp = new Set<string>();

async function warmUp(releases: readonly Release[]): Promise<void> {
  for (const version of ['today', ...releases] as const) {
    if (warmedUp.has(version)) continue;
    if (version !== 'today') await loadRelease(version);
    const mailbox = version === '0.2.0' ? '' : 'use-mailbox together; use-backup';
    const { violation } = await play(0, () =>
      parsePlan(`install ${version}; ${mailbox}; ${WARM_UP}`),
    );
    if (violation !== undefined) throw violation;
    warmedUp.add(version);
  }
}

export async function simulateMonth(
  { seed, ...options }: PlanOptions & { readonly seed: number },
  watch?: Watcher,
): Promise<Outcome> {
  await warmUp(options.backup ? RELEASES : EARLY_RELEASES);
  return play(seed, (scene) => planOf(scene, options), watch);
}

/** Plays these steps in place of the seed's own plan. The seed then decides only keys and ids. */
export async function replay(
  seed: number,
  steps: readonly Step[],
  watch?: Watcher,
): Promise<Outcome> {
  await warmUp(RELEASES.filter((it) => steps.some(({ args }) => args.includes(it))));
  return play(seed, () => steps, watch);
}
