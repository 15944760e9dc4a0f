// The data directories of all nodes are copied, and later put back, as the snapshot of a hosting provider does.

import { cp, rename, rm } from 'node:fs/promises';
import type { Bytes, Ref, StoredLink } from '@rockpool/protocol';
import { accountId } from '@rockpool/protocol';
import {
  createTestDevice,
  createTestPerson,
  createTestPool,
  type MemberChange,
  type TestPerson,
} from '@rockpool/protocol/testing';
import t, { type Test } from 'tap';
import { run } from '../kit/run-command.ts';
import { ORIGIN, TestCluster } from '../kit/test-cluster.ts';

const HERE = { origin: ORIGIN, rpId: 'localhost' };
const end = ({ ref: user }: TestPerson): MemberChange => ({ kind: 'pool.end', user, logs: [] });
const envelopes = (links: readonly StoredLink[]) => links.map(({ envelope }) => envelope);

/** Anna, who has a phone too, owns a pool with Ben. The data directories are copied in that state. */
async function copied(test: Test, nodes: 1 | 3) {
  const cluster = await TestCluster.start(nodes);
  test.teardown(() => cluster.discard());
  const [anna, ben] = [createTestPerson(HERE), createTestPerson(HERE)];
  const pool = createTestPool(anna);
  const submit = async (by: TestPerson, chain: 'user' | 'pool', envelope: Bytes) => {
    const client = await cluster.client('1');
    await client.auth(by);
    const answer = await client.statement(chain, chain === 'user' ? by.ref : pool.ref, envelope);
    if (answer.type !== 'ok') throw new Error(JSON.stringify(answer));
    if (chain === 'user') by.append(envelope, answer.time);
    else if (envelope !== pool.genesis) pool.append(envelope, by, answer.time);
  };
  const admit = async (person: TestPerson) => {
    const invite = pool.invite(anna);
    await submit(anna, 'pool', invite.envelope);
    const guest = await cluster.client('1');
    await guest.register(person, { admission: guest.admission(pool.ref, invite.key, person) });
    await submit(person, 'pool', pool.join(person, invite));
  };
  await (await cluster.client('1')).register(anna, { token: await cluster.firstAdminToken('1') });
  await submit(anna, 'pool', pool.genesis);
  const { envelope, device: phone } = anna.deviceAdd();
  await submit(anna, 'user', envelope);
  await admit(ben);
  const whileStopped = async (change: (dir: string) => Promise<void>) => {
    const names = cluster.nodes.map(({ name }) => name);
    await Promise.all(names.map((name) => cluster.stopNode(name)));
    for (const name of names) await change(cluster.dataDir(name));
    await Promise.all(names.map((name) => cluster.startNode(name)));
    await cluster.ready();
  };
  await whileStopped((dir) => cp(dir, `${dir}.copy`, { recursive: true }));
  const putBack = () =>
    whileStopped(async (dir) => {
      await rm(dir, { recursive: true });
      await rename(`${dir}.copy`, dir);
    });
  /** Offers links over a socket that has proved nothing. */
  const offer = async (
    chain: 'user' | 'pool',
    ref: Ref,
    links: readonly StoredLink[],
    more: { evidence?: readonly StoredLink[]; parent?: Bytes; pool?: Ref } = {},
  ) => {
    const frame = { type: 'offer', chain, ref, links, evidence: [], ...more } as const;
    const answer = await (await cluster.client('1')).request(frame);
    return answer.type === 'error' ? answer.code : answer.type;
  };
  const poolLinks = async () => {
    const client = await cluster.client('1');
    await client.auth(anna);
    const page = await client.fetch('pool', pool.ref, 1);
    return page.type === 'chain' ? envelopes(page.links) : [];
  };
  return { cluster, anna, phone, ben, pool, submit, admit, putBack, offer, poolLinks };
}

t.test('[GW-28] nodes that went back in time append lost removals, and nothing else', async (t) => {
  const { cluster, anna, phone, ben, pool, submit, putBack, offer, poolLinks } = await copied(t, 1);
  await submit(anna, 'user', anna.change({ devices: [phone.id] }));
  await submit(anna, 'pool', pool.change(anna, end(ben)));
  await submit(anna, 'pool', pool.invite(anna).envelope);
  await putBack();
  const [thief, removed] = [
    await cluster.client('1'),
    await cluster.client('1', ORIGIN, '?level=2'),
  ];
  t.match(await thief.auth(anna, phone), { type: 'ok' }, 'the phone is back');
  await removed.auth(ben);
  t.equal(await offer('user', anna.ref, anna.links), 'ok');
  t.match(await thief.closed, { reason: 'AUTH_DEVICE_UNKNOWN' });
  t.equal(await offer('user', anna.ref, anna.links), 'CHAIN_LATE', 'nothing is missing now');
  t.equal(await offer('pool', pool.ref, pool.links), 'CHAIN_UNKNOWN');
  t.same(await poolLinks(), envelopes(pool.links.slice(0, -1)), 'the removal, but no invite');
  t.match(await removed.request({ type: 'tickets', pools: [pool.ref] }), {
    tickets: [{ length: 0 }],
  });
});

t.test('[GW-28] a removal that could not be submitted is not appended as lost', async (t) => {
  const { cluster, anna, phone, ben, pool, submit, offer, poolLinks } = await copied(t, 1);
  const before = await poolLinks();
  const offered = (envelope: Bytes) => offer('pool', pool.ref, [{ envelope, time: Date.now() }]);
  const [byThief, byOwner] = [pool.change(anna, end(ben), phone), pool.change(anna, end(ben))];
  const forged = pool.change(anna, end(ben), { ...createTestDevice(), id: anna.device.id });
  await submit(anna, 'user', anna.change({ devices: [phone.id] }));
  t.equal(await offered(byThief), 'CHAIN_UNKNOWN', 'it cites the account as it was');
  t.equal(await offered(forged), 'CHAIN_UNKNOWN');
  t.equal(await offered(pool.change(ben, end(anna))), 'CHAIN_UNKNOWN', 'he is no owner');
  const account = [accountId(anna.ref), '--data', cluster.dataDir('1')];
  t.match(await run('accounts', 'suspend', ...account), { code: 0 });
  t.equal(await offered(byOwner), 'CHAIN_UNKNOWN', 'she is suspended');
  await run('accounts', 'resume', ...account);
  t.same(await poolLinks(), before);
  t.equal(await offered(byOwner), 'ok');
});
