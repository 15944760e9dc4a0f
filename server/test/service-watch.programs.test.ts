import { once } from 'node:events';
import { createServer as createPlainServer, type RequestListener } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { probeStun, startStunServer } from '@rockpool/stun';
import { until } from '@rockpool/system/testing';
import { generate } from 'selfsigned';
import t, { type Test } from 'tap';
import { serviceFindings } from '../src/findings/service-findings.ts';
import { type NetworkView, networkView } from '../src/health/network-view.ts';
import { ServiceWatch } from '../src/health/service-watch.ts';
import { freeTcpPort, freeUdpPort } from '../src/launcher/free-ports.ts';
import { NodeProcesses } from './kit/node-processes.ts';
import { run, runWith } from './kit/run-command.ts';

const HOST = 'pool.example.org';
const HERE = '127.0.0.1';
const CLUSTER = '1'.repeat(32);
const DAY_MS = 24 * 3600 * 1000;
/** The public name leads to this test's servers, as if through a router. */
const ROUTED = { addressesOf: async () => [HERE], isLocal: () => false };

/** Its certificate is of a private authority, and has `remainingDays` of 90 days. */
async function reverseProxy(t: Test, remainingDays: number | 'plain', cluster = CLUSTER) {
  const mailbox = { status: 204, headers: {} };
  const answer: RequestListener = ({ url }, response) =>
    url === '/mailbox'
      ? response.writeHead(mailbox.status, mailbox.headers).end()
      : response.setHeader('rockpool-cluster', cluster).end();
  const server =
    remainingDays === 'plain'
      ? createPlainServer(answer)
      : createServer(await certificate(remainingDays), answer);
  await once(server.listen(0, HERE), 'listening');
  const close = () => void server.close();
  t.teardown(close);
  return { port: (server.address() as AddressInfo).port, close, mailbox };
}

async function certificate(remainingDays: number) {
  const { private: key, cert } = await generate([{ name: 'commonName', value: HOST }], {
    keyType: 'ec',
    notBeforeDate: new Date(Date.now() + (remainingDays - 90) * DAY_MS),
    notAfterDate: new Date(Date.now() + remainingDays * DAY_MS),
  });
  return { key, cert };
}

/** Returns a function that checks, and lists the states. */
function watching(more: object, network: Partial<NetworkView>) {
  const config = {
    publicOrigin: 'http://localhost',
    stun: { port: 0, addresses: [] },
    stunUrls: [],
    turn: { urls: [] },
    ...more,
  };
  const watch = new ServiceWatch({ config } as never, CLUSTER, {
    ...networkView(undefined),
    ...network,
  });
  return async (form?: 'words') => {
    await watch.check();
    if (form)
      return serviceFindings(watch)
        .map(({ words }) => words)
        .join('; ');
    return watch.services.map(({ state }) => state).join(' ');
  };
}

t.test(
  'the reverse proxy must lead to this cluster, with a certificate that is renewed',
  async (t) => {
    const found = async (remainingDays: number, cluster?: string) => {
      const { port } = await reverseProxy(t, remainingDays, cluster);
      return watching({ publicOrigin: `https://${HOST}:${port}` }, ROUTED)();
    };
    t.equal(await found(30), 'up up');
    t.equal(await found(10), 'up down');
    t.equal(await found(-1), 'up down');
    t.equal(await found(30, '2'.repeat(32)), 'down up');
    t.equal(await found(-1, ''), 'unknown unknown', 'the page of a router is no alarm');
  },
);

t.test('without a way to the public address, the reverse proxy is asked inside', async (t) => {
  for (const [scheme, days, states] of [
    ['https', 30, 'up up'],
    ['http', 'plain', 'up unknown'],
  ] as const) {
    const { port, close } = await reverseProxy(t, days);
    const network = networkView({ HEALTH_FRONT_DOOR: `${scheme}://${HERE}:${port}` });
    const check = watching({ publicOrigin: `https://${HOST}` }, network);
    t.equal(await check(), states);
    close();
    t.equal(await check(), 'down unknown');
  }
});

t.test('a silent STUN server or relay is a fault only where the node has a way', async (t) => {
  const udp = await startStunServer({ port: 0, addresses: [HERE] });
  const tcp = await reverseProxy(t, 'plain');
  const config = {
    stunUrls: [`stun:${HOST}:${udp.port}`],
    turn: { urls: [`turn:${HOST}:${udp.port}`, `turn:${HOST}:${tcp.port}?transport=tcp`] },
  };
  const inContainer = { machineOf: () => HERE };
  const routed = watching(config, ROUTED);
  t.equal(await routed(), 'up up up');
  t.equal(await watching(config, inContainer)(), 'up up up');
  await udp.close();
  t.equal(await routed(), 'down down up');
  tcp.close();
  t.equal(await watching(config, ROUTED)(), 'unknown unknown unknown');
  t.equal(await watching(config, inContainer)(), 'down down down');
  t.equal(await watching(config, { ...ROUTED, isLocal: () => true })(), 'down down down');
});

