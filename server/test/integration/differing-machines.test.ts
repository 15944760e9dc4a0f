// Nodes whose settings differ, or that are away, as on several machines.
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { type Environment, VERSION } from '@rockpool/cli';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { makeKey } from '../../src/backup/backup-key.ts';
import { ClusterBackupKey } from '../../src/backup/cluster-backup-key.ts';
import { run } from '../kit/run-command.ts';
import { TestCluster } from '../kit/test-cluster.ts';

const dir = t.testdir({ backups: {}, a: { secret: 'one' }, b: { secret: 'other' } });
const BACKUPS = { ROCKPOOL_BACKUP_DIR: join(dir, 'backups') };
const { publicKey } = await makeKey();
const cluster = await TestCluster.start(3);
t.teardown(() => cluster.discard());

const at = (node: string, ...args: string[]) => run(...args, '--data', cluster.dataDir(node));
const statusOf = (node: string) => cluster.running.get(node)!.status();

async function restart(node: string, settings: Environment = {}): Promise<void> {
  await cluster.stopNode(node);
  await cluster.startNode(node, settings);
  await cluster.ready();
  for (const each of cluster.running.keys()) await sees(each, cluster.running.size - 1);
}

function sees(node: string, count: number): Promise<boolean> {
  return until(async () => {
    return (
      (await statusOf(node)).cluster.peers.filter(({ connected }) => connected).length === count
    );
  });
}

t.test('upgrade names the version of each node', async (t) => {
  await sees('1', 2);
  t.match(
    (await at('1', 'upgrade')).out,
    `(1)  version ${VERSION}, level 4\nnode 2  version ${VERSION}, level 4`,
  );
  t.match(JSON.parse((await at('1', 'upgrade', '--json')).out), {
    version: VERSION,
    peers: [{ version: VERSION }],
  });
});

t.test('doctor finds relays with different secrets', async (t) => {
  const relay = (name: string) => ({ ROCKPOOL_RELAY: 'yes', ROCKPOOL_RELAY_DIR: join(dir, name) });
  t.notMatch((await at('1', 'doctor')).out, 'RELAY_SECRET');
  for (const [node, name] of Object.entries({ 1: 'a', 2: 'a', 3: 'b' }))
    await restart(node, relay(name));
  t.match(
    (await at('1', 'doctor')).out,
    /problem .*secret differs .* and node 3,.*\n.*RELAY_SECRET/,
  );
});

t.test('a node without a backup key uses that of another node', async (t) => {
  await restart('1', { ROCKPOOL_BACKUP_KEY: publicKey });
  t.match((await at('2', 'backup', join(dir, 'now'))).out, `encrypted for ${publicKey}`);
  await restart('3', BACKUPS);
  await until(async () => (await statusOf('3')).backup?.newestMs);
  t.match(await readdir(BACKUPS.ROCKPOOL_BACKUP_DIR), { length: 1, 0: /\.age$/ });
  await restart('2', { ROCKPOOL_BACKUP_KEY: 'none' });
  t.match(await at('2', 'backup', join(dir, 'plain')), { code: 0, out: /verified\.$/ });
});

