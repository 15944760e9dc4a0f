import { ANONYMOUS_SESSION_POOL } from '@rockpool/protocol/file-link';
import { createTestDevice, createTestPerson, createTestPool } from '@rockpool/protocol/testing';
import t from 'tap';
import { ORIGIN, TestCluster } from '../kit/test-cluster.ts';

const OK = { type: 'ok' };
const body = Uint8Array.of(1, 2, 3);

const cluster = await TestCluster.start(3);
t.teardown(() => cluster.discard());
const open = (node: string) => cluster.client(node);

const person = createTestPerson({ origin: ORIGIN, rpId: 'localhost' });
const pool = createTestPool(person);
const device = await open('1');
await device.register(person, { token: await cluster.firstAdminToken('1') });
await device.auth(person);
await device.statement('pool', pool.ref, pool.genesis);

t.test('[LINK-2] a visitor does not learn whether a device is online', async (t) => {
  const visitor = await open('1');
  t.match(await visitor.request({ type: 'visit', user: person.ref, body }), OK);
  const answer = { type: 'visitAnswer', to: new Uint8Array(32), body } as const;
  t.match(await visitor.request(answer), { code: 'AUTH_REQUIRED' });
  t.match(await device.request(answer), OK);
});

t.test('[LINK-2] signals go to the user’s devices and back, also across nodes', async (t) => {
  const added = person.deviceAdd({ device: createTestDevice('browser') });
  await device.statement('user', person.ref, added.envelope);
  person.append(added.envelope);
  const other = await open('2');
  await other.auth(person, added.device);
  await other.request({ type: 'watch', pools: [person.ref] });
  await device.request({ type: 'watch', pools: [person.ref, pool.ref] });
  // Now node 2 knows that the first device is online.
  await other.push('onlineChanged');
  for (const node of ['1', '2']) {
    const visitor = await open(node);
    await visitor.request({ type: 'visit', user: pool.ref, body: Uint8Array.of(9) });
    await visitor.request({ type: 'visit', user: person.ref, body });
    const signal = await device.push('signal');
    t.same(
      [signal.pool, signal.body],
      [ANONYMOUS_SESSION_POOL, body],
      'and not to the members of a pool',
    );
    await device.request({ type: 'visitAnswer', to: signal.from, body });
    t.match(await visitor.push('signal'), { pool: ANONYMOUS_SESSION_POOL, body });
  }
});
