// Recovers from a disk with a chain entry that was never committed. The lost nodes had committed other chain entries in
// its place.

import { writeAlone } from '@rockpool/cluster/testing';
import { CLUSTER_VERSION } from '@rockpool/protocol';
import { createTestPerson } from '@rockpool/protocol/testing';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { askStatus } from '../../src/control/control-client.ts';
import { encodeCommand } from '../../src/directory/commands.ts';
import { run } from '../kit/run-command.ts';
import { ORIGIN, TestCluster } from '../kit/test-cluster.ts';

t.test(
  '[DIR-25] a chain entry that only the remaining disk has loses against acknowledged ones',
  async (t) => {
    const cluster = await TestCluster.start(1);
    t.teardown(() => cluster.discard());
    const dataDir = cluster.dataDir('1');
    const anna = createTestPerson({ origin: ORIGIN, rpId: 'localhost' });
    const client = await cluster.client('1');
    await client.register(anna, { token: await cluster.firstAdminToken('1') });
    await client.close();
    await cluster.stopNode('1');
    const { envelope } = anna.deviceAdd();
    const body = encodeCommand({ kind: 'appendUserLink', ref: anna.ref, envelope });
    const [slot] = anna.ref;
    await writeAlone(dataDir, [{ slot, body, ruleVersion: CLUSTER_VERSION }]);
    // The chain entries that the other nodes committed.
    for (let at = 0; at < 2; at += 1) anna.append(anna.deviceAdd().envelope);

    const inspected = await run('recover', '--inspect', dataDir);
    t.match(inspected.out, /, the last 2 perhaps not committed/);
    t.match(await run('recover', '--yes', '--data', dataDir), { code: 0 });
    await cluster.startNode('1');
    await cluster.ready();
    const again = await cluster.client('1');
    t.match(await again.auth(anna), { type: 'ok' });
    const standing = await again.fetch('user', anna.ref);
    t.match(
      standing,
      { type: 'chain', links: { length: 1 } },
      'the uncommitted link is not in the chain',
    );
    t.match(await askStatus(dataDir), { grace: { chains: 1 } }, 'it is one of the branches');
    const [, ...chainEntries] = anna.links;
    const brought = {
      type: 'offer',
      chain: 'user',
      ref: anna.ref,
      links: chainEntries,
      evidence: [],
    } as const;
    t.match(await again.request({ ...brought, parent: anna.ref[1] }), { type: 'ok' });
    t.match(await run('grace', '--end', '--data', dataDir), { code: 0 });
    await until('it is settled', async () => (await askStatus(dataDir)).grace === undefined);
    t.match(await again.fetch('user', anna.ref), {
      links: anna.links.map((chainEntry) => ({ envelope: chainEntry.envelope })),
    });
    t.match(await run('branches', '--data', dataDir), {
      out: /evidence: 1 link of histories/,
    });
  },
);
