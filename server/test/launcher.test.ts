import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, request, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import type { CommandContext } from '@rockpool/cli';
import t from 'tap';
import WebSocket, { WebSocketServer } from 'ws';
import { BoundedLog } from '../src/bounded-log.ts';
import { upCommand } from '../src/cli/up-command.ts';
import type { NodeStatus } from '../src/control/control-messages.ts';
import { confirmFresh } from '../src/launcher/confirm-fresh.ts';
import { freeTcpPort, freeTcpPorts, freeUdpPort } from '../src/launcher/free-ports.ts';
import {
  isLauncherDirectory,
  readLauncherFile,
  writeLauncherFile,
} from '../src/launcher/launcher-file.ts';
import { readLauncherOptions } from '../src/launcher/launcher-options.ts';
import { choosePorts } from '../src/launcher/local-ports.ts';
import { isUnclaimed, NodeBoard, renderNodeLine } from '../src/launcher/node-board.ts';
import { openReverseProxy, type ReverseProxy } from '../src/launcher/reverse-proxy.ts';
import { routeRequest } from '../src/launcher/reverse-proxy-routes.ts';
import { buildWebClient, sourceHash } from '../src/launcher/web-build.ts';

t.test('[GW-12] paths choose the node, addresses are sent to localhost', (t) => {
  const route = (host: string | undefined, url: string) => routeRequest(host, url, 8080);
  t.same(route('localhost:8080', '/'), { kind: 'any', path: '/' });
  t.same(route('localhost:8080', '/n/2/ws'), { kind: 'node', name: '2', path: '/ws' });
  t.same(route('localhost', '/n/2'), { kind: 'node', name: '2', path: '/' });
  t.same(route('localhost', '/n//ws'), { kind: 'any', path: '/n//ws' });
  t.same(route('127.0.0.1:8080', '/a?b=1'), {
    kind: 'redirect',
    location: 'http://localhost:8080/a?b=1',
  });
  t.match(route('[::1]:8080', '/'), { kind: 'redirect' });
  const publicRoute = (host: string) => routeRequest(host, '/', 443, 'pool.example.org');
  t.match(publicRoute('Pool.example.org'), { kind: 'any' });
  for (const host of ['localhost', '127.0.0.1', 'example.org']) {
    t.match(publicRoute(host), { kind: 'foreign' }, host);
  }
  t.match(route('127.0.0.1', '//evil.example/x'), {
    location: 'http://localhost:8080/evil.example/x',
  });
  t.same(route('evil.example:8080', '/'), { kind: 'foreign' });
  t.same(route(undefined, '/'), { kind: 'any', path: '/' });
  t.end();
});

/** A fake node behind the reverse proxy. It responds with its name and records requests. */
class FakeNode {
  ready = true;
  readonly name: string;
  readonly seen: IncomingMessage[] = [];
  readonly #server: Server;
  readonly #sockets: WebSocketServer;

