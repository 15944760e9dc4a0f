// Restores a backup into a new cluster. Clients then bring back the chain entries that are newer than the backup.

import { rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  decodeCbor,
  encodeCbor,
  peekPoolStatement,
  peekUserStatement,
  type StoredChainEntry,
} from '@rockpool/protocol';
import { createTestPerson, createTestPool, type TestPerson } from '@rockpool/protocol/testing';
import { until } from '@rockpool/system/testing';
import t, { type Test } from 'tap';
import { askBranches, askStatus } from '../../src/control/control-client.ts';
import { endedSchema } from '../../src/node-messages/ended-backups.ts';
import { run } from '../kit/run-command.ts';
import type { TestClient } from '../kit/test-client.ts';
import { ORIGIN, TestCluster } from '../kit/test-cluster.ts';
import { sharedSecret } from '../mailbox/kit.ts';

const HERE = { origin: ORIGIN, rpId: 'localhost' };

/** Creates a cluster of one node with an account and a pool, and a backup of it. */
async function backedUp(test: Test, settings = {}) {
  const cluster = await TestCluster.start(1, settings);
  test.teardown(() => cluster.discard());
  const anna = createTestPerson(HERE);
  const pool = createTestPool(anna);
  const client = await cluster.client('1');
  await client.register(anna, { token: await cluster.firstAdminToken('1') });
  await client.auth(anna);
  await client.statement('pool', pool.ref, pool.genesis);
  const file = join(cluster.dir, 'backup');
  const made = await run('backup', file, '--data', cluster.dataDir('1'));
  if (made.code !== 0) throw new Error(made.errors);
  return { cluster, anna, pool, client, file };
}

async function restored(cluster: TestCluster, file: string): Promise<void> {
  await cluster.stopNode('1');
  const target = join(cluster.dir, 'restored');
  const nodes = `1=127.0.0.1:${cluster.nodes[0]!.peerPort}`;
  const made = await run('restore', file, '--data', target, '--nodes', nodes, '--grace', '48');
  if (made.code !== 0 || !/For 48 h/.test(made.errors)) throw new Error(made.errors);
  await rm(cluster.dataDir('1'), { recursive: true });
  await rename(join(target, 'node-1'), cluster.dataDir('1'));
  await cluster.startNode('1');
  await cluster.ready();
}

function offer(
  client: TestClient,
  chain: 'user' | 'pool',
  of: TestPerson | ReturnType<typeof createTestPool>,
  more: { after?: number; evidence?: readonly StoredChainEntry[]; pool?: TestPerson['ref'] } = {},
) {
  const { after = 0, evidence = [], pool } = more;
  const before = of.links[after]?.envelope;
  const peek = chain === 'user' ? peekUserStatement : peekPoolStatement;
  const opened = before && peek(before);
  const parent = opened?.ok ? { parent: opened.value.hash } : {};
  const chainEntries = of.links.slice(after + 1);
  const admits = pool === undefined ? {} : { pool };
  return client.request({
    type: 'offer',
    chain,
    ref: of.ref,
    links: chainEntries,
    evidence,
    ...parent,
    ...admits,
  });
}

