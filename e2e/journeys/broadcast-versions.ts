// The broadcasts of b3f8dd52 beside the current ones, in a simulated mesh. Each device runs the code of its version.
import assert from 'node:assert/strict';
import { SimulatedFilm } from '@rockpool/client-core/testing';
import { journey, report, requires, tags } from '../kit/journey.ts';
import { Program } from '../kit/versions/program.ts';

const COMMIT = 'b3f8dd52';
const LEAF = { mayRelay: false };
const WEAK = { weakBitsPerSecond: 1_000_000 };

type Device = Parameters<typeof SimulatedFilm.start>[1][number];

requires(() => Program.missingCommit(COMMIT));

journey(
  'sources, forwarders and listeners of b3f8dd52 work with current ones',
  tags({ tier: 'nightly' }),
  async () => {
    const program = await Program.releasedWithoutPage(COMMIT);
    const { Broadcasts } = await program.load<Required<Device>>(
      'clients/core/src/live/broadcast/broadcasts.ts',
    );
    const released = { Broadcasts };
    for (const source of [released, {}]) {
      for (const forwarder of [released, {}]) {
        // The three places of the source are taken, so the last two listeners must go behind the forwarder.
        const listeners = [{ ...released, ...LEAF }, LEAF];
        const devices = [source, forwarder, ...listeners, ...listeners];
        const { film } = await SimulatedFilm.start(1, devices, { isFilm: true });
        const all = await film.measure(4_000);
        const percents = all.flatMap(({ sound, picture }) => [sound.percent, picture.percent]);
        assert.deepEqual(percents, Array(10).fill(100));
        assert.equal(film.status?.listeners, 5);
      }
    }
    report('  with each version as source and as forwarder, both get everything');
    const weakPaths = {
      'on a weak path': [{}, { ...released, ...WEAK }],
      'behind a weak forwarder': [{}, WEAK, LEAF, LEAF, { ...released, ...LEAF }],
    };
    for (const [where, devices] of Object.entries(weakPaths)) {
      const { film } = await SimulatedFilm.start(1, devices);
      // A released listener begins with all packets since the key frame, which take such a path some seconds.
      await film.world.clock.pass(5_000);
      const got = (await film.measure(20_000)).at(-1);
      report(`  a released listener ${where}: ${JSON.stringify(got)}`);
      assert.ok(got && got.sound.percent > 95 && got.picture.percent > 0);
    }
  },
);
