import { accountId, type ClientFrame } from '@rockpool/protocol';
import { createTestPerson, createTestPool } from '@rockpool/protocol/testing';
import { until } from '@rockpool/system/testing';
import t, { type Test } from 'tap';
import { run } from '../kit/run-command.ts';
import type { TestClient } from '../kit/test-client.ts';
import { ORIGIN, TestCluster } from '../kit/test-cluster.ts';
import { Caller, item, testMailbox } from '../mailbox/kit.ts';

const HERE = { origin: ORIGIN, rpId: 'localhost' };

async function withAda(t: Test, clusterVersion?: number) {
  const cluster = await TestCluster.start(1, {}, clusterVersion);
  t.teardown(() => cluster.discard());
  const connect = () => cluster.client('1');
  const [ada, owner] = [createTestPerson(HERE), await connect()];
  await owner.register(ada, { token: await cluster.firstAdminToken('1') });
  await owner.auth(ada);
  return { cluster, connect, ada, owner };
}

async function poolsOf(client: TestClient) {
  const answer = await client.request({ type: 'pools' });
  if (answer.type !== 'pools') throw new Error(JSON.stringify(answer));
  return answer.pools;
}

/** For each chain that the node has answered for: `same`, or the number of entries that it has sent. */
async function compare(
  client: TestClient,
  ...chains: Extract<ClientFrame, { type: 'chains' }>['chains']
) {
  const answer = await client.request({ type: 'chains', chains });
  if (answer.type !== 'chains') return 'code' in answer ? answer.code : answer.type;
  const sent = new Map(answer.differing.map(([at, chainEntries]) => [at, chainEntries.length]));
  return Array.from({ length: answer.count }, (_, at) => sent.get(at) ?? 'same');
}

t.test('[CMD-10] a node says which chains differ, and shows no more than `fetch`', async (t) => {
  const { connect, ada, owner } = await withAda(t);
  const [ben, guest, pool] = [createTestPerson(HERE), await connect(), createTestPool(ada)];
  const append = async (envelope: Uint8Array, by = ada) => {
    await (by === ada ? owner : guest).statement('pool', pool.ref, envelope);
    pool.append(envelope, by);
  };
  const both = () => compare(guest, ['pool', pool.ref, [pool.head]], ['user', ada.ref, [ada.head]]);
  await owner.statement('pool', pool.ref, pool.genesis);
  const invite = pool.invite(ada);
  await append(invite.envelope);
  const invited = pool.head;
  await guest.register(ben, { admission: guest.admission(pool.ref, invite.key, ben) });
  t.equal(await both(), 'AUTH_REQUIRED');
  await guest.auth(ben);
  t.same(await both(), [0, 0], 'a stranger does not learn whether a head is the newest');
  await append(pool.join(ben, invite), ben);
  await until('the pool is listed', async () => (await poolsOf(guest)).length === 1);
  t.same(await both(), ['same', 'same']);
  t.same(await compare(guest, ['pool', pool.ref, []], ['pool', pool.ref, [invited]]), [3, 2]);
  t.same(await compare(guest, ['pool', pool.ref, [[2, invited[1]]]]), [1], 'another history');
  t.same(await compare(guest, ['pool', pool.ref, [[3, pool.head[1]]]]), [0], 'the node is behind');

  await append(pool.change(ada, { v: 2, kind: 'pool.end', user: ben.ref, logs: [] }));
  const ended = pool.head;
  await append(pool.invite(ada).envelope);
  t.same(await compare(guest, ['pool', pool.ref, [ended]], ['pool', pool.ref, []]), ['same', 4]);
  t.same(await both(), [0, 0], 'a former member sees nothing new');

  const most = Array(1500).fill(['pool', pool.ref, []]);
  const { length } = await compare(owner, ...most);
  t.ok(length > 50 && length < 1500, 'an answer ends where its frame is full');
  const answers = await Promise.all(Array.from({ length: 21 }, () => compare(owner, ...most)));
  t.ok(answers.includes('LIMIT_RATE'), '[GW-10]');
});