t.test('a dead machine is named by its address, though others answer for the name', async (t) => {
  const first = await startStunServer({ port: 0, addresses: [HERE] });
  const second = await startStunServer({ port: first.port, addresses: ['127.0.0.2'] });
  t.teardown(() => first.close());
  const config = {
    stunUrls: [`stun:${HOST}:${first.port}`],
    turn: { urls: [`turn:${HOST}:${first.port}`] },
  };
  const check = watching(config, { ...ROUTED, addressesOf: async () => [HERE, '127.0.0.2'] });
  t.equal(await check(), 'up up');
  await second.close();
  t.equal(
    await check('words'),
    'the STUN server at 127.0.0.2 does not answer; the relay at 127.0.0.2 does not answer',
  );
  const proxy = { kind: 'front-door', url: HOST, state: 'down', silent: ['127.0.0.2'] } as const;
  t.has(serviceFindings({ services: [proxy] }), [
    { words: 'the reverse proxy at 127.0.0.2 does not answer' },
  ]);
});

t.test('a single mailbox is asked at the reverse proxy', async (t) => {
  const { port, mailbox } = await reverseProxy(t, 30);
  const check = watching({ publicOrigin: `https://${HOST}:${port}` }, ROUTED);
  t.notMatch(await check('words'), /mailbox/);
  Object.assign(mailbox, { status: 200, headers: { 'rockpool-mailbox': '1' } });
  t.match(
    await check('words'),
    /the mailbox at \S+ answers; mail and the backups of pools have one copy, because no mailbox stands by$/,
  );
  Object.assign(mailbox, { status: 502, headers: {} });
  t.match(await check('words'), /the mailbox at \S+ does not answer$/);
});

t.test('names of examples are never asked, nor the loopback of a container', async (t) => {
  const found = (host: string, env = {}) =>
    networkView(env, async () => ['10.0.0.1']).addressesOf(host);
  for (const host of [HOST, 'a.example', 'pool.test', '192.0.2.1']) t.same(await found(host), []);
  t.same(await found('pool.internal'), ['10.0.0.1']);
  t.same(await found('pool.internal', { HEALTH_CHECKS: 'no' }), []);
  t.same(await found('pool.localhost'), [HERE]);
  t.same(await found('pool.localhost', { HEALTH_OWN_HOSTS: 'pool.localhost' }), []);
});

t.test('a node reports on a STUN server beside it, and serves its counters', async (t) => {
  const nodes = await NodeProcesses.make(1);
  const stop = Promise.withResolvers<void>();
  t.teardown(() => nodes.discard().then(stop.resolve));
  const [port, metricsPort] = [await freeUdpPort(), await freeTcpPort()];
  const env = { HEALTH_STUN_SOCKET: join(nodes.dir, 'stun.sock') };
  void runWith({ env, stopped: stop.promise }, 'stun', '--port', `${port}`, '--address', HERE);
  await until(async () => (await probeStun({ host: HERE, port })).ok);
  const proxy = await reverseProxy(t, 'plain');
  await run('init', '--data', nodes.dir, '--nodes', `1=${nodes.peerAddress('1')}`);
  nodes.start('1', undefined, {
    ...env,
    HEALTH_CHECKS: 'yes',
    HEALTH_FRONT_DOOR: `http://${HERE}:${proxy.port}`,
    ROCKPOOL_STUN_URLS: `stun:${HERE}:${port}`,
    ROCKPOOL_METRICS_PORT: `${metricsPort}`,
  });
  await nodes.until('1', ({ ready, services }) => ready && services?.[1]?.state === 'up');
  const metrics = await (await fetch(`http://${HERE}:${metricsPort}/metrics`)).text();
  t.match(metrics, /^rockpool_stun_answers\{scope="gateway"\} 0$/m);
  t.match(metrics, /^rockpool_service_up\{kind="stun",.*\} 1$/m);
  t.match(metrics, /^rockpool_service_up\{kind="front-door",.*\} 0$/m, 'it has another cluster');
  t.match(await run('status', '--data', nodes.dir), { code: 0, out: /^Next: the reverse proxy/m });
  t.match(await run('doctor', '--data', nodes.dir), {
    code: 1,
    out: /^problem +the reverse proxy/m,
  });
});
