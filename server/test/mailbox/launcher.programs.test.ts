// The mailbox as a process of `rockpool up --mailbox`, behind its reverse proxy.
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { decodeCbor, encodeCbor } from '@rockpool/protocol';
import { mailboxInfoSchema } from '@rockpool/protocol/mailbox';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { freeTcpPort } from '../../src/index.ts';
import { readLauncherOptions } from '../../src/launcher/launcher-options.ts';
import { startLocalCluster } from '../../src/launcher/local-cluster.ts';
import { mailboxToken } from '../../src/node-messages/mailbox-heartbeat.ts';
import { Caller, id } from './kit.ts';

t.test('the reverse proxy leads to the mailbox, and says 502 while it is down', async (t) => {
  const dataDir = join(await mkdtemp(join(tmpdir(), 'rockpool-up-')), 'data');
  const args = ['--mailbox', '--nodes', '1', '--data', dataDir, '--port', `${await freeTcpPort()}`];
  const wrong = { ROCKPOOL_MAILBOX_QUOTA: 'plenty' };
  t.throws(() => readLauncherOptions(args, wrong), /ROCKPOOL_MAILBOX_QUOTA must be a whole number/);
  process.env['ROCKPOOL_MAILBOX_FILE_MAX'] = '7';
  const options = { ...readLauncherOptions(args, {}), webDir: dataDir, changed() {} };
  const cluster = await startLocalCluster(options);
  t.teardown(async () => {
    await cluster.stop();
    await rm(dirname(dataDir), { recursive: true });
  });
  // A node that had got the mailbox's variable would not start.
  await until(() => cluster.mailboxLine()?.isReady && cluster.readyNodes() !== 0);
  const info = new Uint8Array(await (await fetch(`${cluster.origin}/mailbox`)).arrayBuffer());
  t.match(decodeCbor(info, mailboxInfoSchema, 100), { value: { fileBytesMax: 7e6 } });
  t.equal((await fetch(`${cluster.origin}/mailbox-key`)).status, 200, 'a node has this path');
  const secret = await readFile(join(dataDir, 'cluster-secret'), 'utf8');
  const askEnded = async (authorization: string) => {
    const headers = { authorization, 'content-type': 'application/cbor' };
    const body = new Uint8Array(encodeCbor({ v: 1, ids: [] }));
    return (await fetch(`${cluster.origin}/mailbox-ended`, { method: 'POST', headers, body }))
      .status;
  };
  t.same([await askEnded(mailboxToken(secret)), await askEnded('none')], [200, 403]);
  const stranger = new Caller(cluster.origin, id(1));
  t.equal(await stranger.status('put', new Uint8Array(2e6)), 401);
  t.match(await readFile(join(dataDir, 'logs', 'mailbox.log'), 'utf8'), 'the mailbox starts');

  process.kill(cluster.mailboxLine()!.pid!, 'SIGKILL');
  await until(() => cluster.mailboxLine()?.pid === undefined);
  t.equal((await fetch(`${cluster.origin}/mailbox`)).status, 502);
  t.equal(await stranger.status('put', new Uint8Array(2e6)), 502);
  const headers = { 'content-length': 30e6 };
  const huge = request(`${cluster.origin}/mailbox/put`, { method: 'POST', headers });
  huge.flushHeaders();
  const [refused] = await once(huge, 'response');
  t.equal(refused.resume().statusCode, 413, 'the front door itself refuses a huge body');
  t.equal(cluster.readyNodes(), 1);
});

t.test('a new data directory has a mailbox, and an existing one keeps what it had', async (t) => {
  const dataDir = await mkdtemp(join(tmpdir(), 'rockpool-up-'));
  t.teardown(() => rm(dataDir, { recursive: true }));
  const hasMailbox = async (flags: readonly string[] = [], env = {}) => {
    const args = ['--nodes', '1', '--data', dataDir, '--port', `${await freeTcpPort()}`, ...flags];
    const options = { ...readLauncherOptions(args, env), webDir: dataDir, changed() {} };
    const cluster = await startLocalCluster(options);
    await cluster.stop();
    return cluster.mailboxLine() !== undefined;
  };
  t.equal(await hasMailbox(), true);
  t.equal(await hasMailbox([], { ROCKPOOL_MAILBOX: 'no' }), false);
  t.equal(await hasMailbox(), true);

  const path = join(dataDir, 'launcher.json');
  const { version, nodes } = JSON.parse(await readFile(path, 'utf8'));
  await writeFile(path, JSON.stringify({ version, nodes }));
  t.equal(await hasMailbox(['--mailbox']), true);
  t.equal(await hasMailbox(), false, 'as 0.3.0 wrote the directory');

  t.equal(await hasMailbox(['--fresh', '--no-mailbox']), false);
  t.equal(await hasMailbox(), false);
});
