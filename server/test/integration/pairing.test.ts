import { createTestPerson } from '@rockpool/protocol/testing';
import t from 'tap';
import { ORIGIN, TestCluster } from '../kit/test-cluster.ts';

const HERE = { origin: ORIGIN, rpId: 'localhost' };
const body = new TextEncoder().encode('said');

t.test('a new device is paired across two nodes, and tries are counted', async (t) => {
  const cluster = await TestCluster.start(3);
  t.teardown(() => cluster.discard());
  const anna = createTestPerson(HERE);
  const known = await cluster.client('1');
  await known.register(anna, { token: await cluster.firstAdminToken('1') });
  await known.auth(anna);
  const watching = await cluster.client('3');
  await watching.auth(anna);

  const fresh = await cluster.client('2');
  const opened = await fresh.request({ type: 'rendezvous' });
  if (opened.type !== 'rendezvous') throw new Error(opened.type);
  const { code } = opened;
  t.match(await fresh.request({ type: 'meet', code }), { type: 'error', code: 'AUTH_REQUIRED' });
  const wrong = `${code.slice(0, 7)}${code.endsWith('0') ? '1' : '0'}`;
  t.match(await known.request({ type: 'meet', code: wrong }), { code: 'LINK_UNKNOWN' });
  t.match(await known.request({ type: 'meet', code }), { type: 'meeting', nearby: 1 });
  await fresh.push('met');
  t.match(await watching.push('meets'), { device: anna.device.id }, '[HUB-12] all are told');

  t.match(await fresh.request({ type: 'pass', body }), { type: 'ok' });
  t.match(await known.push('passed'), { body });
  t.match(await known.request({ type: 'pass', body }), { type: 'ok' });
  t.match(await fresh.push('passed'), { body });

  t.comment('the new device is in the chain and authenticates on the same socket');
  const add = anna.deviceAdd({ by: anna.device });
  t.match(await known.statement('user', anna.ref, add.envelope), { type: 'ok' });
  t.match(await fresh.auth(anna, add.device), { type: 'ok' });
  t.match(await known.request({ type: 'part' }), { type: 'ok' });
  await fresh.push('parted');
  t.match(await fresh.request({ type: 'pass', body }), { code: 'LINK_ENDED' });

  t.comment('five tries in a row that lead nowhere, over whatever node');
  for (let i = 0; i < 5; i += 1) {
    const client = i % 2 === 0 ? known : watching;
    t.match(await client.request({ type: 'meet', code }), { code: 'LINK_UNKNOWN' });
  }
  t.match(await watching.request({ type: 'meet', code }), { code: 'LINK_TRIES' });
  t.match(await known.request({ type: 'meet', code: 'K7QM-3XP' }), { code: 'LINK_UNKNOWN' });
});

t.test('[NEAR-5] a page without an account meets a member at another node, once', async (t) => {
  const cluster = await TestCluster.start(3);
  t.teardown(() => cluster.discard());
  const anna = createTestPerson(HERE);
  const [member, guest] = [await cluster.client('1'), await cluster.client('2')];
  await member.register(anna, { token: await cluster.firstAdminToken('1') });
  await member.auth(anna);
  t.match(await guest.request({ type: 'handOver' }), { code: 'AUTH_REQUIRED' });
  const opened = await member.request({ type: 'handOver' });
  const code = opened.type === 'rendezvous' ? opened.code : '';
  t.match(code, /^\d{6}$/);
  t.match(await guest.request({ type: 'takeOver', code }), { type: 'ok', address: undefined });
  await member.push('met');
  t.match(await guest.request({ type: 'pass', body }), { type: 'ok' });
  t.match(await member.push('passed'), { body });
  await guest.request({ type: 'part' });
  const answers: unknown[] = [];
  for (let tries = 0; tries < 20; tries++)
    answers.push(await guest.request({ type: 'takeOver', code }));
  t.match([answers[0], answers.at(-1)], [{ code: 'LINK_UNKNOWN' }, { code: 'LIMIT_RATE' }]);
});