t.test(
  '[GW-15] newer chain entries come back into a restored cluster, and nothing is lost',
  async (t) => {
    const { cluster, anna, pool, client, file } = await backedUp(t);
    const added = anna.deviceAdd();
    t.match(await client.statement('user', anna.ref, added.envelope), { type: 'ok' });
    anna.append(added.envelope);
    const invite = pool.invite(anna);
    t.match(await client.statement('pool', pool.ref, invite.envelope), { type: 'ok' });
    pool.append(invite.envelope, anna);
    const ben = createTestPerson(HERE);
    const guest = await cluster.client('1');
    const admission = guest.admission(pool.ref, invite.key, ben);
    t.match(await guest.register(ben, { admission }), { type: 'ok' });
    t.match(await guest.auth(ben), { type: 'ok' });
    const join = pool.join(ben, invite);
    t.match(await guest.statement('pool', pool.ref, join), { type: 'ok' });
    pool.append(join, ben);
    await restored(cluster, file);

    const again = await cluster.client('1');
    t.ok(again.hello.grace! > again.hello.time + 47 * 3_600_000, 'clients are told until when');
    t.match(await again.auth(anna), { type: 'ok' });
    const fresh = anna.deviceAdd({ by: anna.device });
    const refused = await again.statement('user', anna.ref, fresh.envelope);
    t.match(refused, { code: 'CHAIN_CONFLICT' }, 'it follows a link that is lost');
    const other = createTestPool(anna).invite(anna);
    t.match(await again.statement('pool', pool.ref, other.envelope), { type: 'error' });
    const page = await again.request({
      type: 'fetch',
      chain: 'pool',
      ref: pool.ref,
      from: 2,
      fresh: 0,
    });
    t.match(
      page,
      { links: [], head: [0, pool.ref[1]] },
      '[GW-16] the newest links that the servers have',
    );

    const nobody = await cluster.client('1');
    t.match(await nobody.auth(ben), { code: 'AUTH_DEVICE_UNKNOWN' }, 'his account was lost');
    const account = () => offer(nobody, 'user', ben, { after: -1, pool: pool.ref });
    t.match(await account(), { code: 'AUTH_ADMISSION' }, 'the pool has to vouch for it first');
    const evidence = [...anna.links, ...ben.links];
    t.match(await offer(nobody, 'pool', pool, { after: 1, evidence }), { code: 'CHAIN_CONFLICT' });
    t.match(await offer(nobody, 'pool', pool, { evidence }), { type: 'ok' });
    t.match(await offer(nobody, 'pool', pool, { evidence }), { type: 'ok' }, 'again');
    t.match(await account(), { type: 'ok' });
    t.match(await nobody.auth(ben), { type: 'ok' });
    const joined = await cluster.client('1');
    await joined.auth(ben);
    const issued = await joined.request({ type: 'tickets', pools: [pool.ref] });
    t.ok(
      issued.type === 'tickets' && issued.tickets[0]?.length,
      '[DIR-33] he has the mailbox meanwhile',
    );
    t.match(await offer(again, 'user', anna), { type: 'ok' });
    const dataDir = cluster.dataDir('1');
    t.match(await askStatus(dataDir), { grace: { chains: 2, undecided: 0, endsAtMs: Number } });
    t.match(await run('status', '--data', dataDir), {
      out: /grace period for (2 days|48 h) more.*CHAIN_GRACE.*changes of 2 accounts and pools/,
    });

    t.match(await run('grace', '--end', '--data', dataDir), { code: 0, out: /is over/ });
    const early = await (await cluster.client('1')).auth(anna, added.device);
    t.match(
      early.type === 'error' ? early.code : early.type,
      /^(CHAIN_GRACE|ok)$/,
      'her lost device is not unknown while the branch is about to be chosen',
    );
    await until('all is settled', async () => (await askStatus(dataDir)).grace === undefined);
    t.match(await again.fetch('pool', pool.ref), {
      links: pool.links.map(({ envelope }) => ({ envelope })),
    });
    t.match(await again.fetch('user', anna.ref), {
      links: anna.links.map(({ envelope }) => ({ envelope })),
    });
    const device = await cluster.client('1');
    t.match(
      await device.auth(anna, added.device),
      { type: 'ok' },
      'her lost device can authenticate again',
    );
    await until('he is notified of his pool', async () => {
      const answer = await nobody.request({ type: 'pools' });
      return answer.type === 'pools' && answer.pools.length === 1;
    });
    t.match(await again.statement('user', anna.ref, fresh.envelope), { type: 'ok' }, 'it goes on');
    t.match(await offer(again, 'pool', pool, { evidence }), { code: 'CHAIN_LATE' });
  },
);

t.test('[DIR-33] a join by an invite that was withdrawn counts for nothing', async (t) => {
  const { cluster, anna, pool, client, file } = await backedUp(t);
  const invite = pool.invite(anna);
  await client.statement('pool', pool.ref, invite.envelope);
  pool.append(invite.envelope, anna);
  const ben = createTestPerson(HERE);
  const join = { envelope: pool.join(ben, invite), time: Date.now() };
  await restored(cluster, file);
  const holder = await cluster.client('1');
  const evidence = [...anna.links, ...ben.links];
  const joined = { ...pool, links: [...pool.links, join] };
  t.match(await offer(holder, 'pool', joined, { evidence }), { type: 'ok' });
  await offer(holder, 'user', ben, { after: -1, pool: pool.ref });
  await holder.auth(ben);
  const hasTicket = async () => {
    const issued = await holder.request({ type: 'tickets', pools: [pool.ref] });
    return issued.type === 'tickets' && issued.tickets[0]?.length !== 0;
  };
  t.ok(await hasTicket());
  pool.append(pool.change(anna, { kind: 'pool.withdraw', invite: invite.hash }), anna);
  t.match(await offer(holder, 'pool', pool, { evidence }), { type: 'ok' });
  t.notOk(await hasTicket());
});

