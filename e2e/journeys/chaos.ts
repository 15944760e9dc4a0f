// Checks that the cluster stays linearizable while processes are killed and paused and the network is partitioned.
import { NODES } from '../kit/chaos/chaos-cluster.ts';
import { Namespaces } from '../kit/chaos/namespaces.ts';
import { ALL_FAULTS } from '../kit/chaos/nemesis.ts';
import { runChaos } from '../kit/chaos/run-chaos.ts';
import { journey, report, requires, tags } from '../kit/journey.ts';
import { options } from '../kit/options.ts';

const MINUTES = 10;

requires(() => Namespaces.missingRequirement());

journey(
  'three nodes are killed, paused and cut off from each other; histories stay linearizable',
  tags({ tier: 'nightly' }),
  async () => {
    const { minutes = MINUTES, seed = Date.now() % 1_000_000 } = options;
    const network = await Namespaces.make(NODES.length);
    await runChaos({ network, faults: ALL_FAULTS, minutes, seed, report });
  },
);
