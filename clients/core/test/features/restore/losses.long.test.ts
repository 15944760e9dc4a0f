import t from 'tap';
import { Losses } from '../../../testing/losses/simulate.ts';

const SEEDS = (process.env['SEEDS'] ?? '1,2,3').split(',').map(Number);
const STEPS = 30;
const CASES = [
  'no trouble',
  'cancelled',
  'noSecret',
  'only paper',
  'the first',
  'cancelled removal',
  'the thief extends',
];

t.test(
  'after any loss everything comes back, and no thief opens what is written after a removal',
  async (t) => {
    const steps: string[] = [];
    for (const seed of SEEDS) {
      const losses = new Losses(seed);
      const thieves = await losses.run(STEPS).catch((cause: Error) => {
        t.comment(losses.story.join('; '), cause.stack);
        return 0;
      });
      t.ok(thieves > 0, `seed ${seed} holds, and its thieves do open earlier texts`);
      steps.push(...losses.story);
    }
    if (process.env['SEEDS'] !== undefined) return;
    t.same(
      CASES.filter((it) => !steps.includes(`(${it})`)),
      [],
      'the usual seeds draw each case',
    );
  },
);
