// Checks which addresses members can reach through the relay, with the configuration that `rockpool init` writes. The relay and
// all addresses are in network namespaces of this test.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { until } from '@rockpool/system/testing';
import t, { type Test } from 'tap';
import { NetworkNamespaces } from '../kit/network/network-namespaces.ts';

const ROOT = join(import.meta.dirname, '..', '..');
/** An address for documentation, used here as a public address. */
const PUBLIC = '203.0.113.1';
const PRIVATE = '10.99.0.1';
const DEVICE = '203.0.113.2';
const ANOTHER = '203.0.113.3';
const NEIGHBOUR = '10.99.0.2';
const MOUNTS = 'for file in hosts nsswitch.conf; do mount --bind $file /etc/$file; done; exec "$0"';
const WITH_OWN_NAMES = ['unshare', '--mount', 'sh', '-ec', MOUNTS];

const missingRequirement = await NetworkNamespaces.missingRequirement([
  { program: 'turnserver', from: 'coturn' },
]);

/** Starts the relay with these addresses in one namespace, and a device and its peers in another. */
async function startRelay(t: Test, addresses: readonly string[], inDns = [PUBLIC], settings = {}) {
  const dir = await mkdtemp(join(tmpdir(), 'rockpool-relay-'));
  t.teardown(() => rm(dir, { recursive: true }));
  const env = {
    ...process.env,
    ROCKPOOL_RELAY: 'yes',
    ROCKPOOL_RELAY_DIR: dir,
    ROCKPOOL_HOST: 'pool.example.org',
    LOOKUP_SECONDS: '0.2',
    ...settings,
  };
  const init = [join(ROOT, 'bin', 'rockpool.cjs'), 'init', '--data', join(dir, 'node')];
  await promisify(execFile)(process.execPath, init, { env });
  const namespaces = await NetworkNamespaces.open('relay');
  t.teardown(() => namespaces.remove());
  await namespaces.add('server');
  await namespaces.add('outside');
  await namespaces.cable('server', 'wire', 'outside', 'wire');
  const ends = { server: addresses, outside: [DEVICE, ANOTHER, NEIGHBOUR] };
  for (const [namespace, own] of Object.entries(ends)) {
    for (const address of own)
      await namespaces.ip(namespace, 'addr', 'add', `${address}/24`, 'dev', 'wire');
    await namespaces.ip(namespace, 'link', 'set', 'wire', 'up');
  }
  await namespaces.ip('server', 'route', 'replace', 'default', 'via', NEIGHBOUR);
  const run = (namespace: string, program: readonly string[]) => {
    const [command = '', ...args] = [...namespaces.enter(namespace), ...program];
    return spawn(command, args, { cwd: dir, env, stdio: ['ignore', 'ignore', 'pipe'] });
  };
  const name = (all: readonly string[]) => {
    return writeFile(join(dir, 'hosts'), all.map((it) => `${it} ${env.ROCKPOOL_HOST}\n`).join(''));
  };
  await name(inDns);
  await writeFile(join(dir, 'nsswitch.conf'), 'hosts: files\n');
  const start = () => run('server', [...WITH_OWN_NAMES, join(ROOT, 'deploy', 'relay', 'start')]);
  const relay = start();
  for (const address of [ANOTHER, NEIGHBOUR]) {
    run('outside', ['turnutils_peer', '-L', address, '-p', '3480']);
  }
  const at = addresses[0]!;
  const ask = ['timeout', '1', 'turnutils_stunclient', '-p', '3479', at];
  await until('the relay answers', () =>
    namespaces.run('outside', ask).then(
      () => true,
      () => false,
    ),
  );
  const secret = await readFile(join(dir, 'secret'), 'utf8');
  const client = ['turnutils_uclient', '-c', '-u', 'member', '-W', secret, '-p', '3479', '-n', '3'];
  /** Sends packets through the relay to an address, or back to the client through the relay. Resolves to coturn's output. */
  const send = (to: string | 'itself') => {
    const whom = to === 'itself' ? ['-y'] : ['-e', to, '-r', '3480'];
    return namespaces
      .run('outside', [...client, '-m', '1', ...whom, at])
      .catch(({ stdout }) => stdout);
  };
  return { send, name, start, relay };
}

if (missingRequirement !== undefined) throw new Error(missingRequirement);

t.test('the relay forwards packets to the internet, but not to its local network', async (t) => {
  const { send } = await startRelay(t, [PUBLIC, PRIVATE]);
  t.match(await send(ANOTHER), /Total lost packets 0/);
  t.match(await send(NEIGHBOUR), /403 \(Forbidden IP\)/);
});

t.test('behind address translation, two devices connect through its public address', async (t) => {
  const { send } = await startRelay(t, [PRIVATE]);
  t.match(await send('itself'), /Total lost packets 0/);
  t.match(await send(NEIGHBOUR), /403 \(Forbidden IP\)/);
});

t.test('of several addresses in DNS, the relay takes the one that it is told', async (t) => {
  const { send } = await startRelay(t, [PRIVATE], [ANOTHER, PUBLIC], { RELAY_ADDRESS: PUBLIC });
  t.match(await send('itself'), /Total lost packets 0/);
});

t.test('the relay outlasts a failed lookup, and ends when its address changes', async (t) => {
  const { name, relay } = await startRelay(t, [PRIVATE]);
  await name([]);
  for (let failed = 0; failed < 2; ) {
    if (String(await once(relay.stderr, 'data')).includes('has no address')) failed += 1;
  }
  t.equal(relay.exitCode, null);
  await Promise.all([once(relay, 'exit'), name([ANOTHER])]);
});

t.test('the relay keeps its public address when only the first lookup succeeds', async (t) => {
  const programs = await mkdtemp(join(tmpdir(), 'rockpool-getent-'));
  t.teardown(() => rm(programs, { recursive: true }));
  const answersOnce = `#!/bin/sh\nmkdir "$0.asked" 2>/dev/null && echo '${PUBLIC} STREAM'\n`;
  await writeFile(join(programs, 'getent'), answersOnce, { mode: 0o755 });
  const PATH = `${programs}:${process.env['PATH']}`;
  const { send } = await startRelay(t, [PRIVATE], [], { PATH });
  t.match(await send('itself'), /Total lost packets 0/);
});

t.test('a relay whose port is taken names the setting', async (t) => {
  const { start } = await startRelay(t, [PUBLIC, PRIVATE]);
  t.match(String(await once(start().stderr, 'data')), /has port 3479.*RELAY_PORT/);
});
