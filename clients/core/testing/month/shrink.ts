// Finds the few steps that a failure needs, by leaving out parts of the plan as long as the same property fails.

import type { Outcome } from './play.ts';
import { parseStep, personOf, type Step } from './steps.ts';

export async function shrink(
  failed: Outcome,
  replay: (steps: readonly Step[]) => Promise<Outcome>,
): Promise<Outcome> {
  let best = failed;
  const tryOut = async (steps: readonly Step[]) => {
    if (steps.length >= best.steps.length) return false;
    const outcome = await replay(steps);
    const failsAlike = outcome.violation?.property === failed.violation?.property;
    if (failsAlike) best = outcome;
    return failsAlike;
  };
  // Leaving out all steps of one person, device or verb at once is much faster than finding them one by one.
  const traits = [
    (step: Step) => step.device && personOf(step.device),
    (step: Step) => step.device,
    (step: Step) => step.verb,
  ];
  for (let before = Number.POSITIVE_INFINITY; best.steps.length < before; ) {
    before = best.steps.length;
    for (const traitOf of traits) {
      for (const trait of new Set(best.steps.map(traitOf).reverse())) {
        if (trait !== undefined) await tryOut(best.steps.filter((step) => traitOf(step) !== trait));
      }
    }
    await tryOut(withJoinedPauses(best.steps));
    for (let size = Math.ceil(best.steps.length / 8); size >= 1; size = Math.floor(size / 2)) {
      for (let to = best.steps.length; to > 0; to = Math.min(to - size, best.steps.length)) {
        await tryOut(best.steps.toSpliced(Math.max(0, to - size), Math.min(size, to)));
      }
    }
  }
  return best;
}

function withJoinedPauses(steps: readonly Step[]): readonly Step[] {
  const joined: Step[] = [];
  for (const step of steps) {
    const before = step.verb === 'hours' && joined.at(-1)?.verb === 'hours' && joined.pop();
    joined.push(
      before ? parseStep(`hours ${Number(before.args[0]) + Number(step.args[0])}`) : step,
    );
  }
  return joined;
}
