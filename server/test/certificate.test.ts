import { once } from 'node:events';
import { mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { until } from '@rockpool/system/testing';
import t, { type Test } from 'tap';
import { Certificate } from '../src/launcher/certificate.ts';
import { certificateFindings } from '../src/launcher/certificate-status.ts';
import { certificateOf } from './kit/certificates.ts';

const HOST = 'localhost';
const DAY_MS = 86_400_000;

const limited: RequestListener = (_request, response) => {
  response.writeHead(429, { 'retry-after': String(34 * 3600), 'content-type': 'application/json' });
  response.end(JSON.stringify({ detail: 'too many certificates' }));
};

/** An authority that issues `cert` for any order, and cannot reach the names in `lapsed`. `issued` has the names of each. */
function authorityOf(cert: string, lapsed: readonly string[] = []) {
  const issued: string[][] = [];
  const answer: RequestListener = async (request, response) => {
    const base = `http://${request.headers.host}`;
    const [, step = '', name = ''] = request.url!.split('/');
    const { payload = '' } = JSON.parse((await text(request)) || '{}');
    const { identifiers = [] } = JSON.parse(String(Buffer.from(payload, 'base64url')) || '{}');
    const names: string[] = identifiers.map(({ value }: { value: string }) => value);
    const challenge = { type: 'http-01', token: name, url: `${base}/challenge/${name}` };
    if (step === 'finalize') issued.push(name.split(','));
    const bodies: Record<string, object> = {
      directory: {
        newNonce: `${base}/nonce`,
        newAccount: `${base}/account`,
        newOrder: `${base}/order`,
      },
      order: {
        authorizations: names.map((each) => `${base}/authorization/${each}`),
        finalize: `${base}/finalize/${names}`,
      },
      authorization: { status: 'pending', identifier: { value: name }, challenges: [challenge] },
      challenge: lapsed.includes(name)
        ? { status: 'invalid', error: { detail: 'no answer' } }
        : { status: 'valid' },
      finalize: { status: 'valid', certificate: `${base}/certificate` },
    };
    const status = step === 'account' || step === 'order' ? 201 : 200;
    response.writeHead(status, { 'replay-nonce': 'nonce', location: `${base}/made` });
    response.end(step === 'certificate' ? cert : JSON.stringify(bodies[step] ?? {}));
  };
  return { answer, issued };
}

async function machine(
  t: Test,
  answer: RequestListener,
  files: Record<string, string> = {},
  formerHosts: readonly string[] = [],
) {
  const server = createServer(answer).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const requests: unknown[] = [];
  server.on('request', ({ url }) => requests.push(url));
  const authority = `http://127.0.0.1:${(server.address() as AddressInfo).port}/directory`;
  const dataDir = t.testdir({ certificate: files });
  const [lines, used]: [string[], string[]] = [[], []];
  const say = (words: string) => void lines.push(words);
  const certificate = new Certificate({ host: HOST, formerHosts, authority, dataDir, say });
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
  const reason = /too many certificates \(HTTP 429\).*next attempt is in 34 h,/s;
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

t.test(
  'a certificate that cannot be stored is served, and only its write is repeated',
  async (t) => {
    const { key, cert } = await certificateOf(HOST);
    const { answer, issued } = authorityOf(cert);
    const { certificate, dataDir, used, start, found } = await machine(t, answer, {
      'key.pem': key,
    });
    const path = join(dataDir, 'certificate', 'certificate.pem');
    mkdirSync(path);
    const timers = t.capture(globalThis, 'setTimeout', setTimeout);
    await start();
    t.same([used, certificate.isInUse], [[cert], true]);
    t.match(found(), [{ words: /only in its memory/, remedy: /cannot be stored/ }]);
    await start();
    rmdirSync(path);
    const [storeAgain] = timers().find(({ args }) => args[1] === 60_000)!.args;
    storeAgain();
    await until(() => found().length === 0);
    t.equal(readFileSync(path, 'utf8'), cert);
    t.same(issued, [[HOST]]);
  },
);

t.test('a former name that has lapsed', async (t) => {
  const [kept, lapsed] = ['kept.example', 'lapsed.example'];
  const blame = { words: /former host name/, remedy: /former name lapsed\.example: no answer/ };
  const day = (days: number) => new Date(Date.now() + days * DAY_MS);

  await t.test('is left out and named, and causes no further certificates', async (t) => {
    const { key, cert } = await certificateOf(HOST, {}, [kept]);
    const { answer, issued } = authorityOf(cert, [lapsed]);
    const { lines, used, start, found } = await machine(t, answer, { 'key.pem': key }, [
      kept,
      lapsed,
    ]);
    await start();
    t.same(used, [cert]);
    t.match(found(), [blame]);
    await start();
    await until(() => lines.filter((line) => line.includes(lapsed)).length === 2);
    await until(() => used.length === 4);
    t.same(issued, [[HOST, kept]]);
  });

  for (const [remainingDays, orders] of [
    [20, []],
    [10, [[HOST]]],
  ] as const) {
    await t.test(`${remainingDays} days before its certificate ends`, async (t) => {
      const dates = { notBeforeDate: day(remainingDays - 90), notAfterDate: day(remainingDays) };
      const { key, cert } = await certificateOf(HOST, dates, [lapsed]);
      const { answer, issued } = authorityOf(cert, [lapsed]);
      const files = { 'key.pem': key, 'certificate.pem': cert };
      const { start, found } = await machine(t, answer, files, [lapsed]);
      await start();
      await until(() => found().length > 0);
      t.match(found(), [blame]);
      t.same(issued, orders);
    });
  }

  await t.test('is not blamed for a failure of the present name', async (t) => {
    const { answer, issued } = authorityOf('', [lapsed, HOST]);
    const { lines, start } = await machine(t, answer, {}, [lapsed]);
    await start();
    t.match(lines.at(-1), /no certificate for localhost: no answer\nCheck that the DNS/);
    t.same(issued, []);
  });
});