  constructor(name: string) {
    this.name = name;
    this.#server = createServer((request, response) => {
      if (request.url === '/readyz') {
        response.writeHead(this.ready ? 200 : 503).end();
        return;
      }
      this.seen.push(request);
      response.end(`${this.name} ${request.url}`);
    });
    this.#sockets = new WebSocketServer({ server: this.#server });
    this.#sockets.on('connection', (socket, request) => socket.send(`${this.name} ${request.url}`));
  }

  async listen(port = 0): Promise<void> {
    await new Promise<void>((resolve) => this.#server.listen(port, '127.0.0.1', resolve));
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  async kill(): Promise<void> {
    for (const socket of this.#sockets.clients) socket.terminate();
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}

async function scene(t: { teardown(fn: () => unknown): void }) {
  const nodes = [new FakeNode('1'), new FakeNode('2')];
  for (const node of nodes) await node.listen();
  const upstreams = nodes.map(({ name, port }) => ({ name, port }));
  const changes: (() => void)[] = [];
  const proxy = await openReverseProxy({
    port: 0,
    upstreams,
    changed: () => {
      for (const change of changes) change();
    },
  });
  t.teardown(async () => {
    await proxy.close();
    await Promise.all(nodes.map((node) => node.kill().catch(() => {})));
  });
  const until = (holds: () => boolean) =>
    new Promise<void>((resolve) => {
      const look = () => holds() && resolve();
      changes.push(look);
      look();
    });
  return { nodes: nodes as [FakeNode, FakeNode], proxy, until };
}

function get(proxy: ReverseProxy, path: string, headers: Record<string, string> = {}) {
  return new Promise<{ status: number; text: string; location: string | undefined }>(
    (resolve, reject) => {
      const wanted = { port: proxy.port, host: '127.0.0.1', path, agent: false as const };
      const host = { host: `localhost:${proxy.port}`, ...headers };
      request({ ...wanted, headers: host }, (response) => {
        let text = '';
        response.on('data', (chunk: Buffer) => {
          text += chunk.toString();
        });
        const { location } = response.headers;
        response.on('end', () => resolve({ status: response.statusCode ?? 0, text, location }));
      })
        .on('error', reject)
        .end();
    },
  );
}

function firstMessage(proxy: ReverseProxy, path: string): Promise<string> {
  return new Promise((resolve) => {
    const socket = new WebSocket(`ws://localhost:${proxy.port}${path}`);
    socket.on('message', (data: Buffer) => {
      resolve(data.toString());
      socket.close();
    });
    socket.on('unexpected-response', (_request, response) => resolve(String(response.statusCode)));
    socket.on('error', () => resolve('error'));
  });
}

t.test(
  '[GW-12] the reverse proxy keeps serving when a node is down, and uses it again afterwards',
  async (t) => {
    const { nodes, proxy, until } = await scene(t);
    const [one, two] = nodes;
    for (const path of ['/', '/assets/a.js', '/assets/b.js'])
      t.equal((await get(proxy, path)).text, `1 ${path}`, 'a page and its scripts: from one node');
    const both = new Set([await firstMessage(proxy, '/ws'), await firstMessage(proxy, '/ws')]);
    t.same(both, new Set(['1 /ws', '2 /ws']), 'sockets go to the ready nodes in turn');
    t.equal((await get(proxy, '/n/1/livez?a=b')).text, '1 /livez?a=b');
    t.equal(await firstMessage(proxy, '/n/2/ws'), '2 /ws');

    const { port } = one;
    await one.kill();
    for (let i = 0; i < 3; i++)
      t.equal((await get(proxy, '/x')).text, '2 /x', 'at once, and always');
    for (let i = 0; i < 3; i++) t.equal(await firstMessage(proxy, '/ws'), '2 /ws');
    t.equal((await get(proxy, '/n/1/livez')).status, 503, 'a named node is never another one');
    t.equal(await firstMessage(proxy, '/n/1/ws'), '503');
    t.equal(await firstMessage(proxy, '/n/9/ws'), '503');

    const back = new FakeNode('1');
    await back.listen(port);
    t.teardown(() => back.kill());
    await until(() => proxy.ready('1'));
    t.equal((await get(proxy, '/x')).text, '1 /x');

    two.ready = false;
    await until(() => !proxy.ready('2'));
    for (let i = 0; i < 3; i++) t.equal((await get(proxy, '/x')).text, '1 /x', 'only a ready one');
  },
);

t.test('[GW-12] if no node is ready, browsers get a page that says so', async (t) => {
  const { nodes, proxy } = await scene(t);
  for (const node of nodes) await node.kill();
  const answer = await get(proxy, '/');
  t.equal(answer.status, 503);
  t.match(answer.text, /Rockpool is not ready yet/);
});

t.test(
  'the reverse proxy tells nodes the client’s address, and redirects requests to IP addresses',
  async (t) => {
    const { nodes, proxy } = await scene(t);
    await get(proxy, '/n/1/x', { 'x-forwarded-for': '192.0.2.99' });
    t.match(nodes[0].seen[0]?.headers['x-forwarded-for'], /^127\.0\.0\.1$/);
    t.match(await get(proxy, '/a?b', { host: `127.0.0.1:${proxy.port}` }), {
      status: 307,
      location: `http://localhost:${proxy.port}/a?b`,
    });
    t.match(await get(proxy, '/', { host: 'evil.example' }), { status: 421 });
  },
);

t.test('an idle connection stays open, so that the next message needs no handshake', async (t) => {
  const { proxy } = await scene(t);
  const { headers } = await fetch(`http://127.0.0.1:${proxy.port}/`, { redirect: 'manual' });
  t.equal(headers.get('keep-alive'), 'timeout=120');
});

t.test('a taken port is an error that names it', async (t) => {
  const { proxy } = await scene(t);
  await t.rejects(openReverseProxy({ port: proxy.port, upstreams: [] }), { code: 'EADDRINUSE' });
});

t.test('an option that npm start has kept for itself is not ignored', async (t) => {
  const npm = { npm_lifecycle_event: 'start', npm_package_name: 'rockpool' };
  const up = (env: object) =>
    upCommand.run({ args: ['8081'], env: { ...npm, ...env } } as unknown as CommandContext);
  for (const [option, kept] of [
    ['--demo', { npm_config_demo: 'true' }],
    ['--port', { npm_config_port: 'true' }],
    ['--phone-address', { npm_config_phone_address: '192.168.1.20' }],
    ['--no-mailbox', { npm_config_mailbox: '' }],
  ] as const) {
    await t.rejects(up(kept), { message: `npm start -- ${option} ` });
  }
  const stray = { message: /^Unexpected argument/ };
  await t.rejects(up({}), stray);
  await t.rejects(up({ npm_package_name: 'club', npm_config_port: '8081' }), stray);
});

t.test('options of rockpool up', (t) => {
  const read = (...args: string[]) => readLauncherOptions(args, {});
  t.match(read(), { nodes: 3, port: 8080, dataDir: /\/\.data$/, fresh: false, demo: false });
  t.same(read('--nodes', '1', '--port', '9000', '--data', '/d', '--fresh', '--demo'), {
    nodes: 1,
    port: 9000,
    dataDir: '/d',
    fresh: true,
    demo: true,
  });
  t.match(read('--demo'), { dataDir: /rockpool-demo-\w{8}$/, isTemporary: true });
  t.match(read('--host', 'Pool.example.org.'), {
    host: 'pool.example.org',
    port: 443,
    authority: /^https:/,
  });
  t.match(read('--host', 'localhost'), { host: 'localhost', port: 8080 });
  t.throws(() => read('--host', 'https://pool.example.org'), { message: /leave out https:/ });
  t.throws(() => read('--host', 'a.example', '--authority', 'here'), { message: /must be a URL/ });
  t.throws(() => read('--nodes', '2'), { message: '--nodes must be 1 or 3' });
  t.throws(() => read('--port', '0'), { message: '0 is not a port number' });
  t.throws(() => read('--what'), { message: 'There is no option --what.' });
  t.throws(() => read('here'), { message: /^Unexpected argument 'here'/ });
  t.end();
});

t.test('--fresh clears only what a launcher made', async (t) => {
  const dir = mkdtempSync(join(tmpdir(), 'rockpool-launcher-'));
  t.teardown(() => rmSync(dir, { recursive: true }));
  t.equal(isLauncherDirectory(join(dir, 'none')), true);
  t.equal(isLauncherDirectory(dir), true, 'an empty one');
  writeFileSync(join(dir, 'holiday.jpg'), '');
  t.equal(isLauncherDirectory(dir), false);
  t.equal(readLauncherFile(dir), undefined);
  const nodes = await choosePorts(3, []);
  writeLauncherFile(dir, { version: 1, nodes });
  t.equal(isLauncherDirectory(dir), true);
  t.same(readLauncherFile(dir)?.nodes, nodes);
  const ports = nodes.flatMap(({ httpPort, peerPort, metricsPort, stunPort }) => {
    return [httpPort, peerPort, metricsPort, stunPort];
  });
  const distinct = process.platform === 'linux' ? 10 : 12;
  t.equal(new Set(ports).size, distinct, 'no port twice, but that of STUN where it can be shared');
  const again = await choosePorts(3, nodes);
  t.same(
    again.map(({ httpPort, peerPort }) => [httpPort, peerPort]),
    nodes.map(({ httpPort, peerPort }) => [httpPort, peerPort]),
    'free ports are kept',
  );
  for (const text of ['{', '{"version":2,"nodes":[]}', '{"version":1,"nodes":[{"name":"1"}]}']) {
    writeFileSync(join(dir, 'launcher.json'), text);
    t.throws(() => readLauncherFile(dir), { message: /newer version of Rockpool/ });
  }
});

t.test('--fresh asks before it deletes pools, and without a terminal it needs --yes', async (t) => {
  const dir = t.testdir({ empty: {}, used: { 'node-1': {} } });
  const used = join(dir, 'used');
  const terminalOf = (typed?: string) => {
    const lines: string[] = [];
    const print = (line: string) => void lines.push(line);
    const terminal = {
      ...{ out: print, error: print, interactive: false, columns: () => 80 },
      ...(typed !== undefined && { askSecret: async () => '' }),
      input: Readable.from([Buffer.from(typed ?? 'yes\n')]),
    };
    return { lines, context: { terminal, stopped: new Promise<void>(() => {}) } };
  };
  const ask = async (dataDir: string, typed?: string, yes = false) => {
    const { lines, context } = terminalOf(typed);
    return { agreed: await confirmFresh(context, dataDir, yes), asked: lines.join('\n') };
  };
  t.match(await ask(used, 'yes\n'), { agreed: true, asked: /deletes all accounts and pools/ });
  for (const no of ['no\n', '\n', '']) t.match(await ask(used, no), { agreed: false });
  t.same(await ask(used, undefined, true), { agreed: true, asked: '' });
  for (const place of ['empty', 'none']) {
    t.same(await ask(join(dir, place)), { agreed: true, asked: '' });
  }
  const { lines, context } = terminalOf();
  t.equal(await upCommand.run({ ...context, args: ['--fresh', '--data', used], env: {} }), 1);
  t.match(lines[0], /deletes all accounts and pools.*--yes.*CLI_CANNOT_ASK/);
});

t.test('a full log file of a node is rotated, and one old file is kept', async (t) => {
  const path = join(t.testdir({ 'node.log': 'before\n' }), 'node.log');
  const log = new BoundedLog(path, 20);
  for (const line of ['one', 'two', 'three', 'four', 'five', 'six', 'seven'])
    log.write(`${line}\n`);
  await new Promise<void>((resolve) => log.end(() => resolve()));
  t.equal(readFileSync(path, 'utf8'), 'seven\n');
  t.equal(readFileSync(`${path}.old`, 'utf8'), 'three\nfour\nfive\nsix\n');
});

t.test('the web client is not built in a folder whose name its bundler misreads', async (t) => {
  const starting = () => t.fail('it began');
  for (const name of ['a#b', 'a?b']) {
    const building = buildWebClient(join(t.testdir(), name), starting);
    await t.rejects(building, { message: /rename the folder .*LAUNCHER_FOLDER_NAME/ });
  }
});

t.test('of two builds at once, the later one leaves the served files alone', async (t) => {
  const bundler = `const { mkdirSync, writeFileSync } = process.getBuiltinModule('fs');
    const out = process.argv[process.argv.indexOf('--outDir') + 1];
    mkdirSync(out);
    writeFileSync(out + '/index.html', 'later');`;
  const root = t.testdir({
    node_modules: { vite: { bin: { 'vite.js': bundler } } },
    clients: { web: { dist: {} } },
  });
  const dist = join(root, 'clients', 'web', 'dist');
  await buildWebClient(root, () => {
    writeFileSync(join(dist, 'index.html'), 'earlier');
    writeFileSync(join(dist, '.rockpool-build'), sourceHash(root));
  });
  t.equal(readFileSync(join(dist, 'index.html'), 'utf8'), 'earlier');
});

t.test('free ports lie below those of outgoing connections, and none comes twice', async (t) => {
  const [next] = await freeTcpPorts(1);
  const holder = createServer().listen(next! + 1, '127.0.0.1');
  await once(holder, 'listening');
  t.teardown(() => holder.close());
  const ports = [...(await freeTcpPorts(20)), await freeTcpPort(), await freeUdpPort()];
  t.equal(
    new Set([...ports, next, next! + 1]).size,
    ports.length + 2,
    'ports in use are not returned',
  );
  t.ok(ports.every((port) => port >= 10_000 && port < 32_768));
});

t.test('a STUN port stays with its node while the node is down', async (t) => {
  const [mine] = await choosePorts(1, []);
  const [theirs] = await choosePorts(1, []);
  t.not(mine?.stunPort, theirs?.stunPort, 'no process listens on it, and yet it is taken');
});

t.test('live lines are drawn in place on a terminal, and printed on change elsewhere', (t) => {
  const printed: string[] = [];
  const lines = new NodeBoard({ isTTY: false, write: (text) => void printed.push(text) });
  lines.show(['node 1  a', 'node 2  b']);
  lines.show(['node 1  a', 'node 2  c']);
  lines.say('hello');
  t.same(printed, ['node 1  a\n', 'node 2  b\n', 'node 2  c\n', 'hello\n']);
  const screen: string[] = [];
  const live = new NodeBoard({ isTTY: true, write: (text) => void screen.push(text) });
  live.show(['node 1  a']);
  live.say('hello');
  live.show(['node 1  b']);
  t.equal(
    screen.join(''),
    'node 1  a\n\u001b[1A\u001b[0Jhello\nnode 1  a\n\u001b[1A\u001b[0Jnode 1  b\n',
  );
  t.end();
});

t.test("a node's line says its process, what it leads and how many sockets it has", (t) => {
  const groups = [{ role: 'leader' }, { role: 'follower' }, { role: 'leader' }];
  const status = {
    ready: true,
    sockets: { anonymous: 0, device: 1 },
    cluster: { groups },
  } as unknown as NodeStatus;
  const node = { name: '2', pid: 77, lastEndReason: undefined, status };
  t.equal(renderNodeLine(node), 'node 2  pid 77  leads 2 of 3 Raft groups  1 socket');
  t.equal(renderNodeLine({ ...node, status: undefined }), 'node 2  pid 77  starting');
  const dead = { ...node, pid: undefined, lastEndReason: 'SIGKILL', status: undefined };
  t.match(renderNodeLine(dead), /^node 2 {2}stopped \(SIGKILL\)/);
  t.end();
});

t.test('only a ready node tells whether the link for the first account is due', (t) => {
  const line = (status?: Partial<NodeStatus>) => {
    return { name: '1', pid: 77, lastEndReason: undefined, status: status as NodeStatus };
  };
  const [starting, behind] = [line(), line({ ready: false, unclaimed: true })];
  t.equal(isUnclaimed([starting, behind]), undefined);
  t.equal(isUnclaimed([starting, line({ ready: true, unclaimed: true })]), true);
  t.equal(isUnclaimed([behind, line({ ready: true, unclaimed: false })]), false);
  t.end();
});

t.test('the web client is stale when the content of a source changed, not its time', (t) => {
  const root = mkdtempSync(join(tmpdir(), 'rockpool-sources-'));
  t.teardown(() => rmSync(root, { recursive: true }));
  const file = join(root, 'clients/web/src/main.tsx');
  mkdirSync(join(root, 'clients/web/src'), { recursive: true });
  writeFileSync(file, 'one');
  const before = sourceHash(root);
  writeFileSync(file, 'one');
  t.equal(sourceHash(root), before);
  writeFileSync(file, 'two');
  t.not(sourceHash(root), before);
  t.end();
});
