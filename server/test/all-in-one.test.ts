// The parts of `rockpool up` with ROCKPOOL_ALL_IN_ONE. The journeys power-cuts and one-container run them together.
import { createHmac } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer as createHttpServer, IncomingMessage, ServerResponse } from 'node:http';
import { connect as connectHttp2, createServer as createHttp2Server } from 'node:http2';
import { type AddressInfo, connect, createServer, type Server, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { connect as connectTls } from 'node:tls';
import { isInitialised } from '@rockpool/cluster';
import { until } from '@rockpool/system/testing';
import { ProxyServer } from 'httpxy';
import t, { type Test } from 'tap';
import { loadConfig } from '../src/config.ts';
import { missingOnMachine } from '../src/launcher/machine/machine-check.ts';
import { ownPeerAddress, prepareData } from '../src/launcher/machine/machine-data.ts';
import { prepareMachine } from '../src/launcher/machine/machine-secret.ts';
import { readMachineSettings } from '../src/launcher/machine/machine-settings.ts';
import { readOwnCertificate, watchOwnCertificate } from '../src/launcher/own-certificate.ts';
import { openReverseProxy, type ReverseProxyOptions } from '../src/launcher/reverse-proxy.ts';
import { securePort } from '../src/launcher/secure-port.ts';
import { OtherMachines } from '../src/neighbours/other-machines.ts';
import { OpenRequests, setBodyFramingHeaders } from '../src/neighbours/proxied-requests.ts';
import { openRelayAccess, relaySecretOf } from '../src/turn/relay-access.ts';
import { addressLines, findRelayAddress } from '../src/turn/relay-address.ts';
import { certificateOf } from './kit/certificates.ts';

const HOST = 'pool.test';
const SECRET = 's'.repeat(32);
const SEVERAL = {
  ROCKPOOL_CLUSTER_NODES: '192.0.2.1,192.0.2.2,192.0.2.3',
  ROCKPOOL_CLUSTER_SECRET: SECRET,
};

/** Rejects with the problems. */
async function machine(t: Test, env = {}) {
  const ROCKPOOL_DATA = await mkdtemp(join(tmpdir(), 'rockpool-one-'));
  t.teardown(() => rm(ROCKPOOL_DATA, { recursive: true }));
  const settings = readMachineSettings({ ROCKPOOL_HOST: HOST, ROCKPOOL_DATA, ...env });
  const [problem] = prepareMachine(settings);
  if (problem !== undefined) throw new Error(problem);
  const loaded = loadConfig(settings.nodeEnv);
  if (!loaded.ok) throw new Error(loaded.problems.join());
  return { settings, config: loaded.config };
}

async function listen(t: Test, server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => void server.close());
  return (server.address() as AddressInfo).port;
}

t.test('a host name alone gives a mailbox, backups, and a relay at port 443 too', async (t) => {
  const { settings, config } = await machine(t, { ROCKPOOL_LOG_LEVEL: 'debug' });
  t.ok(settings.hasMailbox);
  t.match(config, {
    logLevel: 'debug',
    backup: { directory: /backups$/ },
    peer: { address: '127.0.0.1' },
  });
  const proxy = `${HOST}:443?transport=tcp`;
  t.same(config.turn.urls, [`turn:${HOST}:3479`, `turn:${proxy}`, `turns:${proxy}`]);
  const proxied = await machine(t, { ROCKPOOL_BEHIND_PROXY: '127.0.0.1:8081' });
  t.same(proxied.config.turn.urls, [`turn:${HOST}:3479`, `turn:${HOST}:3479?transport=tcp`]);
  t.same((await machine(t, { ROCKPOOL_RELAY: 'no' })).config.turn.urls, []);
});

