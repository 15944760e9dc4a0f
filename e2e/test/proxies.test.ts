// Runs the proxies of docs/operating/proxies.md on loopback, with the configuration of that page. Checks that they forward requests,
// WebSockets and the visitor's address.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type IncomingMessage } from 'node:http';
import { request } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { blockOf } from '../kit/deployment/page-commands.ts';
import { isOnPath } from '../kit/is-on-path.ts';

const HOST = 'pool.example.org';
/** The visitor's address, which differs from the proxy's. */
const VISITOR = '127.0.0.9';
/** Traefik goes by the ending, the others take any. */
const CONFIG = 'config.yml';
const MODULES = '/usr/lib/apache2/modules';
const APACHE = [
  'mpm_event',
  'authz_core',
  'socache_shmcb',
  'headers',
  'ssl',
  'proxy',
  'proxy_http',
];

/** `around` adds the settings that the distribution's own configuration files contain. */
const PROXIES = [
  {
    program: 'nginx',
    heading: 'nginx',
    around: (site: string, dir: string) =>
      `daemon off; pid ${dir}/pid; error_log ${dir}/log; events {}
       http { access_log off; ${temporary(dir)} ${site} }`,
    args: (dir: string) => ['-p', dir, '-e', join(dir, 'log'), '-c', join(dir, CONFIG)],
  },
  {
    program: 'apache2',
    heading: 'Apache',
    around: (site: string, dir: string, port: number) =>
      `ServerRoot ${dir}\nServerName localhost\nPidFile ${dir}/pid\nErrorLog ${dir}/log\nListen 127.0.0.1:${port}
       ${APACHE.map((name) => `LoadModule ${name}_module ${MODULES}/mod_${name}.so`).join('\n')}\n${site}`,
    args: (dir: string) => ['-D', 'FOREGROUND', '-f', join(dir, CONFIG)],
  },
  {
    program: 'caddy',
    heading: 'Caddy',
    around: (site: string, dir: string) =>
      `{\n admin off\n auto_https disable_redirects\n}\n${site.replace('{\n', `{\n bind 127.0.0.1\n tls ${dir}/cert ${dir}/key\n`)}`,
    args: (dir: string) => ['run', '--adapter', 'caddyfile', '--config', join(dir, CONFIG)],
  },
  {
    program: 'traefik',
    heading: 'Traefik',
    // It has no resolver here, and then shows a certificate of its own.
    around: (site: string) => site,
    args: (dir: string, port: number) => [
      `--entrypoints.websecure.address=127.0.0.1:${port}`,
      `--providers.file.filename=${join(dir, CONFIG)}`,
      '--global.checknewversion=false',
      '--global.sendanonymoususage=false',
    ],
  },
];

function temporary(dir: string): string {
  const kinds = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'];
  return kinds.map((kind) => `${kind}_temp_path ${dir}/${kind};`).join(' ');
}

/** Replaces Rockpool's reverse proxy. Returns the received headers, and accepts every WebSocket. */
async function openInner() {
  const seen = ({ headers }: IncomingMessage) => {
    return JSON.stringify([headers.host, headers['x-forwarded-for']]);
  };
  const server = createServer((asked, answer) => void answer.end(seen(asked)));
  server.on('upgrade', (asked, socket) => {
    const lines = ['HTTP/1.1 101 Switching Protocols', 'Upgrade: websocket', 'Connection: Upgrade'];
    socket.on('error', () => {});
    socket.write(`${lines.join('\r\n')}\r\n\r\n${seen(asked)}`);
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return server;
}

function ask(port: number, headers: Record<string, string>) {
  const options = {
    host: '127.0.0.1',
    port,
    localAddress: VISITOR,
    servername: HOST,
    agent: false,
  };
  return request({
    ...options,
    headers: { host: HOST, 'x-forwarded-for': '203.0.113.9', ...headers },
    rejectUnauthorized: false,
  });
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  server.close();
  return port;
}

for (const { program, heading, around, args } of PROXIES) {
  t.test(`${program} passes on pages, sockets and the visitor's address`, async (t) => {
    if (!(await isOnPath(program))) throw new Error(`Install ${program} for this test.`);
    const dir = await mkdtemp(join(tmpdir(), 'rockpool-proxy-'));
    t.teardown(() => rm(dir, { recursive: true, force: true }));
    const inner = await openInner();
    t.teardown(() => {
      inner.closeAllConnections();
      inner.close();
    });
    const subject = ['-subj', `/CN=${HOST}`, '-addext', `subjectAltName=DNS:${HOST}`];
    const files = ['-keyout', join(dir, 'key'), '-out', join(dir, 'cert')];
    const make = ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', ...files, ...subject];
    execFileSync('openssl', make, { stdio: 'ignore' });
    const port = await freePort();
    const site = blockOf('docs/operating/proxies.md', `## ${heading}`)
      .replace(/ *listen \[::\].*\n/, '')
      .replace('listen 443', `listen 127.0.0.1:${port}`)
      .replace('*:443', `127.0.0.1:${port}`)
      .replace(`${HOST} {`, `${HOST}:${port} {`)
      .replace('127.0.0.1:8081', `127.0.0.1:${(inner.address() as AddressInfo).port}`)
      .replace(/\/etc\/\S+fullchain.pem/, join(dir, 'cert'))
      .replace(/\/etc\/\S+privkey.pem/, join(dir, 'key'));
    await writeFile(join(dir, CONFIG), around(site, dir, port));
    const proxy = spawn(program, args(dir, port), {
      stdio: 'ignore',
      env: { ...process.env, HOME: dir },
    });
    t.teardown(async () => {
      proxy.kill();
      if (proxy.exitCode === null && proxy.signalCode === null) await once(proxy, 'exit');
    });

    const read = async () => {
      const asked = ask(port, {});
      asked.end();
      const [answer]: IncomingMessage[] = await once(asked, 'response');
      return JSON.parse((await answer!.toArray()).join(''));
    };
    const seen = await until('the proxy answers', () => read().catch(() => undefined));
    // The proxy must replace X-Forwarded-For, because nodes trust addresses from proxies.
    t.same(seen, [HOST, VISITOR]);
    const asked = ask(port, { connection: 'Upgrade', upgrade: 'websocket' });
    asked.end();
    const [, socket, head] = await once(asked, 'upgrade');
    const first = head.length > 0 ? head : (await once(socket, 'data'))[0];
    t.same(JSON.parse(String(first)), [HOST, VISITOR]);
    socket.destroy();
  });
}
