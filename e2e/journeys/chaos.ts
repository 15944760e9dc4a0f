// Checks that the cluster stays linearizable while processes are killed and paused and the network is partitioned.
import { Namespaces } from '../kit/chaos/namespaces.ts';
import { ALL_FAULTS } from '../kit/chaos/nemesis.ts';
import { runChaos } from '../kit/chaos/run-chaos.ts';
import { journey, report, requires, tags } from '../kit/journey.ts';
import { options } from '../kit/options.ts';

const MINUTES = 10;
/** They share the time. */
const SIZES = [3, 5] as const;

requires(() => Namespaces.missingRequirement());

for (const size of SIZES) {
  journey(
    `${size} nodes are killed, paused and cut off from each other; histories stay linearizable`,
    tags({ tier: 'nightly' }),
    async () => {
      const { minutes = MINUTES, seed = Date.now() % 1_000_000 } = options;
      const network = await Namespaces.make(size);
      await runChaos({
        network,
        size,
        faults: ALL_FAULTS,
        minutes: minutes / SIZES.length,
        seed,
        report,
      });
    },
  );
}
