import type { Cluster } from '@rockpool/cluster';
import { decodeMailboxTicket } from '@rockpool/protocol/mailbox';
import { createTestPerson, createTestPool } from '@rockpool/protocol/testing';
import t from 'tap';
import type { CommandContext } from '../../src/commands/command-context.ts';
import { DirectoryView } from '../../src/commands/directory-view.ts';
import { TicketIssuer } from '../../src/mailbox/ticket-issuer.ts';
import type { PushSecret } from '../../src/push/push-secret.ts';
import { NOW, RestoredCluster } from '../directory/restored-cluster.ts';

t.test('[BOX-1] a newcomer gets a ticket from a node that has not applied the join', async (t) => {
  const [ada, ben] = [createTestPerson({ nowMs: NOW }), createTestPerson({ nowMs: NOW })];
  const pool = createTestPool(ada, { nowMs: NOW });
  const cluster = new RestoredCluster();
  const view = new DirectoryView(cluster as unknown as Cluster, Date.now);
  pool.admit(ben, ada);
  cluster.loadPool(pool, [ada], pool.links.length - 1);
  cluster.barrier = async () => {
    const { envelope } = pool.links.at(-1)!;
    cluster.apply(pool.ref[0], {
      kind: 'appendPoolLink',
      ref: pool.ref,
      envelope,
      evidence: ben.links,
    });
    view.poolChanged(pool.ref);
  };
  const issuer = new TicketIssuer(
    { view, nowMs: Date.now } as CommandContext,
    { get: async () => new Uint8Array(32).fill(1) } as unknown as PushSecret,
  );
  const asker = { user: ben.ref, entry: { id: ben.device.id, capability: 'full' } } as const;
  const issued = await issuer.issue(asker, [pool.ref]);
  const tickets = issued.ok ? issued.value.map((bytes) => decodeMailboxTicket(bytes)?.ticket) : [];
  t.match(tickets, [{ pool: pool.ref[1], user: ben.ref[1], owner: 0 }]);
});
