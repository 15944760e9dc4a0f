// A real node and a real mailbox: who gets a ticket, and that the mailbox takes it.
import { decodeMailboxTicket } from '@rockpool/protocol/mailbox';
import { createTestPerson, createTestPool } from '@rockpool/protocol/testing';
import t from 'tap';
import { ORIGIN, TestCluster } from '../kit/test-cluster.ts';
import { Caller, item, testMailbox } from './kit.ts';

const HERE = { origin: ORIGIN, rpId: 'localhost' };

t.test('[BOX-1] members get tickets that the mailbox accepts, also without Web Push', async (t) => {
  const cluster = await TestCluster.start(1, { ROCKPOOL_PUSH_SERVICES: 'none' });
  t.teardown(() => cluster.discard());
  const node = `http://127.0.0.1:${cluster.port('1')}`;
  const { origin } = await testMailbox(t, { nodes: [node] });
  const [ada, ben] = [createTestPerson(HERE), createTestPerson(HERE)];
  const pool = createTestPool(ada);
  const connect = () => cluster.client('1');
  const [owner, guest] = [await connect(), await connect()];
  const ticketsOf = async (client: typeof owner) => {
    const answer = await client.request({ type: 'tickets', pools: [pool.ref, ada.ref, ben.ref] });
    if (answer.type !== 'tickets') throw new Error(JSON.stringify(answer));
    return answer.tickets;
  };
  const owners = (tickets: readonly Uint8Array[]) =>
    tickets.map((bytes) =>
      bytes.length === 0 ? 'none' : decodeMailboxTicket(bytes)?.ticket.owner,
    );

  t.match(await owner.request({ type: 'tickets', pools: [pool.ref] }), { code: 'AUTH_REQUIRED' });
  await owner.register(ada, { token: await cluster.firstAdminToken('1') });
  await owner.auth(ada);
  await owner.statement('pool', pool.ref, pool.genesis);
  const invite = pool.invite(ada);
  await owner.statement('pool', pool.ref, invite.envelope);
  pool.append(invite.envelope, ada);
  await guest.register(ben, { admission: guest.admission(pool.ref, invite.key, ben) });
  await guest.auth(ben);
  t.same(owners(await ticketsOf(guest)), ['none', 'none', 1], 'before the join');
  const joined = pool.join(ben, invite);
  await guest.statement('pool', pool.ref, joined);
  pool.append(joined, ben);
  t.same(owners(await ticketsOf(owner)), [1, 1, 'none']);
  t.same(owners(await ticketsOf(guest)), [0, 'none', 1]);

  const beforeMs = Date.now();
  const [signed = new Uint8Array()] = await ticketsOf(guest);
  const { expiry, ...named } = decodeMailboxTicket(signed)!.ticket;
  t.same(named, { v: 1, pool: pool.ref[1], user: ben.ref[1], device: ben.device.id, owner: 0 });
  t.ok(beforeMs + 599_000 <= expiry && expiry <= Date.now() + 601_000, 'it lasts ten minutes');
  t.equal(await new Caller(origin, signed).status('put', { items: [item(0, 1)] }), 200);

  const end = pool.change(ada, { v: 2, kind: 'pool.end', user: ben.ref, logs: [] });
  await owner.statement('pool', pool.ref, end);
  t.same(owners(await ticketsOf(guest)), ['none', 'none', 1], 'after the removal');

  const borrowed = await connect();
  const added = ada.deviceAdd({ capability: 'temporary', expiry: Date.now() + 3_600_000 });
  await owner.statement('user', ada.ref, added.envelope);
  await borrowed.auth(ada, added.device);
  t.match(await borrowed.request({ type: 'tickets', pools: [ada.ref] }), {
    code: 'CHAIN_AUTHORITY',
  });

  const page = await fetch(`${node}/mailbox`, { headers: { accept: 'text/html' } });
  t.same([page.status, await page.text()], [204, ''], '[BOX-2]');
  t.equal(await new Caller(node, signed).status('put', { items: [item(0, 1)] }), 404);
});