t.test('status and may-stop judge by the machines and zones that the nodes are told', async (t) => {
  const place = async (places: readonly string[]) => {
    for (const [index, each] of places.entries()) {
      const [machine, zone] = each.split(' ');
      await restart(String(index + 1), { ROCKPOOL_MACHINE: machine, ROCKPOOL_ZONE: zone });
    }
    await until(async () => (await statusOf('1')).cluster.peers.every(({ node }) => node.zone));
  };
  await place(['m1 east', 'm1 east', 'm2 west']);
  t.match((await at('1', 'status')).out, /boot \d+ {2}machine m1 {2}zone east\n/);
  t.match((await at('1', 'status')).out, /peer 3 .* machine m2 {2}zone west {2}connected/);
  t.match(await at('1', 'may-stop'), { code: 0 });
  t.match(await at('1', 'may-stop', '--machine'), {
    code: 1,
    errors: /Without the machine m1 \(nodes 1 and 2\) .*CLI_MAJORITY_NEEDED/,
  });
  t.match(await at('3', 'may-stop', '--machine', '--zone'), { code: 0 });
  await place(['m1 east', 'm3 east']);
  t.match(await at('1', 'may-stop', '--machine'), { code: 0 });
  t.match(await at('1', 'may-stop', '--zone'), {
    code: 1,
    errors: /the zone east \(nodes 1 and 2/,
  });
  await cluster.stopNode('3');
  await sees('1', 1);
  t.match(await at('1', 'may-stop', '--machine'), { code: 1, errors: /also lacks node 3\./ });
  t.match(await at('3', 'may-stop', '--machine'), { code: 1, errors: /CLI_CANNOT_TELL/ });
  await cluster.startNode('3');
  await cluster.ready();
  for (const node of ['1', '3']) await sees(node, 2);
  t.match(await at('3', 'may-stop', '--zone'), { code: 1, errors: /this zone \(nodes 1, 2 and 3/ });
});

t.test('a node may not stop while the majority needs it', async (t) => {
  t.match(await at('3', 'may-stop'), { code: 0 });
  await cluster.stopNode('1');
  await sees('3', 1);
  t.match(await at('3', 'may-stop'), { code: 1, errors: /lacks node 1\. .*CLI_MAJORITY_NEEDED/ });
  t.match(await at('1', 'may-stop'), { code: 0 }, 'it does not run');
  await cluster.stopNode('2');
  await sees('3', 0);
  t.match(await at('3', 'may-stop'), { code: 0 }, 'the majority is lost already');
});

t.test('a node that starts alone knows its backups, its key and the STUN servers', async (t) => {
  await cluster.stopNode('3');
  await cluster.startNode('3', {
    ...BACKUPS,
    ROCKPOOL_STUN_PORT: '0',
    ROCKPOOL_STUN_URLS: 'stun:localhost:3478',
  });
  await until(async () => (await statusOf('3')).backup?.newestMs);
  t.match(await statusOf('3'), { ready: false, backupKey: publicKey });
  t.match((await at('3', 'status')).out, '\nstun outside this node, at stun:localhost:3478\n');
});

t.test('a key from settings replaces a learned one, and a silent node is waited for', async (t) => {
  const [dataDir, newer] = [t.testdir(), (await makeKey()).publicKey];
  const learn = async (...reported: (object | undefined)[]) => {
    const peers = reported.map((more) => ({
      name: '2',
      ...(more && { figures: more }),
    }));
    const key = new ClusterBackupKey({
      dataDir,
      setting: () => undefined,
      askPeers: async () => peers,
    });
    return [await key.learn(), key.current];
  };
  t.same(await learn({}), [true, undefined]);
  t.same(await learn({}, undefined), [false, undefined]);
  t.same(await learn({ learnedBackupKey: publicKey }), [true, publicKey]);
  t.same(await learn({ learnedBackupKey: publicKey }, { backupKey: newer }), [true, newer]);
  t.same(await learn({ learnedBackupKey: publicKey }, undefined), [true, newer]);
});

t.test('join --once keeps a node only with its own token, or with none', async (t) => {
  const other = await TestCluster.start(1);
  t.teardown(() => other.discard());
  const [data, own] = [join(other.dir, 'new'), cluster.dataDir('1')];
  const newToken = async () => (await run('token', '--data', other.dataDir('1'))).out;
  const once = (token: string, data: string) =>
    run('join', token, '--once', '--peer-address', '127.0.0.1:1', '--data', data);
  const [token, unused] = [await newToken(), await newToken()];
  const refused = { code: 1, errors: /another cluster.*CLI_JOIN_OTHER_NODE/ };
  t.match(await once(token, own), refused);
  t.match(await once('', data), { code: 2, errors: /MACHINE_TOKEN/ });
  t.match(await once(token, data), { code: 0, out: /has joined/ });
  for (const kept of [token, ''])
    t.match(await once(kept, data), { code: 0, out: /nothing to do/ });
  t.match(await once(unused, data), refused);
});
