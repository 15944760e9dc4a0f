import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { accountId } from '@rockpool/protocol';
import { createTestPerson, createTestPool } from '@rockpool/protocol/testing';
import t from 'tap';
import { run } from '../kit/run-command.ts';
import { ORIGIN, TestCluster } from '../kit/test-cluster.ts';

const HERE = { origin: ORIGIN, rpId: 'localhost' };
const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

/** A person with an account and one with an invite to their pool. */
async function clusterWithAnna(count: 1 | 3, clusterVersion?: number) {
  const cluster = await TestCluster.start(count, {}, clusterVersion);
  const anna = createTestPerson(HERE);
  const client = await cluster.client('1');
  const token = await cluster.firstAdminToken('1');
  t.match(await client.register(anna, { token }), { type: 'ok' });
  t.match(await client.auth(anna), { type: 'ok' });
  const pool = createTestPool(anna);
  t.match(await client.statement('pool', pool.ref, pool.genesis), { type: 'ok' });
  const accounts = (...args: string[]) => run('accounts', ...args, '--data', cluster.dataDir('1'));
  return { cluster, anna, client, pool, accounts, id: accountId(anna.ref) };
}

t.test('an operator lists, suspends and resumes accounts', async (t) => {
  const { cluster, anna, client, accounts, id } = await clusterWithAnna(3);
  t.teardown(() => cluster.discard());
  const today = new Date().toISOString().slice(0, 10);
  const listed = await accounts();
  t.equal(listed.code, 0);
  t.match(
    listed.out.split('\n')[1],
    new RegExp(`^${id}  1 +[01] +${today}  ${today}  administrator$`),
  );
  t.equal(listed.errors, '1 account');

  const other = await cluster.client('2');
  t.match(await other.auth(anna), { type: 'ok' });
  t.match(await accounts('suspend', id), { code: 0, out: /is suspended/ });
  const suspended = { code: 4403, reason: 'AUTH_SUSPENDED' };
  t.match(await client.closed, suspended, '[GW-18] the sockets of all nodes are closed');
  t.match(await other.closed, suspended);
  for (const name of ['1', '2', '3']) {
    const again = await cluster.client(name);
    t.match(await again.auth(anna), { type: 'error', code: 'AUTH_SUSPENDED' });
    const stranger = createTestPerson(HERE);
    const guess = await again.auth({ ...anna, device: stranger.device });
    t.match(guess, { code: 'AUTH_DEVICE_UNKNOWN' }, 'strangers do not learn of it');
    await again.close();
  }
  t.match(await accounts(), { out: / {2}suspended$/, errors: '1 account, 1 suspended' });

  t.match(await accounts('resume', id), { code: 0 });
  const back = await cluster.client('3');
  t.match(await back.auth(anna), { type: 'ok' });
  await back.close();
});