t.test(
  '[CMD-11] fellow members learn that an account is deleted, and strangers do not',
  async (t) => {
    const { cluster, connect, ada, owner } = await withAda(t);
    const [ben, guest, pool] = [createTestPerson(HERE), await connect(), createTestPool(ada)];
    await owner.statement('pool', pool.ref, pool.genesis);
    const invite = pool.invite(ada);
    await owner.statement('pool', pool.ref, invite.envelope);
    pool.append(invite.envelope, ada);
    const [cy, stranger] = [createTestPerson(HERE), await connect()];
    await stranger.register(cy, { admission: stranger.admission(pool.ref, invite.key, cy) });
    await stranger.auth(cy);
    await guest.register(ben, { admission: guest.admission(pool.ref, invite.key, ben) });
    await guest.auth(ben);
    await guest.statement('pool', pool.ref, pool.join(ben, invite));
    await owner.request({ type: 'watch', pools: [pool.ref] });
    const marksFor = async (client: TestClient) => {
      const answers = [
        await client.request({ type: 'fetch', chain: 'user', ref: ben.ref, from: 0, fresh: 0 }),
        await client.request({
          type: 'chains',
          chains: [ada, ben].map(({ ref, head }) => ['user', ref, [head]] as const),
        }),
      ];
      return answers.map((it) => ('deleted' in it ? it.deleted : undefined));
    };
    const change = (...args: string[]) =>
      run('accounts', ...args, accountId(ben.ref), '--data', cluster.dataDir('1'));
    t.match(await change('suspend'), { code: 0 });
    t.same(await marksFor(owner), [undefined, undefined], 'a suspension stays private');
    t.match(await change('delete', '--yes'), { code: 0 });
    t.same((await owner.push('deleted')).user, ben.ref);
    t.same(await marksFor(owner), [1, [1]]);
    t.same(await marksFor(stranger), [undefined, undefined]);
  },
);

t.test('from level 3 on, a person has 500 pools', async (t) => {
  const { cluster, connect, ada, owner } = await withAda(t, 2);
  const operate = (...args: string[]) => run(...args, '--data', cluster.dataDir('1'));
  const create = (client: TestClient, { ref, genesis } = createTestPool(ada)) =>
    client.statement('pool', ref, genesis);
  /** A device may send only 120 statements a minute. */
  const growTo = async (count: number) => {
    const [{ envelope, device }, client] = [ada.deviceAdd(), await connect()];
    await owner.statement('user', ada.ref, envelope);
    ada.append(envelope);
    await client.auth(ada, device);
    for (let has = (await poolsOf(client)).length; has < count; has++) await create(client);
    await until('all are listed', async () => (await poolsOf(client)).length === count);
    await client.close();
  };
  await growTo(64);
  t.match(await create(owner), { code: 'CHAIN_QUOTA' });
  t.match(await operate('accounts', 'settings', '--pools', '65'), {
    code: 1,
    errors: /rockpool upgrade lists/,
  });
  await operate('upgrade', 'finish');

  for (const count of [70, 180, 290, 400, 500]) await growTo(count);
  t.match(await create(owner), { code: 'CHAIN_QUOTA' }, '[CMD-9]');
  const pools = await poolsOf(owner);
  const heads = pools.map((ref) => ['pool', ref, [[0, ref[1]]]] as const);
  t.same(await compare(owner, ...heads), Array(500).fill('same'));
  await owner.request({ type: 'watch', pools: [ada.ref, ...pools] });
  t.same((await owner.push('online')).also, pools, '[HUB-17] one frame says who is online in all');

  await t.test(
    '[BOX-21] one ticket waits for all namespaces, and allows nothing else',
    async (t) => {
      const { origin } = await testMailbox(t, { nodes: [`http://127.0.0.1:${cluster.port('1')}`] });
      const foreign = createTestPool(ada).ref;
      const issued = await owner.request({ type: 'listTicket', pools: [foreign, ...pools] });
      const single = await owner.request({ type: 'tickets', pools: pools.slice(499) });
      if (issued.type !== 'listTicket' || single.type !== 'tickets') throw new Error('no tickets');
      t.same(issued.without, [0]);
      const [waiter, writer] = [
        new Caller(origin, issued.ticket),
        new Caller(origin, single.tickets[0]!),
      ];
      const wait = (list: object, waitMs = 0) =>
        waiter.ask('wait', {
          boxes: [{ ticket: issued.ticket }],
          list: { moved: [], skipped: [], ...list },
          waitMs,
        });
      const namespaces = pools.map(([, id]) => [id, new Uint8Array()]);
      t.match(await wait({}), { listed: 0 });
      t.match(await wait({ boxes: [[foreign[1], new Uint8Array()], ...namespaces] }), {
        listed: 0,
      });
      t.same(await wait({ boxes: namespaces }), { v: 1, changed: [], listed: 1 });
      const woken = wait({}, 25_000);
      await writer.ask('put', { items: [item(0, 1)] });
      t.same((await woken).changed, [499]);
      const { cursor } = await writer.ask('look', {});
      t.same((await wait({ moved: [[499, cursor]] })).changed, []);
      t.same((await wait({ skipped: [499] })).changed, []);
      t.equal(await waiter.status('put', { items: [item(0, 1)] }), 401);
    },
  );
});
