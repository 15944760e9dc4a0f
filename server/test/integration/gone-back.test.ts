// The data directories of all nodes are copied, and later put back, as the snapshot of a hosting provider does.

import { cp, rename, rm } from 'node:fs/promises';
import type { Bytes, Ref, StoredChainEntry } from '@rockpool/protocol';
import { accountId } from '@rockpool/protocol';
import {
  createTestDevice,
  createTestPerson,
  createTestPool,
  type MemberChange,
  type TestPerson,
} from '@rockpool/protocol/testing';
import { until } from '@rockpool/system/testing';
import t, { type Test } from 'tap';
import { askStatus } from '../../src/control/control-client.ts';
import { run } from '../kit/run-command.ts';
import { ORIGIN, TestCluster } from '../kit/test-cluster.ts';

const HERE = { origin: ORIGIN, rpId: 'localhost' };
const end = ({ ref: user }: TestPerson): MemberChange => ({
  v: 2,
  kind: 'pool.end',
  user,
  logs: [],
});
const envelopes = (chainEntries: readonly StoredChainEntry[]) =>
  chainEntries.map(({ envelope }) => envelope);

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
  /** Offers chain entries over a socket that has proved nothing. */
  const offer = async (
    chain: 'user' | 'pool',
    ref: Ref,
    chainEntries: readonly StoredChainEntry[],
    more: { evidence?: readonly StoredChainEntry[]; parent?: Bytes; pool?: Ref } = {},
  ) => {
    const frame = {
      type: 'offer',
      chain,
      ref,
      links: chainEntries,
      evidence: [],
      ...more,
    } as const;
    const answer = await (await cluster.client('1')).request(frame);
    return answer.type === 'error' ? answer.code : answer.type;
  };
  const poolChainEntries = async () => {
    const client = await cluster.client('1');
    await client.auth(anna);
    const page = await client.fetch('pool', pool.ref, 1);
    return page.type === 'chain' ? envelopes(page.links) : [];
  };
  return { cluster, anna, phone, ben, pool, submit, admit, putBack, offer, poolChainEntries };
}

t.test('[GW-28] nodes that went back in time append lost removals, and nothing else', async (t) => {
  const { cluster, anna, phone, ben, pool, submit, putBack, offer, poolChainEntries } =
    await copied(t, 1);
  await submit(anna, 'user', anna.change({ devices: [phone.id] }));
  await submit(anna, 'pool', pool.change(anna, end(ben)));
  await submit(anna, 'pool', pool.invite(anna).envelope);
  await putBack();
  const [thief, removed] = [await cluster.client('1'), await cluster.client('1')];
  t.match(await thief.auth(anna, phone), { type: 'ok' }, 'the phone is back');
  await removed.auth(ben);
  t.equal(await offer('user', anna.ref, anna.links), 'ok');
  t.match(await (await cluster.client('1')).auth(anna, phone), { code: 'AUTH_DEVICE_UNKNOWN' });
  t.equal(await offer('user', anna.ref, anna.links), 'CHAIN_LATE', 'nothing is missing now');
  t.equal(await offer('pool', pool.ref, pool.links), 'CHAIN_UNKNOWN');
  t.same(
    await poolChainEntries(),
    envelopes(pool.links.slice(0, -1)),
    'the removal, but no invite',
  );
  t.match(await removed.request({ type: 'tickets', pools: [pool.ref] }), {
    tickets: [{ length: 0 }],
  });
});

t.test('[GW-28] a removal that could not be submitted is not appended as lost', async (t) => {
  const { cluster, anna, phone, ben, pool, submit, offer, poolChainEntries } = await copied(t, 1);
  const before = await poolChainEntries();
  const offered = (envelope: Bytes) => offer('pool', pool.ref, [{ envelope, time: Date.now() }]);
  const [byThief, byOwner] = [pool.change(anna, end(ben), phone), pool.change(anna, end(ben))];
  const forged = pool.change(anna, end(ben), { ...createTestDevice(), id: anna.device.id });
  await submit(anna, 'user', anna.change({ devices: [phone.id] }));
  t.equal(await offered(forged), 'CHAIN_UNKNOWN');
  t.equal(await offered(pool.change(ben, end(anna))), 'CHAIN_UNKNOWN', 'he is no owner');
  const stranger = createTestPerson(HERE);
  const { ref, links: chainEntries } = createTestPool(stranger);
  t.equal(await offer('user', stranger.ref, stranger.links), 'CHAIN_UNKNOWN');
  t.equal(await offer('pool', ref, chainEntries, { evidence: stranger.links }), 'CHAIN_UNKNOWN');
  t.equal((await askStatus(cluster.dataDir('1'))).lost, undefined, '[GW-29] nobody is alerted');
  t.equal(await offered(byThief), 'CHAIN_UNKNOWN', 'it cites the account as it was');
  const account = [accountId(anna.ref), '--data', cluster.dataDir('1')];
  t.match(await run('accounts', 'suspend', ...account), { code: 0 });
  t.equal(await offered(byOwner), 'CHAIN_UNKNOWN', 'she is suspended');
  await run('accounts', 'resume', ...account);
  t.same(await poolChainEntries(), before);
  t.equal(await offered(byOwner), 'ok');
});

