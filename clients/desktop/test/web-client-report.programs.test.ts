// `rockpool doctor URL`: what a server delivers, compared with a release.

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { brotliCompressSync, gzipSync } from 'node:zlib';
import { encodeCbor } from '@rockpool/protocol';
import t, { type Test } from 'tap';
import {
  askMailbox,
  compareWebClient,
  webClientInWords,
} from '../src/features/doctor/web-client-report.ts';
import { runCommand } from '../testing/index.ts';

const PAGE =
  '<head><meta name="version" content="1.0.0"></head><script src="/assets/app.js"></script>';
const SCRIPT = 'start();'.repeat(1000);
const FILES = { '/': PAGE, '/assets/app.js': SCRIPT, '/icon.svg': '<svg/>' };

type Answers = Readonly<Record<string, string | number>>;

/** A server that answers each path with a text, or with a status only. */
async function serve(t: Test, answers: Answers): Promise<string> {
  const server = createServer((request, response) => {
    const answer = answers[request.url ?? ''] ?? 404;
    if (typeof answer === 'number') {
      response.writeHead(answer, { location: '/elsewhere' }).end();
    } else response.setHeader('content-encoding', 'gzip').end(gzipSync(answer));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.teardown(() => server.close());
  return `http://localhost:${(server.address() as AddressInfo).port}`;
}

async function compare(t: Test, answers: Answers) {
  const directory = t.testdir({
    'index.html': PAGE,
    'index.html.br': brotliCompressSync(PAGE),
    'icon.svg': '<svg/>',
    '.rockpool-build': 'hash',
    assets: { 'app.js': SCRIPT, 'app.js.gz': gzipSync(SCRIPT) },
  });
  const origin = await serve(t, answers);
  const signal = AbortSignal.timeout(20_000);
  return compareWebClient(origin, { version: '1.0.0', directory }, signal);
}

t.test('a server that delivers the release exactly is confirmed', async (t) => {
  const report = await compare(t, FILES);
  t.match(report, { exact: true, different: [], missing: [], added: [] });
  t.match(webClientInWords(report), /^\S+ delivers exactly the web client of Rockpool 1\.0\.0\.$/);
});

t.test('changed, missing and added files are named', async (t) => {
  const report = await compare(t, {
    '/': `${PAGE}<script src='/more.js'></script><script async src=//127.0.0.2/x.js></script>`,
    '/assets/app.js': `${SCRIPT}forward();`,
    '/icon.svg': 302,
  });
  t.match(report, {
    exact: false,
    different: ['/assets/app.js', '/index.html'],
    missing: ['/icon.svg'],
    added: ['/more.js', 'http://127.0.0.2/x.js'],
  });
  t.match(webClientInWords(report), /does not deliver .*:\n {2}different {2}\/assets\/app\.js\n/);
  const sameLength = await compare(t, { ...FILES, '/icon.svg': '<gvs/>' });
  t.match(sameLength, { exact: false, different: ['/icon.svg'], added: [] });
});

t.test('another release is recognised by the page, and never confirmed', async (t) => {
  const report = await compare(t, { '/': PAGE.replace('1.0.0', '1.1.0') });
  t.match(report, { exact: false, claimed: '1.1.0' });
  t.match(webClientInWords(report), /says that it delivers Rockpool 1\.1\.0, and this is 1\.0\.0/);
});

t.test('endless files are cut off, and a server that fails is an error', async (t) => {
  const long = 'x'.repeat(50_000_000);
  const report = await compare(t, { '/': long, '/assets/app.js': long });
  t.match(report, { different: ['/assets/app.js', '/index.html'], added: [] });
  const failed = { code: 'WEB_CLIENT_UNAVAILABLE', detail: /answered with status 503/ };
  await t.rejects(compare(t, { ...FILES, '/icon.svg': 503 }), failed);
});

t.test('the command takes one address, or --network', async (t) => {
  for (const args of [
    ['localhost:1', 'localhost:2'],
    ['localhost:1', '--network'],
  ]) {
    t.match(await runCommand(['doctor', ...args]), { code: 2, out: '' }, args.join(' '));
  }
  const env = { ROCKPOOL_DATA: t.testdir() };
  const server = await runCommand(['doctor'], { env });
  t.match(server, { code: 1, errors: /NODE_UNREACHABLE/ }, 'else it checks a server');
});

t.test('the answer to GET /mailbox tells whether there is one, and how it is', async (t) => {
  const info = (usedPercent: number) => encodeCbor({ v: 1, fileBytesMax: 0, usedPercent });
  const answers = [
    [200, info(3)],
    [200, info(95)],
    [204, ''],
    [404, 'from an earlier release'],
    [502, 'down'],
  ] as const;
  let asked = 0;
  const server = createServer((_request, response) => {
    const [status, body] = answers[asked++]!;
    response.writeHead(status).end(body);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => void server.close().closeAllConnections());
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  for (const state of ['on', 'nearlyFull', 'none', 'none', 'down'])
    t.match(await askMailbox(origin, new AbortController().signal), {
      state: new RegExp(`^${state}$`),
    });
});

t.test('a mailbox that hangs counts as down', async (t) => {
  const server = createServer(() => {});
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => void server.close().closeAllConnections());
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  t.match(await askMailbox(origin, new AbortController().signal, 50), { state: 'down' });
  await t.rejects(askMailbox(origin, AbortSignal.abort()), 'an interruption is no verdict');
});
