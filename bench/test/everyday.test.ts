import t from 'tap';
import { gapsOf } from '../src/everyday/gaps.ts';
import { Stopwatch } from '../src/everyday/stopwatch.ts';

const medians = (figures: Record<string, number>) =>
  Object.fromEntries(Object.entries(figures).map(([name, median]) => [name, { median }]));

t.test('gaps are much work, or growth with data that is not needed; the worst first', async (t) => {
  const usual = { nodeMs: 500, 'page.a': 10, 'page.b': 150, 'page.c': 2, 'command.export': 90 };
  const tenfold = { nodeMs: 500, 'page.a': 80, 'page.b': 160, 'page.c': 9, 'command.export': 900 };
  const { actions, gaps } = gapsOf(medians(usual), medians(tenfold));
  t.equal(actions, 4);
  t.strictSame(
    gaps.map(({ name, grows }) => [name, grows]),
    [
      ['page.b', false],
      ['page.a', true],
    ],
  );
});

t.test('a declared action must be timed, or have a reason', async (t) => {
  let spentMs = 0;
  const watch = new Stopwatch('command', () => spentMs);
  await watch.time('say', async () => {
    spentMs += 7;
  });
  t.strictSame(watch.sample(['say', 'agent'], { agent: 'It never ends.' }), { 'command.say': 7 });
  t.throws(() => watch.sample(['say', 'agent']), /neither timed nor given a reason: agent$/);
});