t.test('mistakes are refused by name', async (t) => {
  for (const [env, words] of [
    [{ ROCKPOOL_CERTIFICAT: '/tls' }, /CERTIFICAT is not a setting/],
    [{ ROCKPOOL_MAILBOX_QOUTA: '5' }, /QOUTA is not a setting/],
    [{ MACHINE_PEERS: '192.0.2.1' }, /MACHINE_PEERS is not a setting/],
    [{ ROCKPOOL_BEHIND_PROXY: 'yes' }, /must be the IP:PORT/],
    [{ ...SEVERAL, ROCKPOOL_CLUSTER_SECRET: 'SECRET' }, /at least 32/],
    [{ ...SEVERAL, ROCKPOOL_CLUSTER_SECRET: '' }, /SECRET is missing/],
    [{ ...SEVERAL, ROCKPOOL_CLUSTER_NODES: '192.0.2.1,192.0.2.2,192.0.2.1' }, /twice/],
    [{ ...SEVERAL, ROCKPOOL_CLUSTER_NODES: '192.0.2.1,192.0.2.2222' }, /2222 in .* no IP/],
    [{ ...SEVERAL, ROCKPOOL_CLUSTER_NODES: '192.0.2.1:443,192.0.2.2:443' }, /peer port/],
    [{ ROCKPOOL_RELAY_PORT: '3478' }, /RELAY_PORT and ROCKPOOL_STUN_PORT are both 3478/],
    [{ ROCKPOOL_BEHIND_PROXY: '127.0.0.1:7480' }, /are both 7480/],
    [{ ROCKPOOL_CLUSTER_SECRET: SECRET }, /NODES must list/],
    [{ ROCKPOOL_CERTIFICATE: '/tls', ROCKPOOL_BEHIND_PROXY: '127.0.0.1:81' }, /only one/],
  ] as const)
    await t.rejects(machine(t, env), words);
});

t.test('only a single machine without backups makes a cluster', async (t) => {
  const { settings, config } = await machine(t);
  t.equal(await prepareData(settings, config), undefined);
  t.ok(await isInitialised(config.dataDir));
  await rm(config.dataDir, { recursive: true });
  writeFileSync(join(settings.dataDir, 'backups', 'daily'), 'RPBACKUP');
  t.match(await prepareData(settings, config), 'CLI_INIT_NOT_NEW');
  const one = await machine(t, SEVERAL);
  t.equal(await prepareData(one.settings, one.config), undefined);
  t.notOk(await isInitialised(one.config.dataDir));
});

t.test('one of several finds itself in the list, and derives the relay’s secret', async (t) => {
  const { config } = await machine(t, SEVERAL);
  t.equal(await ownPeerAddress(config, ['192.0.2.2']), '192.0.2.2:7400');
  await t.rejects(ownPeerAddress(config, ['192.0.2.9']), /LAUNCHER_NOT_LISTED/);
  const { username, credential } = openRelayAccess(config.turn, Date.now)();
  t.equal(credential, createHmac('sha1', relaySecretOf(SECRET)).update(username).digest('base64'));
});

t.test('the relay takes its own address of the name, or translates the only one', async (t) => {
  const lines = async (named: readonly string[], own: string) =>
    addressLines(await findRelayAddress(named, ['127.0.0.1', own], async () => own));
  const at = (own: string) => [`relay-ip=${own}`, `allowed-peer-ip=${own}`];
  t.same(await lines(['192.0.2.1', '192.0.2.2'], '192.0.2.2'), at('192.0.2.2'));
  t.same(await lines(['192.0.2.1', '2001:db8::1'], '10.0.0.5'), [
    ...at('10.0.0.5'),
    'external-ip=192.0.2.1/10.0.0.5',
  ]);
  t.same(await lines(['192.0.2.1', '192.0.2.2'], '10.0.0.5'), at('10.0.0.5'));
  t.same(await lines(['127.0.0.1'], '10.0.0.5'), at('10.0.0.5'), 'loopback stays denied');
});

t.test('an own certificate is followed, and a half-written one is not used', async (t) => {
  const [old, next] = [await certificateOf(HOST), await certificateOf(HOST)];
  const dir = t.testdir({ 'privkey.pem': old.key, 'fullchain.pem': old.cert, README: '' });
  t.throws(() => readOwnCertificate(dir, ['other.test']), /none in PEM for other.test/);
  const [used, said]: [string[], string[]] = [[], []];
  const say = (words: string) => said.push(words);
  t.teardown(watchOwnCertificate(dir, [HOST], ({ cert }) => used.push(cert), say, 5));
  writeFileSync(join(dir, 'fullchain.pem'), next.cert);
  await until(() => said.length > 0);
  t.match(said, [/private key is not there.*former one stays/s]);
  writeFileSync(join(dir, 'privkey.pem'), next.key);
  await until(() => used.length > 1);
  t.same(used, [old.cert.trim(), next.cert.trim()]);
});

