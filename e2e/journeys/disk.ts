// Damages the files of a node in many ways. After each damage the node must either refuse to start, with an error code, or
// serve all acknowledged data.
import { DamagedNode, isHonest } from '@rockpool/cluster/testing';
import { journey, report, tags } from '../kit/journey.ts';
import { options } from '../kit/options.ts';

const FLIPS_OF_FILE = 400;

journey(
  'the log of a node is cut at every byte, and bits of all its files are flipped',
  tags({ tier: 'nightly' }),
  async () => {
    const { seed = Date.now() % 1_000_000 } = options;
    const node = await DamagedNode.make();
    try {
      const damages = [
        ...(await node.cutsOfNewestLog(1)),
        ...(await node.flips(FLIPS_OF_FILE, seed)),
      ];
      report(`${damages.length} damages, seed ${seed}`);
      const verdicts = new Map<string, number>();
      for (const damage of damages) {
        const verdict = await node.judge(damage);
        if (!isHonest(verdict))
          throw new Error(`${damage.file}: ${damage.description}: ${verdict}`);
        verdicts.set(verdict, (verdicts.get(verdict) ?? 0) + 1);
      }
      for (const [verdict, count] of verdicts) report(`${verdict}: ${count}`);
    } finally {
      await node.remove();
    }
  },
);
