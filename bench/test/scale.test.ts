import t from 'tap';
import { withDirectory } from '../src/harness/with-directory.ts';
import { GrowingCluster } from '../src/scale/growing-cluster.ts';
import { Mix } from '../src/scale/mix.ts';
import { circlesOf, createDevices } from '../src/scale/population.ts';

t.setTimeout(180_000);

t.test('each person is in three pools of eight, each with other people', async (t) => {
  const people = Array.from({ length: 256 }, (_, at) => at);
  const circles = circlesOf(people);
  t.same(new Set(circles.map(({ length }) => length)), new Set([8]));
  const met = people.map((person) => new Set(circles.filter((it) => it.includes(person)).flat()));
  t.same(new Set(met.map(({ size }) => size)), new Set([1 + 3 * 7]));
});

t.test('a node takes the whole mix', (t) =>
  withDirectory(async (directory) => {
    const cluster = new GrowingCluster(directory);
    try {
      const node = await cluster.found();
      const mix = new Mix([node.port], await createDevices(node, 32));
      await mix.warmUp(19);
      await mix.openStanding(300);
      const work = await mix.run(1).finally(() => mix.close());
      t.match(work, { arrivals: 1, signIns: 1 });
      t.ok(work.signals > 0);
    } finally {
      await cluster.stop();
    }
  }),
);