t.test('an own certificate outside its dates replaces no valid one', async (t) => {
  const day = (count: number) => new Date(Date.now() + count * 86_400_000);
  const pem = async (from: number, to: number) => {
    const made = await certificateOf(HOST, { notBeforeDate: day(from), notAfterDate: day(to) });
    return `${made.key}\n${made.cert}`;
  };
  const [valid, early, expired] = [await pem(-1, 9), await pem(3, 90), await pem(-9, -1)];
  const dir = t.testdir({ 'a.pem': valid, 'b.pem': early });
  const [used, said]: [string[], string[]] = [[], []];
  const say = (words: string) => said.push(words);
  t.teardown(watchOwnCertificate(dir, [HOST], ({ cert }) => used.push(cert), say, 5));
  const { settings } = await machine(t, { ROCKPOOL_CERTIFICATE: dir });
  t.same(await missingOnMachine(settings), []);
  writeFileSync(join(dir, 'a.pem'), expired);
  await until(() => said.length > 0);
  t.match(said, [/is valid only from .*former one stays/s]);
  t.same(
    used.map((cert) => valid.includes(cert)),
    [true],
  );
  t.match(await missingOnMachine(settings), [/is valid only from/]);
});

t.test('one port takes HTTP/1.1, HTTP/2, and TURN with and without TLS', async (t) => {
  const relay = createServer((it) => it.once('data', (bytes) => it.end(`relay ${bytes.length}`)));
  const http = createHttpServer((request, response) => response.end(`web ${request.httpVersion}`));
  const secure = securePort(http, await listen(t, relay));
  const certificate = await certificateOf(HOST);
  secure.useCertificate(certificate);
  const port = await listen(t, secure.server);
  const to = { host: '127.0.0.1', port, servername: HOST, ca: certificate.cert };
  const ask = (socket: Socket, sent: string) => {
    socket.write(sent);
    return text(socket);
  };
  t.equal(await ask(connect(to), '\0\x03\0\0'), 'relay 4');
  t.equal(await ask(connectTls(to), '\0\x03\0\0'), 'relay 4');
  t.match(
    await ask(connectTls(to), 'GET / HTTP/1.1\r\nhost: a\r\nconnection: close\r\n\r\n'),
    'web 1.1',
  );
  t.notMatch(await ask(connect(to), 'GET / HTTP/1.0\r\n\r\n').catch(String), /web|relay/);
  const session = connectHttp2(`https://127.0.0.1:${port}`, to);
  t.equal(await text(session.request()), 'web 2.0');
  session.close();
});

/** Its node and mailbox answer with their names, the path and the visitor. */
async function proxy(t: Test, name: string, more: Partial<ReverseProxyOptions['machine']> = {}) {
  const part = (kind: string) =>
    createHttpServer(({ url, headers }, response) => {
      if (url === '/readyz' && name === 'unready') response.statusCode = 503;
      response.end(`${name} ${kind} ${url} for ${headers['x-forwarded-for']}`);
    });
  const opened = await openReverseProxy({
    port: 0,
    upstreams: [{ name: 'own', port: await listen(t, part('node')) }],
    mailboxPort: await listen(t, part('mailbox')),
    machine: {
      ...{ formerHosts: [], address: '127.0.0.1', isBehindProxy: false, probeEveryMs: 0 },
      ...{ relayPort: undefined, others: undefined, ...more },
    },
  });
  t.teardown(() => opened.close());
  const headers = { 'x-forwarded-for': '192.0.2.7' };
  const get = async (path: string) => (await fetch(opened.origin + path, { headers })).text();
  return { opened, get };
}

t.test('a machine whose node is not ready passes visitors on, while another is', async (t) => {
  const { opened } = await proxy(t, 'other');
  const addressesOf = async () => ['127.0.0.1'];
  const place = { host: 'localhost', scheme: 'http', port: opened.port } as const;
  const others = new OtherMachines({ ...place, nodes: ['own'], addressesOf });
  const { get } = await proxy(t, 'unready', { others });
  t.match(await get('/n/5/notify'), 'other node /notify');
  t.match(await get('/mailbox'), 'other mailbox /mailbox');
  t.match(await get('/n/own/livez'), 'unready node /livez');
  await opened.close();
  others.forget();
  t.match(await get('/'), 'unready node /');
});

t.test('only behind a proxy does X-Forwarded-For reach the node', async (t) => {
  t.equal(await (await proxy(t, 'a')).get('/'), 'a node / for 127.0.0.1');
  const proxied = await proxy(t, 'a', { isBehindProxy: true });
  t.equal(await proxied.get('/'), 'a node / for 192.0.2.7, 127.0.0.1');
});

