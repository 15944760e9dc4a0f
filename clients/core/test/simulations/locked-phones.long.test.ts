import t from 'tap';
import { Dice } from '../../testing/mesh/dice.ts';
import { Season } from '../../testing/phones/season.ts';

const SEEDS = (process.env['SEEDS'] ?? '1,2,3').split(',').map(Number);
const ROUNDS = 25;

t.test(
  '[PUSH-4] wherever a page stops, what it has sent stays, and is shown or pushed',
  async (t) => {
    const counts = new Set<string>();
    for (const seed of SEEDS) {
      const season = new Season(new Dice(seed));
      await t.resolves(season.play(ROUNDS), `seed ${seed}`);
      for (const [what, count] of Object.entries(season.counts)) if (count > 0) counts.add(what);
    }
    t.same([...counts].sort(), [
      'deleted',
      'marked',
      'read a file',
      'read a text',
      'resumed',
      'sent in the background',
      'signed in again',
      'subscribed anew',
    ]);
  },
);
