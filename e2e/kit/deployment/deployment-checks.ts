// Checks what docs/operating/other-ways.md promises about the containers.
import assert from 'node:assert/strict';
import { toBase64url } from '@rockpool/protocol';
import { encodeMailboxTicket } from '@rockpool/protocol/mailbox';
import { stunReturnsOurPort } from '../servers/stun-request.ts';
import { waitUntil } from '../waiting.ts';
import type { Deployment } from './deployment.ts';
import type { Settings } from './operator.ts';
import { inlineOf, settingsOf } from './page-commands.ts';

const STUN_PORT = 3478;
const METRICS_PORT = 9464;
/** Long enough for a busy machine. */
const ANSWER_TIMEOUT_MS = 60_000;
const HSTS_SECONDS_MIN = 15_552_000;
const ID = new Uint8Array(32);
const SAFE_HEADERS = {
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'no-referrer',
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
};

/** Checks TLS, the path to each node, and the security headers. */
export async function checkReverseProxy(cluster: Deployment): Promise<void> {
  const plain = await cluster.ask({ path: '/x', scheme: 'http' });
  assert.deepEqual([plain.status, plain.headers.location], [308, `${cluster.origin}/x`]);
  for (const node of cluster.nodes) assert.ok(await cluster.isReady(node), `node ${node} is ready`);
  const { status, headers } = await cluster.ask({ path: '/', headers: { accept: 'text/html' } });
  assert.equal(status, 200);
  const [, seconds] = /^max-age=(\d+)/.exec(headers['strict-transport-security'] ?? '') ?? [];
  assert.ok(Number(seconds) >= HSTS_SECONDS_MIN, `HSTS for ${seconds} s`);
  for (const [name, value] of Object.entries(SAFE_HEADERS)) assert.equal(headers[name], value);
  const policy = String(headers['content-security-policy']).split('; ');
  const connect = `connect-src 'self' wss://${cluster.host}`;
  for (const rule of [
    "default-src 'none'",
    "script-src 'self' 'wasm-unsafe-eval'",
    "frame-ancestors 'none'",
    connect,
  ]) {
    assert.ok(policy.includes(rule), rule);
  }
  const foreign = await cluster.ask({ path: '/n/1/ws', headers: upgradeFrom('https://evil.test') });
  assert.equal(foreign.status, 403);
  assert.match(foreign.body, /AUTH_ORIGIN/);
}

function upgradeFrom(origin: string): Record<string, string> {
  return {
    origin,
    connection: 'Upgrade',
    upgrade: 'websocket',
    'sec-websocket-version': '13',
    'sec-websocket-key': Buffer.alloc(16).toString('base64'),
  };
}

/** Checks that metrics are only available in a node's own container, while STUN is public. */
export async function checkMetricsAndStun(cluster: Deployment): Promise<void> {
  const asked = (host: string) =>
    `fetch('http://${host}:${METRICS_PORT}/metrics', { signal: AbortSignal.timeout(${ANSWER_TIMEOUT_MS}) })
       .then((answer) => answer.text(), ({ cause }) => cause?.code).then(console.log)`;
  const own = await cluster.exec('node-1', 'node', '--eval', asked('127.0.0.1'));
  assert.match(own, /^rockpool_sockets/m);
  for (const host of ['node-1', 'node-1.peers']) {
    assert.equal(await cluster.exec('node-2', 'node', '--eval', asked(host)), 'ECONNREFUSED');
  }
  for (const path of ['/metrics', '/n/1/metrics']) {
    assert.equal((await cluster.ask({ path })).status, 404, path);
  }
  assert.ok(await stunReturnsOurPort('127.0.0.1', STUN_PORT));
}

/** Checks that containers have minimal privileges, restart after a crash, and that only the reverse proxy publishes ports. */
export async function checkContainers(cluster: Deployment): Promise<void> {
  for (const service of permanentServices(cluster)) {
    const { Config, HostConfig } = await cluster.container(service);
    assert.ok(HostConfig.ReadonlyRootfs, `${service} may write to its own file system`);
    assert.deepEqual(HostConfig.CapDrop, ['ALL'], service);
    assert.deepEqual(HostConfig.SecurityOpt, ['no-new-privileges:true'], service);
    assert.equal(HostConfig.RestartPolicy.Name, 'unless-stopped', service);
    const published = Object.keys(HostConfig.PortBindings ?? {}).sort();
    if (service === 'front-door') assert.deepEqual(published, ['443/tcp', '80/tcp']);
    else assert.deepEqual(published, [], service);
    if (service !== 'front-door') assert.match(Config.User, /^(node|1000:1000)$/, service);
  }
  for (const service of ['settings', 'init', 'settings-accepted']) {
    const { State } = await cluster.container(service);
    assert.deepEqual([State.Status, State.ExitCode], ['exited', 0], service);
  }
}

/** Starts the mailbox, and checks what the reverse proxy answers before, with it, and while it is down. */
export async function checkMailbox(cluster: Deployment): Promise<void> {
  const answers = (status: number) =>
    waitUntil(`/mailbox answers ${status}`, ANSWER_TIMEOUT_MS, async () => {
      return (await cluster.ask({ path: '/mailbox' }).catch(() => undefined))?.status === status;
    });
  await answers(204);
  await cluster.change(settingsOf(inlineOf('docs/operating/other-ways.md', '**Mailbox:**')));
  await answers(200);
  // The mailbox says 503 instead if it gets the key from no node.
  const ticket = {
    v: 1,
    pool: ID,
    user: ID,
    device: ID,
    owner: 1,
    expiry: 2 * Date.now(),
  } as const;
  const unsigned = toBase64url(encodeMailboxTicket(ticket, () => new Uint8Array(64)));
  const headers = { authorization: `Ticket ${unsigned}` };
  assert.equal((await cluster.ask({ path: '/mailbox/look', method: 'POST', headers })).status, 401);
  await cluster.operator.compose('kill', 'mailbox');
  await answers(502);
  await cluster.operator.compose('restart', 'mailbox');
  await answers(200);
}

/** Checks that a changed setting restarts each node only after the previous one is ready. */
export function checkChangedSetting(cluster: Deployment, settings: Settings): Promise<void> {
  return checkRestartsInTurn(cluster, () => cluster.change(settings));
}

/** Checks that `change` restarts each node, and only after the previous one is ready. */
export async function checkRestartsInTurn(
  cluster: Deployment,
  change: () => Promise<unknown>,
): Promise<void> {
  let earliestMs = Date.now();
  await change();
  for (const node of cluster.nodes) {
    const { State } = await cluster.container(`node-${node}`);
    assert.ok(Date.parse(State.StartedAt) > earliestMs, `node ${node} restarted too early`);
    earliestMs = await cluster.readySinceMs(node);
  }
}

/** The services that run permanently. */
function permanentServices({ nodes }: Deployment): readonly string[] {
  return [...nodes.map((node) => `node-${node}`), 'stun', 'relay', 'mailbox', 'front-door'];
}

/** Checks that containers wrote only to volumes. `mounts`: paths that the engine creates as mount points. */
export async function checkNothingWritten(
  cluster: Deployment,
  mounts: readonly string[],
): Promise<void> {
  for (const service of permanentServices(cluster)) {
    const lines = (await cluster.written(service)).split('\n').filter((line) => line !== '');
    const written = lines.map((line) => line.slice(2)).filter((path) => !mounts.includes(path));
    assert.deepEqual(written, [], service);
  }
}
