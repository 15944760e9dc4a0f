import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { until } from '@rockpool/system/testing';
import t, { type Test } from 'tap';
import { Certificate } from '../src/launcher/certificate.ts';
import { certificateFindings } from '../src/launcher/certificate-notes.ts';
import { certificateOf } from './kit/certificates.ts';

const HOST = 'localhost';
const DAY_MS = 86_400_000;

const limited: RequestListener = (_request, response) => {
  response.writeHead(429, { 'retry-after': String(34 * 3600), 'content-type': 'application/json' });
  response.end(JSON.stringify({ detail: 'too many certificates' }));
};

async function machine(t: Test, answer: RequestListener, files: Record<string, string> = {}) {
  const server = createServer(answer).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const requests: unknown[] = [];
  server.on('request', ({ url }) => requests.push(url));
  const authority = `http://127.0.0.1:${(server.address() as AddressInfo).port}/directory`;
  const dataDir = t.testdir({ certificate: files });
  const [lines, used]: [string[], string[]] = [[], []];
  const say = (words: string) => void lines.push(words);
  const certificate = new Certificate({ host: HOST, authority, dataDir, say });
  t.teardown(() => {
    certificate.close();
    server.close().closeAllConnections();
  });
  const start = () => certificate.keepTrying(({ cert }) => used.push(cert));
  const found = () => certificateFindings(dataDir);
  return { certificate, dataDir, requests, lines, used, start, found };
}

t.test('a limit of the authority is named, and its pause is kept', async (t) => {
  const { certificate, requests, lines, start, found } = await machine(t, limited);
  const started = start();
  t.match(found(), [{ words: /has no certificate/ }], 'it is noted before the node can be ready');
  await started;
  const reason = /too many certificates \(HTTP 429\).*again in 34 h,/s;
  t.match(lines.at(-1), reason);
  t.notMatch(lines.at(-1), /DNS/);
  t.match(found(), [{ tone: 'bad', words: /has no certificate/, remedy: reason }]);
  t.equal(requests.length, 1);
  t.notOk(certificate.isInUse);
});

t.test('DNS is not blamed before the authority has tried the name', async (t) => {
  const { lines, start } = await machine(t, (_, response) => response.writeHead(404).end());
  await start();
  t.match(lines.at(-1), /gave no certificate/);
  t.notMatch(lines.at(-1), /DNS/);
});

t.test('an authority that cannot be reached is named', async (t) => {
  const { lines, start } = await machine(t, ({ socket }) => socket.destroy());
  await start();
  t.match(lines.at(-1), /127\.0\.0\.1:\d+ cannot be reached \(ECONNRESET\)/);
});

t.test('damaged files are treated as missing', async (t) => {
  const [{ key, cert }, other] = [await certificateOf(HOST), await certificateOf(HOST)];
  const whole = { 'account.pem': key, 'key.pem': key, 'certificate.pem': cert };
  for (const [name, damaged] of Object.entries({
    'an empty certificate': { 'certificate.pem': '' },
    'a chain that is cut off': { 'certificate.pem': `${cert}\n${other.cert.slice(0, 99)}` },
    'empty keys': { 'key.pem': '', 'account.pem': '' },
    'another key': { 'key.pem': other.key },
  })) {
    await t.test(name, async (t) => {
      const { dataDir, requests, lines, used, start } = await machine(t, limited, {
        ...whole,
        ...damaged,
      });
      await start();
      t.same([used, requests], [[], ['/directory']]);
      t.match(lines[0], /certificate.pem or its key is damaged/);
      for (const file of ['key.pem', 'account.pem'])
        t.match(readFileSync(join(dataDir, 'certificate', file), 'utf8'), /PRIVATE KEY/);
    });
  }
});

t.test('the note goes once there is a certificate', async (t) => {
  const { key, cert } = await certificateOf(HOST);
  const { certificate, dataDir, start, found } = await machine(t, limited, { 'key.pem': key });
  await start();
  certificate.close();
  writeFileSync(join(dataDir, 'certificate', 'certificate.pem'), cert);
  await start();
  t.same([found(), certificate.isInUse], [[], true]);
});

t.test('a failed renewal is noted, and the certificate stays in use', async (t) => {
  const day = (days: number) => new Date(Date.now() + days * DAY_MS);
  const { key, cert } = await certificateOf(HOST, {
    notBeforeDate: day(-80),
    notAfterDate: day(10),
  });
  const files = { 'key.pem': key, 'certificate.pem': cert };
  const { certificate, start, found } = await machine(t, limited, files);
  await start();
  await until(() => found().length > 0);
  t.match(found(), [{ words: /not renewed/, remedy: /too many certificates.*34 h,/ }]);
  t.ok(certificate.isInUse);
});
