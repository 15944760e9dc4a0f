import type { ClientFrame } from '@rockpool/protocol';
import { createTestPerson, createTestPool } from '@rockpool/protocol/testing';
import { until } from '@rockpool/system/testing';
import t, { type Test } from 'tap';
import type { TestClient } from '../kit/test-client.ts';
import { ORIGIN, TestCluster } from '../kit/test-cluster.ts';

const HERE = { origin: ORIGIN, rpId: 'localhost' };

async function withAda(t: Test, level?: number) {
  const cluster = await TestCluster.start(1, {}, level);
  t.teardown(() => cluster.discard());
  const connect = (level = 3) => cluster.client('1', ORIGIN, `?level=${level}`);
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

/** For each chain that the node has answered for: `same`, or the number of links that it has sent. */
async function compare(
  client: TestClient,
  ...chains: Extract<ClientFrame, { type: 'chains' }>['chains']
) {
  const answer = await client.request({ type: 'chains', chains });
  if (answer.type !== 'chains') return 'code' in answer ? answer.code : answer.type;
  const sent = new Map(answer.differing.map(([at, links]) => [at, links.length]));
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

  await append(pool.change(ada, { kind: 'pool.end', user: ben.ref, logs: [] }));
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