t.test('a request that announces trailers is served', async (t) => {
  const socket = connect((await proxy(t, 'a')).opened.port, '127.0.0.1');
  socket.write('GET / HTTP/1.1\r\nhost: localhost\r\ntrailer: x\r\nconnection: close\r\n\r\n');
  t.match(await text(socket), 'a node /');
});

t.test('an HTTP/2 body without a length stays the body of its request', async (t) => {
  const echo = createHttpServer(async (request, response) => response.end(await text(request)));
  const target = `http://127.0.0.1:${await listen(t, echo)}`;
  const proxy = createHttp2Server((request, response) => {
    setBodyFramingHeaders(request);
    void new ProxyServer<typeof request, typeof response>().web(request, response, { target });
  });
  const session = connectHttp2(`http://127.0.0.1:${await listen(t, proxy)}`);
  for (const method of ['GET', 'DELETE', 'OPTIONS', 'POST']) {
    const stream = session.request({ ':method': method }, { endStream: false });
    t.equal(await text(stream.end('a body')), 'a body', method);
  }
  session.close();
});

t.test(
  'an oversized body gets 413 and a stalled one 408, although its server has hung up',
  async (t) => {
    const port = await listen(
      t,
      createServer((socket) => socket.once('data', () => socket.destroy())),
    );
    const opened = await openReverseProxy({
      port: 0,
      upstreams: [{ name: 'own', port }],
      mailboxPort: port,
    });
    t.teardown(() => opened.close());
    const statusOf = async (path: string, bytes: number) => {
      // A stream has no length, like most bodies of HTTP/2.
      const body = new Blob([new Uint8Array(bytes)]).stream();
      return (await fetch(opened.origin + path, { method: 'POST', body, duplex: 'half' })).status;
    };
    t.equal(await statusOf('/mailbox/put', 4_000_000), 413);
    t.equal(await statusOf('/notify', 4_000_000), 413);
    t.equal(await statusOf('/mailbox/put', 1_000_000), 502);
    t.equal(await statusOf('/notify', 100_000), 503);
    for (const path of ['/mailbox/read', '/notify', '/n/own/notify', '/'])
      t.equal(await statusOf(path, 1_000_000), 413, path);
    const stalled = [
      'content-length: 9\r\n\r\nhalf',
      'transfer-encoding: chunked\r\n\r\n4\r\nhalf\r\n',
    ].map((rest) => {
      const socket = connect(opened.port, '127.0.0.1');
      socket.write(`POST /mailbox/put HTTP/1.1\r\nhost: localhost\r\n${rest}`);
      return text(socket);
    });
    t.match(await Promise.all(stalled), [/^HTTP.1.1 408 .*stalled/s, /^HTTP.1.1 408 /]);
  },
);

t.test('open requests are limited for each address, and in all', async (t) => {
  const open = new OpenRequests({ all: 3, ofAddress: 1 });
  const response = new ServerResponse(new IncomingMessage(new Socket()));
  const from = ['192.0.2.1', '192.0.2.1', undefined, undefined, '192.0.2.2'];
  t.same(
    from.map((it) => open.admit(it, response)),
    [true, false, true, true, false],
  );
  response.emit('close');
  t.ok(open.admit('192.0.2.1', response));
});

t.test('the check before a restart finds missing files and addresses', async (t) => {
  const missing = async (env: object) => missingOnMachine((await machine(t, env)).settings);
  const absent = join(t.testdir(), 'absent');
  t.same(await missing({}), []);
  t.match(await missing({ ROCKPOOL_CERTIFICATE: absent }), [/LAUNCHER_OWN_CERTIFICATE/]);
  t.match(await missing({ ROCKPOOL_BACKUP_DIR: absent }), [/cannot be written/]);
  t.match(await missing({ ROCKPOOL_BACKUP_DIR: import.meta.filename }), [/cannot be written/]);
  t.match(await missing({ NODE_EXTRA_CA_CERTS: absent }), [/NODE_EXTRA_CA_CERTS/]);
  t.same(await missing({ ROCKPOOL_BEHIND_PROXY: '0.0.0.0:8081' }), []);
  t.match(await missing({ ROCKPOOL_BEHIND_PROXY: '203.0.113.251:8081' }), [/no address of this/]);
  const elsewhere = { ...SEVERAL, ROCKPOOL_CLUSTER_NODES: '203.0.113.251,203.0.113.252' };
  t.match(await missing(elsewhere), [/LAUNCHER_NOT_LISTED/]);
});
