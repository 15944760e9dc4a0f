// Erasure in a bucket that keeps versions or fails. The bucket is a stub.

import { once } from 'node:events';
import { createServer, get, type Server } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { until } from '@rockpool/system/testing';
import { generate } from 'selfsigned';
import t, { type Test } from 'tap';
import { mailboxFindings } from '../../src/cli/doctor-mailbox.ts';
import { readMailboxSizes } from '../../src/mailbox/settings.ts';
import { item, testBackups } from './backup-kit.ts';
import { DAY_MS, part, testMailbox } from './kit.ts';

async function listen(t: Test, server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close().closeAllConnections());
  return (server.address() as AddressInfo).port;
}

async function stubBucket(t: Test) {
  /** A version without data is a delete marker. */
  const bucket = {
    versions: [] as { key: string; id: string; data?: Buffer }[],
    mayEraseVersions: false,
    failsPuts: false,
  };
  let count = 0;
  const server = createServer(async (request, response) => {
    const { pathname, searchParams: query } = new URL(request.url ?? '', 'http://localhost');
    const [key, id] = [pathname.replace(/^\/pools\/?/, ''), String(++count)];
    const data = Buffer.concat(await request.toArray());
    const below = bucket.versions.filter((it) => it.key.startsWith(query.get('prefix') ?? key));
    const current = [...new Map(below.map((it) => [it.key, it])).values()].filter((it) => it.data);
    const xml = (tag: string, { key, id }: (typeof below)[number]) =>
      `<${tag}><Key>${key}</Key><VersionId>${id}</VersionId></${tag}>`;
    const list = (entries: string[]) => response.end(`<Result>${entries.join('')}</Result>`);
    if (/[?&]version/.test(request.url ?? '') && !bucket.mayEraseVersions)
      return response.writeHead(403).end('<Error><Code>AccessDenied</Code></Error>');
    if (query.has('versions'))
      return list(below.map((it) => xml(it.data ? 'Version' : 'DeleteMarker', it)));
    if (query.has('list-type')) return list(current.map((it) => xml('Contents', it)));
    if (request.method === 'GET') return response.end(current[0]?.data);
    if (query.has('versionId'))
      bucket.versions = bucket.versions.filter((it) => it.id !== query.get('versionId'));
    else if (request.method === 'PUT') bucket.versions.push({ key, id, data });
    else {
      bucket.versions.push({ key, id });
      response.setHeader('x-amz-delete-marker', 'true').setHeader('x-amz-version-id', id);
    }
    return response.writeHead(request.method === 'PUT' && bucket.failsPuts ? 409 : 200).end();
  });
  const env = {
    ROCKPOOL_MAILBOX_BACKUP_STORE: `http://127.0.0.1:${await listen(t, server)}/pools`,
    ROCKPOOL_MAILBOX_S3_KEY_ID: 'key',
    ROCKPOOL_MAILBOX_S3_SECRET: 'secret',
  };
  return { bucket, env, backup: readMailboxSizes(env).backup! };
}

t.test('the doctor warns of versions that the key may not erase, and of a full disk', async (t) => {
  const freeMin = { files: 1e18, all: 0 };
  const { origin } = await testMailbox(t, { backup: (await stubBucket(t)).backup, freeMin });
  const name = [{ name: 'commonName', value: 'localhost' }];
  const { private: key, cert } = await generate(name, { keyType: 'ec', curve: 'P-256' });
  const proxy = createHttpsServer({ key, cert }, ({ url }, response) =>
    get(origin + url, (it) => it.pipe(response.writeHead(it.statusCode ?? 502, it.headers))),
  );
  const place = { address: '127.0.0.1', port: await listen(t, proxy), hostname: 'localhost' };
  const warning = await until('the doctor warns', async () => {
    const findings = await mailboxFindings([place], cert);
    return findings.find(({ words }) => words.includes('keeps versions')) ?? false;
  });
  t.match(warning, { tone: 'bad', remedy: /versioning/ });
  t.match(await mailboxFindings([place], cert), [{ tone: 'bad', words: /takes no files/ }]);
});

t.test('[BKP-2] an erasure takes the former versions along', async (t) => {
  const { bucket, env } = await stubBucket(t);
  bucket.mayEraseVersions = true;
  const { as } = await testBackups(t, env);
  await as(1, 1).put(item(0, 1, { kind: 'values' }), item(1, 2, { kind: 'values' }));
  await as(1, 1).ask('drop', { parts: [{ ...part(1), kind: 'values', to: 1 }] });
  const kept = bucket.versions.filter(({ key }) => key.startsWith('v1/'));
  t.same(
    kept.map(({ data = [] }) => [...data]),
    [[1, 2]],
  );
});

t.test('[BKP-2] what a failed upload has stored is deleted with its repetition', async (t) => {
  const { bucket, env } = await stubBucket(t);
  bucket.mayEraseVersions = true;
  const { as, restart } = await testBackups(t, env);
  bucket.failsPuts = true;
  t.equal(await as(1).put(item(0, 1)), 503);
  bucket.failsPuts = false;
  t.same([await as(1).ranges(), await as(1).put(item(0, 1))], [[], 200]);
  await as(1).ask('drop', { parts: [part(1)] });
  await restart(9 * DAY_MS);
  t.same(await as(1).data(), []);
  await until('the bucket is empty', () => bucket.versions.length === 0);
});
