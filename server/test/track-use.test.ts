import { createTestPerson } from '@rockpool/protocol/testing';
import t from 'tap';
import type { CommandContext } from '../src/commands/command-context.ts';
import { trackUse } from '../src/commands/track-use.ts';
import { account } from '../src/directory/queries.ts';
import { MemoryCluster } from './directory/memory-cluster.ts';

const NOW = 1_800_000_000_000;

t.test(
  'the use of an account takes one log entry a day, whatever the number of nodes',
  async (t) => {
    const cluster = new MemoryCluster(NOW);
    const { ref: user, genesis: envelope } = createTestPerson({ nowMs: NOW });
    cluster.apply(user[0], { kind: 'putUserGenesis', envelope, admittedBy: { by: 'admin' } });
    const node = {
      cluster,
      view: { account: () => account(cluster, user) },
      nowMs: () => cluster.timeMs,
      committed: () => {},
    } as unknown as CommandContext;
    const before = cluster.log.length;
    for (let hours = 0; hours < 24; hours += 6) {
      await trackUse(node, user);
      await trackUse({ ...node }, user);
      cluster.timeMs += 6 * 3600 * 1000;
    }
    t.equal(cluster.log.length - before, 2, 'the day ends within these 24 hours');
  },
);