t.test('an operator decides who may create an account and how much each may have', async (t) => {
  const { cluster, anna, client, pool, accounts } = await clusterWithAnna(1);
  t.teardown(() => cluster.discard());
  const settings = async (...args: string[]) =>
    JSON.parse((await accounts('settings', '--json', ...args)).out);
  t.same(await settings(), { register: 'invited', devices: 32, pools: 500 }, 'the defaults');
  const newcomer = async (admits: 'nothing' | 'invite') => {
    const person = createTestPerson(HERE);
    const socket = await cluster.client('1');
    const { register } = socket.hello;
    const invite = pool.invite(anna);
    if (admits === 'invite') {
      await client.statement('pool', pool.ref, invite.envelope);
      pool.append(invite.envelope, anna);
    }
    const admission = socket.admission(pool.ref, invite.key, person);
    const answer = await socket.register(person, admits === 'invite' ? { admission } : {});
    await socket.close();
    return [register, answer.type === 'error' ? answer.code : answer.type];
  };
  t.same(await newcomer('nothing'), [undefined, 'AUTH_ADMISSION']);
  t.same(await newcomer('invite'), [undefined, 'ok']);
  t.match(await settings('--register', 'admin'), { register: 'admin' });
  t.same(await newcomer('invite'), ['admin', 'AUTH_CLOSED'], '[AUTH-8]');
  t.match(await settings('--register', 'everybody'), { register: 'everybody' });
  t.same(await newcomer('nothing'), ['everybody', 'ok']);

  t.same(await settings('--pools', '1', '--devices', '2'), {
    register: 'everybody',
    devices: 2,
    pools: 1,
  });
  const second = createTestPool(anna);
  t.match(await client.statement('pool', second.ref, second.genesis), { code: 'CHAIN_QUOTA' });
  const expiry = Date.now() + 20 * DAY_MS;
  const addDevice = async (options: Parameters<typeof anna.deviceAdd>[0]) => {
    const { envelope } = anna.deviceAdd(options);
    const answer = await client.statement('user', anna.ref, envelope);
    if (answer.type !== 'error') anna.append(envelope);
    return { envelope, result: answer.type === 'error' ? answer.code : answer.type };
  };
  const phone = await addDevice({ by: anna.device, expiry });
  t.equal(phone.result, 'ok');
  t.match(await addDevice({ by: anna.device }), { result: 'CHAIN_QUOTA' }, 'however soon it ends');
  t.match(await client.statement('user', anna.ref, phone.envelope), { type: 'ok' }, 'repeated');
  const extension = anna.extend(Date.now() + 700 * DAY_MS);
  t.match(await client.statement('user', anna.ref, extension), { type: 'ok' }, 'no further device');
  anna.append(extension);
  const borrowed = { capability: 'temporary', expiry: Date.now() + HOUR_MS } as const;
  t.match(await addDevice(borrowed), { result: 'ok' }, 'to remove lost ones');
  t.match(await accounts('settings', '--pools', '501'), { code: 2, errors: /from 1 to 500/ });
  t.match(await accounts('settings', '--register', 'all'), {
    code: 2,
    errors: /admin, invited, every/,
  });
});

t.test('a cluster of level 1 changes no account', async (t) => {
  const { cluster, accounts, id } = await clusterWithAnna(1, 1);
  t.teardown(() => cluster.discard());
  const refused = { code: 1, errors: /rockpool upgrade lists/ };
  t.match(await accounts('suspend', id), refused);
  t.match(await accounts('settings', '--register', 'admin'), refused);
  t.match(await accounts(), { code: 0, errors: '1 account' });
  t.match(await run('upgrade', 'finish', '--data', cluster.dataDir('1')), { code: 0 });
  t.match(await accounts('suspend', id), { code: 0 });
  const { out } = await run('audit', '--json', '--data', cluster.dir);
  const acts = out.split('\n').map((line) => JSON.parse(line));
  t.match(acts, [
    { act: 'invite-first-admin', node: '1', by: userInfo().username, result: 'done' },
    { act: 'suspend', account: id, result: 'CHAIN_LEVEL' },
    { act: 'set-account-settings', register: 'admin', result: 'CHAIN_LEVEL' },
    { act: 'finish-upgrade', result: 'done' },
    { act: 'suspend', account: id, result: 'done' },
  ]);
  t.notMatch(out, /admin=|token/, 'no secret is in the log');
});

t.test('an incomplete list of accounts is reported as such', async (t) => {
  const dataDir = await mkdtemp(join(tmpdir(), 'rockpool-fake-'));
  t.teardown(() => rm(dataDir, { recursive: true }));
  const line = {
    id: '0123456789abcdef',
    devices: 1,
    pools: 2,
    createdMs: 0,
    lastUse: '1970-01-01',
  };
  const server = createServer((socket) => {
    socket.end(`{"ok":true,"value":{}}\n${JSON.stringify({ ...line, state: 'active' })}\n`);
  });
  server.listen(join(dataDir, 'control.sock'));
  await once(server, 'listening');
  t.teardown(() => server.close());
  t.match(await run('accounts', '--data', dataDir), {
    code: 1,
    out: /\n0123456789abcdef {2}1 {8}2 {6}1970-01-01 {2}1970-01-01$/,
    errors: /incomplete/,
  });
  t.match(await run('audit', '--data', dataDir), { code: 0, errors: /No command/ });
  t.match(await run('audit', '--data', join(dataDir, 'none')), { code: 1, errors: /not exist/ });
});
