import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { createTestPerson } from '@rockpool/protocol/testing';
import { requirePrograms } from '@rockpool/system/testing';
import t from 'tap';
import { signalStart } from '../../src/control/start-signal.ts';
import { createApp } from '../../src/http/create-app.ts';
import { freeTcpPort } from '../../src/launcher/free-ports.ts';
import { startLocalCluster } from '../../src/launcher/local-cluster.ts';
import { NodeProcesses } from '../kit/node-processes.ts';
import { run, runWith } from '../kit/run-command.ts';
import { ORIGIN, TestCluster } from '../kit/test-cluster.ts';

requirePrograms({ tar: 'tar', gzip: 'gzip' });

const RELEASED = join(import.meta.dirname, '../../../e2e/released');
const NODES = ['--nodes', '1=127.0.0.1:1,2=127.0.0.1:2,3=127.0.0.1:3'];
const HOST_CHANGED = { code: 1, errors: /bound to localhost.*CLI_HOST_CHANGED/ };
const CANNOT_TELL = { code: 1, errors: /CLI_CANNOT_TELL/ };

const cluster = await TestCluster.start(1);
t.teardown(() => cluster.discard());
const [data, backups] = [cluster.dataDir('1'), join(cluster.dir, 'backups')];
const person = createTestPerson({ origin: ORIGIN, rpId: 'localhost' });
await (await cluster.client('1')).register(person, { token: await cluster.firstAdminToken('1') });
mkdirSync(backups);
await run('backup', join(backups, 'now'), '--data', data);
await cluster.stopNode('1');

const init = (ROCKPOOL_HOST: string, ...args: string[]) =>
  runWith({ env: { ROCKPOOL_HOST } }, 'init', '--data', ...args);
const up = async (dataDir: string, fresh: boolean) =>
  startLocalCluster({
    nodes: 1,
    port: await freeTcpPort(),
    dataDir,
    fresh,
    webDir: dataDir,
    changed: () => {},
  });

t.test('another host name is refused while the node is stopped, or cannot be read', async (t) => {
  t.match(await init('other.localhost', data), HOST_CHANGED);
  rmSync(join(data, 'store'), { recursive: true });
  t.match(await init('other.localhost', data), CANNOT_TELL);
  t.match(await init('localhost', data), { code: 0 }, 'the same name needs no store');
});

t.test('the passkeys in released data are found, also beside a damaged node', async (t) => {
  const archives = readdirSync(RELEASED)
    .map((name) => join(RELEASED, name, 'cluster.tar.gz'))
    .filter(existsSync);
  t.ok(archives.length > 0);
  for (const [at, archive] of archives.entries()) {
    const dir = join(cluster.dir, `released-${at}`);
    mkdirSync(dir);
    execFileSync('tar', ['-xzf', archive, '-C', dir]);
    rmSync(join(dir, 'node-1', 'store'), { recursive: true });
    t.match(await init('other.localhost', dir, ...NODES), HOST_CHANGED);
    t.match(await init('localhost', dir, ...NODES), { code: 0 });
  }
});

t.test('beside backups no cluster is made, and both printed commands work', async (t) => {
  const env = { ROCKPOOL_BACKUP_DIR: backups };
  for (const command of ['restore', 'init']) {
    const dir = join(cluster.dir, command);
    const refused = await runWith({ env }, 'init', '--data', dir, ...NODES);
    t.match(refused, { code: 1, errors: /CLI_INIT_NOT_NEW/ });
    t.notOk(existsSync(dir));
    const [, printed] = new RegExp(`^  rockpool (${command} .*)`, 'm').exec(refused.errors)!;
    t.match(await runWith({ env }, ...printed!.split(' ')), { code: 0, out: /Made cluster/ });
    t.match(await runWith({ env }, 'init', '--data', dir, ...NODES), { code: 0 });
  }
  const unmounted = {
    ROCKPOOL_BACKUP_DIR: join(backups, 'disk'),
    ROCKPOOL_DATA: join(cluster.dir, 'new'),
  };
  t.match(await runWith({ env: unmounted }, 'init'), { code: 1, errors: /Mount its disk/ });
  mkdirSync(unmounted.ROCKPOOL_BACKUP_DIR);
  t.match(await runWith({ env: unmounted }, 'init'), { code: 0 });

  Object.assign(process.env, env);
  t.teardown(() => void Reflect.deleteProperty(process.env, 'ROCKPOOL_BACKUP_DIR'));
  await t.rejects(up(join(cluster.dir, 'up'), false), { message: /rockpool restore .*--fresh/s });
});

t.test('a node that does not answer yet is neither stopped nor deleted', async (t) => {
  t.match(await run('may-stop', '--data', data), { code: 0 });
  t.teardown(await signalStart(data));
  t.match(await run('may-stop', '--data', data), CANNOT_TELL);
  await t.rejects(up(cluster.dir, true), { code: 'LAUNCHER_DATA_IN_USE' });
});

t.test('commands wait for a node that starts after them, and for its majority', async (t) => {
  const nodes = await NodeProcesses.make(3);
  t.teardown(() => nodes.discard());
  const list = ['1', '2', '3'].map((name) => `${name}=${nodes.peerAddress(name)}`).join();
  await run('init', '--data', nodes.dir, '--nodes', list);
  const waiting = (...args: string[]) =>
    runWith({ stopped: new Promise(() => {}) }, ...args, '--data', nodes.dataDir('1'));
  const [invite, token] = [waiting('invite', '--first-admin'), waiting('token')];
  nodes.start('1');
  t.match(await waiting('upgrade'), { code: 0 }, 'what needs no majority waits for none');
  nodes.start('2');
  t.match(await invite, { code: 0, out: /#admin=/, errors: /^Waiting for the node/ });
  t.match(await token, { code: 0 });
});

t.test('no time limit of the HTTP framework ends a slow start', async (t) => {
  const app = createApp({
    logLevel: 'silent',
    logFormat: 'json',
    trustedProxies: [],
    origins: [ORIGIN],
    phoneOrigin: undefined,
  });
  t.equal(app.initialConfig.pluginTimeout, 0);
});