t.test('[GW-17] the operator chooses between two equal histories', async (t) => {
  const { cluster, anna, client, file } = await backedUp(t);
  await client.close();
  const [one, two] = [anna.fork(), anna.fork()];
  const added = one.deviceAdd();
  one.append(added.envelope);
  two.append(two.deviceAdd().envelope);
  await restored(cluster, file);
  const again = await cluster.client('1');
  await again.auth(anna);
  t.match(await offer(again, 'user', one), { type: 'ok' });
  t.match(await offer(again, 'user', two), { type: 'ok' });
  const early = await again.statement(
    'user',
    anna.ref,
    anna.deviceAdd({ by: anna.device }).envelope,
  );
  t.match(early, { code: 'CHAIN_GRACE', retryAfterMs: Number });
  const dataDir = cluster.dataDir('1');
  await run('grace', '--end', '--data', dataDir);
  await until('nobody can choose', async () => (await askStatus(dataDir)).grace?.undecided === 1);
  t.match(await run('status', '--data', dataDir), {
    out: /you have to choose a history for 1 account or pool \(CHAIN_UNDECIDED\)/,
  });
  const closed = await again.statement(
    'user',
    anna.ref,
    anna.deviceAdd({ by: anna.device }).envelope,
  );
  t.match(closed, { code: 'CHAIN_UNDECIDED' });
  t.match(await offer(again, 'user', one), { code: 'CHAIN_GRACE' }, '[GW-28] it is not lost');
  const auth = async (device: typeof added.device) =>
    (await cluster.client('1')).auth(anna, device);
  t.match(await auth(added.device), { code: 'CHAIN_UNDECIDED' }, 'a device of a branch waits');
  t.match(await auth(anna.deviceAdd().device), { code: 'AUTH_DEVICE_UNKNOWN' });
  const listed = await run('branches', '--data', dataDir);
  t.match(
    listed.out,
    /account [0-9a-f]{16}\n {4}[0-9a-f]{16} {2}links 1,.*\n {4}[0-9a-f]{16} {2}links 1,/,
  );
  const { undecided } = await askBranches(dataDir);
  const wanted = Buffer.from(two.head[1]).toString('hex');
  t.ok(undecided[0]?.branches.some(({ tip }) => tip === wanted));
  t.match(await run('branches', '--take', 'ff'.repeat(32), '--data', dataDir), {
    code: 1,
    errors: /CHAIN_UNKNOWN/,
  });
  t.match(await run('branches', '--take', wanted.slice(0, 16), '--data', dataDir), {
    code: 0,
    out: /The history is chosen/,
  });
  t.match(await again.fetch('user', anna.ref), {
    links: two.links.map(({ envelope }) => ({ envelope })),
  });
  t.match(await auth(added.device), { code: 'AUTH_DEVICE_UNKNOWN' }, 'its branch was not chosen');
  t.match(await offer(again, 'user', one), { code: 'CHAIN_LATE' }, '[GW-28] nor is it lost now');
  t.match(await run('branches', '--data', dataDir), {
    out: /No account or pool.*evidence: 1 link of histories.*1 account or pool/s,
  });
});

t.test('[BKP-18] no pool counts as ended while lost chain entries may come back', async (t) => {
  const { headers, settings } = sharedSecret(t);
  const { cluster, anna, pool, client } = await backedUp(t, settings);
  const ended = async () => {
    const body = new Uint8Array(encodeCbor({ v: 1, ids: [pool.ref[1]] }));
    const post = { method: 'POST', headers, body };
    const answer = await fetch(`http://127.0.0.1:${cluster.port('1')}/mailbox-ended`, post);
    return decodeCbor(new Uint8Array(await answer.arrayBuffer()), endedSchema, Infinity);
  };
  const end = pool.change(anna, { v: 2, kind: 'pool.end', user: anna.ref, logs: [] });
  await client.statement('pool', pool.ref, end);
  t.same(await ended(), { ok: true, value: { v: 1, ids: [pool.ref[1]] } });
  const file = join(cluster.dir, 'later');
  await run('backup', file, '--data', cluster.dataDir('1'));
  await restored(cluster, file);
  t.same(await ended(), { ok: true, value: { v: 1, ids: [] } });
});
