// The files that `rockpool init` writes for a relay, and how nodes read them.
import { mkdtemp, readFile, rm, stat } from 'node:fs/promises';
import { BlockList, isIPv6 } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Environment, runCli } from '@rockpool/cli';
import t, { type Test } from 'tap';
import { serverCommands } from '../src/cli/command-group.ts';
import { loadConfig } from '../src/config.ts';
import { openRelayAccess } from '../src/turn/relay-access.ts';
import { runWith } from './kit/run-command.ts';

async function init(t: Test, more: Environment = {}) {
  const dir = await mkdtemp(join(tmpdir(), 'rockpool-relay-'));
  t.teardown(() => rm(dir, { recursive: true }));
  const env = {
    ROCKPOOL_HOST: 'pool.example.org',
    ROCKPOOL_DATA: join(dir, 'node'),
    ROCKPOOL_RELAY: 'yes',
    ROCKPOOL_RELAY_DIR: join(dir, 'relay'),
    ...more,
  };
  const run = async () => {
    const told: string[] = [];
    const tell = (text: string) => void told.push(text);
    const input = (async function* () {})();
    const terminal = { out: tell, error: tell, interactive: false, columns: () => 80, input };
    const context = { args: ['init'], env, terminal, stopped: Promise.resolve() };
    const code = await runCli([async () => serverCommands], context);
    return { code, told: told.join('\n') };
  };
  const read = (name: string) => readFile(join(dir, 'relay', name), 'utf8');
  return { env, run, read, path: (name: string) => join(dir, 'relay', name) };
}

t.test('the relay and the nodes share a generated secret', async (t) => {
  const { env, run, read, path } = await init(t);
  t.match(await run(), { code: 0, told: /turnserver\.conf/ });
  const secret = await read('secret');
  t.match(secret, /^[0-9a-f]{64}$/);
  t.equal((await stat(path('secret'))).mode & 0o077, 0, 'for its owner alone');
  t.equal((await stat(path('turnserver.conf'))).mode & 0o077, 0);
  t.match(await run(), { code: 0 });
  t.equal(await read('secret'), secret, 'it stays');
  t.ok((await read('turnserver.conf')).includes(`\nstatic-auth-secret=${secret}\n`));
  const loaded = loadConfig(env);
  if (!loaded.ok) throw new Error(loaded.problems.join());
  const { urls, username } = openRelayAccess(loaded.config.turn, Date.now)();
  t.same(urls, ['turn:pool.example.org:3479', 'turn:pool.example.org:3479?transport=tcp']);
  t.match(username, /^\d+:[0-9a-f]+$/);
});

t.test('relays of several machines share a given secret', async (t) => {
  const { run, read } = await init(t, { RELAY_SECRET: 'of the first machine' });
  t.match(await run(), { code: 0 });
  t.equal(await read('secret'), 'of the first machine');
  t.match(await read('turnserver.conf'), /^static-auth-secret=of the first machine$/m);
});

t.test('the relay forwards to public internet addresses only', async (t) => {
  const { run, read } = await init(t);
  await run();
  const configuration = await read('turnserver.conf');
  const denied = new BlockList();
  for (const [, first = '', last = ''] of configuration.matchAll(/^denied-peer-ip=(.+)-(.+)$/gm)) {
    denied.addRange(first, last, isIPv6(first) ? 'ipv6' : 'ipv4');
  }
  const isDenied = (address: string) => denied.check(address, isIPv6(address) ? 'ipv6' : 'ipv4');
  for (const address of [
    ...['10.0.0.1', '172.16.0.1', '172.31.255.254', '192.168.1.1', '100.64.0.1', '100.127.255.254'],
    ...['127.0.0.1', '127.255.255.254', '0.0.0.0', '169.254.0.1', '198.18.0.1', '255.255.255.255'],
    ...['::1', '::ffff:10.0.0.1', '64:ff9b::a00:1', '2002:a00:1::1', 'fc00::1', 'fd00::1'],
    ...['fe80::1', 'febf::1'],
  ]) {
    t.ok(isDenied(address), address);
  }
  for (const address of [
    ...['9.255.255.255', '11.0.0.1', '172.15.0.1', '172.32.0.1', '100.63.0.1', '100.128.0.1'],
    ...['169.253.0.1', '192.167.0.1', '2001:db8::1', '2a00::1'],
  ]) {
    t.notOk(isDenied(address), address);
  }
  t.match(configuration, /^no-tcp-relay$/m);
  t.match(configuration, /^max-bps=\d+$/m);
});

t.test('nothing is written for settings that a node would refuse', async (t) => {
  const bad = await init(t, { ROCKPOOL_HOST: 'https://pool.example.org' });
  t.match(await bad.run(), { code: 2, told: /leave out https/ });
  await t.rejects(bad.read('secret'));
  const two = await init(t, {
    ROCKPOOL_TURN_URLS: 'turn:a.example:3478',
    ROCKPOOL_TURN_SECRET_FILE: '/x',
  });
  t.match(await two.run(), { code: 2, told: /cannot both be set/ });
});

t.test('the secret of other TURN servers can come from .env', async (t) => {
  const dir = t.testdir();
  const turn = {
    ROCKPOOL_RELAY: '',
    ROCKPOOL_RELAY_DIR: dir,
    ROCKPOOL_TURN_URLS: 'turn:a.example:3478',
    ROCKPOOL_TURN_SECRET_FILE: join(dir, 'secret'),
  };
  const { env, run } = await init(t, { ...turn, RELAY_SECRET: 'theirs' });
  const check = (more: Environment) =>
    runWith({ env: { ...env, ...more } }, 'config', '--dotenv', '/none/.env');
  t.match(await check({ RELAY_SECRET: '' }), { code: 1, errors: /into \.env as RELAY_SECRET/ });
  t.match(await check({}), { code: 0 });
  t.match(await run(), { code: 0 });
  t.equal(await readFile(join(dir, 'secret'), 'utf8'), 'theirs');
});
