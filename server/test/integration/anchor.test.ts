import { ANCHOR_POOL } from '@rockpool/protocol';
import { createTestDevice, createTestPerson, createTestPool } from '@rockpool/protocol/testing';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { RATE_LIMITS } from '../../src/limits/rate-limits.ts';
import { run } from '../kit/run-command.ts';
import { ORIGIN, TestCluster } from '../kit/test-cluster.ts';

const OK = { type: 'ok' };
const body = new Uint8Array([1, 2, 3]);

const cluster = await TestCluster.start(1);
t.teardown(() => cluster.discard());
const open = () => cluster.client('1');

async function arrive() {
  const person = createTestPerson({ origin: ORIGIN, rpId: 'localhost' });
  const [browser, anchor] = [await open(), await open()];
  await browser.register(person, { token: await cluster.firstAdminToken('1') });
  await browser.auth(person);
  const { envelope, device } = person.deviceAdd({ device: createTestDevice('anchor') });
  await browser.statement('user', person.ref, envelope);
  person.append(envelope);
  await anchor.auth(person, device);
  return { person, browser, anchor, device };
}

const admin = await arrive();
const ben = await arrive();
const offered = async () => {
  const answer = await ben.browser.request({ type: 'anchor' });
  return answer.type === 'anchor' ? answer.offer : answer;
};
const invite = (to = admin.device.id) => ben.browser.request({ type: 'anchorInvite', to, body });
const allowPools = (pools: string) =>
  run('accounts', 'settings', '--pools', pools, '--data', cluster.dataDir('1'));

t.test('[OWN-7] only an always-on device of an administrator offers itself', async (t) => {
  for (const client of [admin.browser, ben.anchor]) {
    t.match(await client.request({ type: 'anchorOffer' }), { code: 'AUTH_NOT_ADMIN' });
  }
  t.equal(await offered(), undefined);
  t.match(await invite(), { code: 'SIGNAL_OFFLINE' });
  t.match(await admin.anchor.request({ type: 'anchorOffer' }), OK);
  const { id: device, keys } = admin.device;
  t.same(await offered(), { user: admin.person.ref, device, ecdh: keys.ecdh });
  t.match(await (await open()).request({ type: 'anchor' }), { code: 'AUTH_REQUIRED' });
  t.match(await ben.browser.request({ type: 'watch', pools: [ANCHOR_POOL] }), {
    code: 'CHAIN_UNKNOWN',
  });
});

t.test(
  '[OWN-7] it is not offered while its account is in as many pools as it may be',
  async (t) => {
    const pool = createTestPool(admin.person);
    t.match(await admin.browser.statement('pool', pool.ref, pool.genesis), OK);
    await allowPools('1');
    await until(async () => (await offered()) === undefined);
    t.match(await invite(), { code: 'SIGNAL_OFFLINE' });
    t.match(await admin.anchor.request({ type: 'anchorOffer' }), { code: 'CHAIN_QUOTA' });
    await allowPools('2');
    t.ok(await offered());
  },
);

t.test('[OWN-8] invites reach only such a device, and only a few of each account', async (t) => {
  t.match(await invite(admin.person.device.id), { code: 'SIGNAL_OFFLINE' });
  t.match(await invite(), OK);
  t.match(await admin.anchor.push('signal'), { pool: ANCHOR_POOL, user: ben.person.ref, body });
  for (let sent = 0; sent < RATE_LIMITS.anchorInvites.points; sent++) await invite();
  t.match(await invite(), { code: 'LIMIT_RATE' });
});
