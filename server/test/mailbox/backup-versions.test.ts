// What `rockpool doctor` says of a mailbox whose bucket is a stub.

import { once } from 'node:events';
import { createServer, get, type Server } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { until } from '@rockpool/system/testing';
import { generate } from 'selfsigned';
import t, { type Test } from 'tap';
import { mailboxFindings } from '../../src/cli/doctor-mailbox.ts';
import { Backups } from '../../src/mailbox/backup/backups.ts';
import { readMailboxSizes } from '../../src/mailbox/settings.ts';
import { needing, testMailbox } from './kit.ts';

const versioning = (status: string) =>
  `<VersioningConfiguration><Status>${status}</Status></VersioningConfiguration>`;

async function listen(t: Test, server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close().closeAllConnections());
  return (server.address() as AddressInfo).port;
}

async function stubBucket(t: Test) {
  const answer = { status: 200, body: versioning('Enabled') };
  const server = createServer(({ url }, response) => {
    if (url?.includes('?versioning')) response.writeHead(answer.status).end(answer.body);
    else response.end('<ListBucketResult></ListBucketResult>');
  });
  const { backup } = readMailboxSizes({
    ROCKPOOL_MAILBOX_BACKUP_STORE: `http://127.0.0.1:${await listen(t, server)}/pools`,
    ROCKPOOL_MAILBOX_S3_KEY_ID: 'key',
    ROCKPOOL_MAILBOX_S3_SECRET: 'secret',
  });
  return { answer, backup: backup! };
}

t.test('the doctor warns of a bucket that keeps versions', async (t) => {
  const { origin } = await testMailbox(t, { backup: (await stubBucket(t)).backup });
  const name = [{ name: 'commonName', value: 'localhost' }];
  const { private: key, cert } = await generate(name, { keyType: 'ec', curve: 'P-256' });
  const door = createHttpsServer({ key, cert }, ({ url }, response) =>
    get(origin + url, (it) => it.pipe(response.writeHead(it.statusCode ?? 502, it.headers))),
  );
  const place = { address: '127.0.0.1', port: await listen(t, door), hostname: 'localhost' };
  const warning = await until('the doctor warns', async () => {
    const findings = await mailboxFindings([place], cert);
    return findings.find(({ words }) => words.includes('keeps versions')) ?? false;
  });
  t.match(warning, { tone: 'bad', remedy: /versioning/ });
});

t.test('a bucket that keeps no versions, or refuses to say, is well', async (t) => {
  const { answer, backup } = await stubBucket(t);
  const warnings: unknown[] = [];
  const log = { info() {}, warn: (it: unknown) => warnings.push(it), error() {} };
  const backups = await Backups.open({ ...backup, freeMin: needing(0), log, nowMs: Date.now });
  t.teardown(() => backups.close());
  await backups.resume();
  for (const [status, body, keepsVersions] of [
    [200, versioning('Enabled'), true],
    [200, versioning('Suspended'), false],
    [200, '<VersioningConfiguration/>', false],
    [403, '<Error><Code>AccessDenied</Code></Error>', false],
    [501, 'not implemented', false],
  ] as const) {
    Object.assign(answer, { status, body });
    await backups.sweep();
    t.same([backups.keepsVersions, backups.isUp, warnings], [keepsVersions, true, []], body);
  }
});