t.test(
  '[GW-29] [GW-30] the operator is told at each node, and begins a grace period',
  async (t) => {
    const { cluster, anna, ben, pool, submit, admit, putBack, offer, poolChainEntries } =
      await copied(t, 3);
    const [kept, [, parent]] = [pool.links.length, pool.head];
    const cleo = createTestPerson(HERE);
    await admit(cleo);
    await submit(anna, 'pool', pool.change(anna, end(ben)));
    await putBack();
    await until('all nodes are connected', async () => {
      const { peers } = (await askStatus(cluster.dataDir('1'))).cluster;
      return peers.every(({ connected }) => connected);
    });
    const lost = pool.links.slice(kept);
    const offerPool = () => offer('pool', pool.ref, lost, { parent, evidence: cleo.links });
    t.equal(await offerPool(), 'CHAIN_UNKNOWN');
    t.equal((await poolChainEntries()).length, kept);
    const data = cluster.dataDir('2');
    await until('another node knows', async () => (await askStatus(data)).lost !== undefined);
    t.same((await askStatus(data)).lost, {
      chains: 1,
      sinceMs: lost[0]?.time,
      needsRestore: false,
    });
    t.match((await run('status', '--data', data)).out, /has lost changes of 1 account or pool/);
    const advice = /servers have lost.*put back from a copy, run rockpool grace --begin/s;
    t.match(await run('doctor', '--data', data), { code: 1, out: advice });
    t.match(cluster.logged.join(), /devices have changes that the cluster has lost/);
    const metrics = await fetch(
      `http://127.0.0.1:${cluster.running.get('2')?.metricsPort}/metrics`,
    );
    t.match(await metrics.text(), /^rockpool_lost_chains 1$/m);
    const admin = await cluster.client('1');
    await admin.auth(anna);
    const overview = await admin.request({ type: 'admin', request: { op: 'overview' } });
    t.match(JSON.stringify(overview), advice);

    t.match(await run('grace', '--begin', '--hours', '0', '--data', data), { code: 2 });
    t.match(await run('grace', '--begin', '--end', '--data', data), { code: 2 });
    const begun = { code: 0, out: /^grace period for 5 h more/ };
    t.match(await run('grace', '--begin', '--hours', '5', '--data', data), begun);
    t.match(await run('grace', '--begin', '--data', data), begun, 'a repetition changes nothing');
    await admin.push('drain');
    t.ok((await cluster.client('1')).hello.grace);
    t.equal((await askStatus(data)).lost, undefined);
    t.equal(await offerPool(), 'ok');
    t.equal(await offer('user', cleo.ref, cleo.links, { pool: pool.ref }), 'ok');
    await run('grace', '--end', '--data', data);
    await until('all is settled', async () => (await askStatus(data)).grace === undefined);
    t.same(await poolChainEntries(), envelopes(pool.links));
    t.match(await (await cluster.client('2')).auth(cleo), { type: 'ok' });
  },
);

t.test('[GW-29] what a grace period cannot bring back calls for a restore', async (t) => {
  const { cluster, anna, pool, submit, putBack, offer } = await copied(t, 1);
  const other = pool.invite(anna).envelope;
  await submit(anna, 'pool', pool.invite(anna).envelope);
  await putBack();
  const data = cluster.dataDir('1');
  const client = await cluster.client('1');
  await client.auth(anna);
  t.match(await client.statement('pool', pool.ref, other), { type: 'ok' });
  t.equal(await offer('pool', pool.ref, pool.links), 'CHAIN_UNKNOWN');
  t.match((await run('status', '--data', data)).out, /^Next: .*restore a backup from before 2/m);
  t.match(await run('grace', '--dismiss', '--data', data), { code: 0 });
  await offer('pool', pool.ref, pool.links);
  t.equal((await askStatus(data)).lost, undefined, 'the pool is not reported again');

  const time = Date.now() - 3_600_000;
  const { envelope } = anna.deviceAdd({ nowMs: time });
  t.equal(await offer('user', anna.ref, [{ envelope, time }]), 'CHAIN_UNKNOWN');
  const { lost } = await askStatus(data);
  t.same(lost, { chains: 1, sinceMs: time, needsRestore: true }, 'the sign-in has expired');
  t.match((await run('grace', '--begin', '--data', data)).out, /Only a restore brings them back/);
});
