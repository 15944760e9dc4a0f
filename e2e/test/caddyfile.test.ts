// Runs the reverse proxy of deploy/ on loopback, before three fake nodes that serve different pages.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { createServer, request } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { freeTcpPort } from '@rockpool/server';
import { generate } from 'selfsigned';
import t, { type Test } from 'tap';
import { isOnPath } from '../kit/is-on-path.ts';
import { becomes } from '../kit/waiting.ts';

const CADDYFILE = join(import.meta.dirname, '..', '..', 'deploy', 'Caddyfile');
const PROGRAM = 'caddy';

/** Answers every request, and greets every socket, with its name. */
async function openNode(name: string) {
  const node = { ready: true, refuses: false, port: 0, close: () => {} };
  const server = createServer(({ url }, answer) => {
    if (node.refuses) {
      answer.writeHead(503, { 'rockpool-neighbours': 'none' }).end();
      return;
    }
    answer.writeHead(url === '/readyz' && !node.ready ? 503 : 200).end(name);
  });
  const sockets = new Set<Duplex>();
  server.on('upgrade', (_, socket) => {
    sockets.add(socket);
    socket.on('error', () => {});
    const lines = ['HTTP/1.1 101 Switching Protocols', 'Upgrade: websocket', 'Connection: Upgrade'];
    socket.write(`${lines.join('\r\n')}\r\nnode: ${name}\r\n\r\n`);
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  node.port = (server.address() as AddressInfo).port;
  node.close = () => {
    for (const socket of sockets) socket.destroy();
    server.closeAllConnections();
    server.close();
  };
  return node;
}

/** Starts Caddy as the reverse proxy of deploy/ before these nodes; a fourth one is the mailbox. Resolves to its port. */
async function openReverseProxy(
  t: Test,
  nodes: readonly { readonly port: number }[],
  settings: Readonly<Record<string, string>> = {},
  trusted = '',
): Promise<number> {
  const dir = t.testdir();
  const port = await freeTcpPort();
  const written = await readFile(CADDYFILE, 'utf8');
  const config = written
    .replace('{\n', '{\n\tadmin off\n\tdefault_bind 127.0.0.1\n')
    .replace(/node-(\d):8080/g, (_, name) => `127.0.0.1:${nodes[Number(name) - 1]?.port}`)
    .replace('mailbox:8060', `127.0.0.1:${nodes[3]?.port}`)
    .replace('MACHINE}:443', `MACHINE}:${nodes[3]?.port}`);
  await writeFile(join(dir, 'Caddyfile'), config);
  await writeFile(join(dir, 'trusted'), trusted);
  const own = { FRONT_DOOR_SCHEME: 'http', ROCKPOOL_HOST: `localhost:${port}`, HOME: dir };
  const caddy = spawn(PROGRAM, ['run', '--config', join(dir, 'Caddyfile')], {
    stdio: 'ignore',
    env: { ...process.env, ...own, ...settings, SSL_CERT_FILE: join(dir, 'trusted') },
  });
  t.teardown(async () => {
    caddy.kill();
    if (caddy.exitCode === null && caddy.signalCode === null) await once(caddy, 'exit');
  });
  return port;
}

async function untilPage(port: number, name: string): Promise<void> {
  await becomes(async () => {
    const answer = await fetch(`http://localhost:${port}/`).catch(() => undefined);
    return answer?.text();
  }, name);
}

async function socketOf(t: Test, port: number, path: string): Promise<unknown> {
  const headers = { connection: 'Upgrade', upgrade: 'websocket' };
  const asked = request({ host: 'localhost', port, path, headers }).end();
  const [answer, socket] = await once(asked, 'upgrade');
  t.teardown(() => socket.destroy());
  return answer.headers.node;
}

if (!(await isOnPath(PROGRAM))) throw new Error('Install caddy for this test.');

t.test('pages come from one node, sockets are spread over all', async (t) => {
  const nodes = await Promise.all(['1', '2', '3'].map(openNode));
  t.teardown(() => {
    for (const node of nodes) node.close();
  });
  const port = await openReverseProxy(t, nodes);
  const read = async (path: string) => (await fetch(`http://localhost:${port}${path}`)).text();
  const until = (name: string) => untilPage(port, name);
  await until('1');
  const paths = ['/', '/assets/a.js', '/assets/b.js', '/assets/c.css', '/n/3/livez'];
  t.same(await Promise.all(paths.map(read)), ['1', '1', '1', '1', '3']);
  const reached = new Set<unknown>();
  for (const _ of nodes) reached.add(await socketOf(t, port, '/ws'));
  t.same(reached, new Set(['1', '2', '3']));
  nodes[0]!.ready = false;
  await until('2');
  for (const node of nodes) node.ready = false;
  await until('1');
  t.same(await Promise.all(paths.map(read)), ['1', '1', '1', '1', '3'], 'without a majority too');
});

t.test('sockets for a node that is not here go to a ready one', async (t) => {
  const nodes = await Promise.all(['1', '2', '3'].map(openNode));
  t.teardown(() => {
    for (const node of nodes) node.close();
  });
  const port = await openReverseProxy(t, nodes);
  nodes[0]!.ready = false;
  await untilPage(port, '2');
  t.equal(await socketOf(t, port, '/n/3/ws'), '3');
  nodes[2]!.close();
  const reached = [await socketOf(t, port, '/n/3/ws'), await socketOf(t, port, '/n/five/ws')];
  t.same(reached, ['2', '2']);
});

t.test('a machine without a ready node leads to another one', async (t) => {
  const nodes = await Promise.all(['1', '2', '3'].map(openNode));
  const elsewhere = await openNode('elsewhere');
  t.teardown(() => {
    for (const node of [...nodes, elsewhere]) node.close();
  });
  const settings = { FRONT_DOOR_NEIGHBOURS: `127.0.0.1:${elsewhere.port}` };
  const port = await openReverseProxy(t, nodes, settings);
  await untilPage(port, '1');
  for (const node of nodes) node.ready = false;
  await untilPage(port, 'elsewhere');
  t.equal(await socketOf(t, port, '/ws'), 'elsewhere');
  elsewhere.refuses = true;
  await untilPage(port, '1');
});

t.test('/mailbox goes to the mailbox, and to no node while that is down', async (t) => {
  const nodes = await Promise.all(['1', '2', '3', 'mailbox'].map(openNode));
  t.teardown(() => {
    for (const node of nodes) node.close();
  });
  const port = await openReverseProxy(t, nodes, { FRONT_DOOR_MAILBOX: 'here' });
  const read = async (path: string) => (await fetch(`http://localhost:${port}${path}`)).text();
  await untilPage(port, '1');
  const paths = ['/mailbox', '/mailbox/put', '/mailbox-key'];
  t.same(await Promise.all(paths.map(read)), ['mailbox', 'mailbox', '1']);
  nodes[3]!.close();
  const asked = paths.map(async (path) => (await fetch(`http://localhost:${port}${path}`)).status);
  t.same(await Promise.all(asked), [502, 502, 200]);
});

t.test('a mailbox on another machine is reached by HTTPS, and told the visitor', async (t) => {
  const nodes = await Promise.all(['1', '2', '3'].map(openNode));
  const { private: key, cert } = await generate([{ name: 'commonName', value: 'localhost' }], {
    algorithm: 'sha256',
    extensions: [{ name: 'subjectAltName', altNames: [{ type: 2, value: 'localhost' }] }],
  });
  const other = createTlsServer({ key, cert }, ({ headers }, answer) => {
    answer.end(`${headers.host} ${headers['rockpool-visitor']}`);
  });
  await once(other.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => {
    for (const node of nodes) node.close();
    other.close().closeAllConnections();
  });
  const settings = { FRONT_DOOR_MAILBOX: 'elsewhere', ROCKPOOL_MAILBOX_MACHINE: '127.0.0.1' };
  const port = await openReverseProxy(
    t,
    [...nodes, other.address() as AddressInfo],
    settings,
    cert,
  );
  await untilPage(port, '1');
  const ask = (headers: Record<string, string>) =>
    fetch(`http://localhost:${port}/mailbox`, { headers });
  t.equal(await (await ask({ 'rockpool-visitor': '192.0.2.9' })).text(), 'localhost 127.0.0.1');
  t.equal((await ask({ 'rockpool-asked': 'yes' })).status, 502, 'it is passed on only once');
});
