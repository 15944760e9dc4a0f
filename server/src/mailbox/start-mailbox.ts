// Assembles `rockpool mailbox`: the store, the check of tickets, HTTP and metrics.

import type { AddressInfo } from 'node:net';
import { VERSION } from '@rockpool/cli';
import type { FastifyBaseLogger, FastifyInstance, FastifyRequest } from 'fastify';
import { LISTEN_BACKLOG, limitConnections } from '../http/connections-max.ts';
import { createApp, type LogSink } from '../http/create-app.ts';
import { type Allowances, addressKey, RateLimits } from '../limits/rate-limits.ts';
import { LOOKUP_EVERY_MS, MachineAddresses } from '../neighbours/machine-addresses.ts';
import { CLIENT_ADDRESS_HEADER } from '../neighbours/other-machines.ts';
import { listenMetrics } from '../observability/metrics-listener.ts';
import type { MailboxHealth } from '../observability/service-health.ts';
import { Backups } from './backup/backups.ts';
import { watchEndedPools } from './backup/ended.ts';
import { Mirror } from './backup/mirror.ts';
import { healthOf } from './health.ts';
import { MailboxMetrics } from './metrics.ts';
import { COUNTS_MAX } from './requests.ts';
import { mailboxRoutes } from './routes.ts';
import type { MailboxSettings } from './settings.ts';
import { askingNodes } from './standby/ask-nodes.ts';
import { SYSTEM_CLOCK } from './standby/clock.ts';
import { isFromPeer, listenForPeers, PeerTransport } from './standby/peer-transport.ts';
import { Role } from './standby/role.ts';
import {
  openRoleFile,
  type RoleFile,
  trackServingAlone,
  writeRoleFile,
} from './standby/role-file.ts';
import { forwardToActive, peerRoutes } from './standby/routes.ts';
import { StoreKeeper } from './store-keeper.ts';
import { TicketChecker } from './ticket-checker.ts';
import { Waits } from './waits.ts';

/** A file may have at most this share of a quota, because hash proofs and padding make it larger when stored. */
const FILE_SHARE_MAX = 0.85;
/** A full `put` takes this long at 60 kbit/s. */
const REQUEST_TIMEOUT_MS = 300_000;
/** This timeout must be longer than a `wait` request. */
const SILENCE_TIMEOUT_MS = 60_000;

export interface MailboxOptions extends MailboxSettings {
  readonly logSink?: LogSink;
  readonly allowances?: Partial<Allowances>;
  readonly nowMs?: () => number;
}

export interface RunningMailbox {
  readonly port: number;
  stop(): Promise<void>;
}

/** The promise rejects if the mailbox cannot open its database, listen on a port or use a directory. */
export async function startMailbox(options: MailboxOptions): Promise<RunningMailbox> {
  const { dataDir, nodes, peer, nowMs = Date.now } = options;
  const { diskBytes, namespaceBytes, accountBytes } = options;
  const app = createApp({ ...options, origins: [], phoneOrigin: undefined }, options.logSink, {
    requestTimeout: REQUEST_TIMEOUT_MS,
    connectionTimeout: SILENCE_TIMEOUT_MS,
  });
  const { log } = app;
  log.info({ version: VERSION, nodes, diskBytes }, 'the mailbox starts');
  const metrics = new MailboxMetrics();
  const waits = new Waits();
  const roleFile = peer ? openRoleFile(dataDir, peer.address) : trackServingAlone(dataDir);
  let role: Role<PeerTransport> | undefined;
  let wasDamaged = false;
  const keeper = await StoreKeeper.open({
    ...{ dataDir, log, nowMs, freeMin: options.freeMin },
    quotas: { ...COUNTS_MAX, diskBytes, namespaceBytes, accountBytes },
    changed: (pool) => waits.wake(pool),
    reopened: () => waits.wake(),
    damaged() {
      wasDamaged = true;
      role?.trackLoss();
    },
    discarded: () => role?.compareAgain(),
    ended: (reason, items) => metrics.ended.inc({ reason }, items),
  });
  const tickets = new TicketChecker({ nodes, log, nowMs });
  metrics.observe({ keeper, waits, tickets }, diskBytes);
  const backups = await startBackups(options, app, metrics, {
    compareAgain: () => role?.compareAgain(),
    isErased: async (name) => peer !== undefined && keeper.replica.isErased(name, nowMs()),
  });
  countRequests(app, metrics);
  const shareBytes = Math.floor(FILE_SHARE_MAX * Math.min(diskBytes, namespaceBytes, accountBytes));
  const clientAddressOf = watchClientAddresses(app, options.machinesHost);
  const health = () => healthOf(keeper, backups, options.backup?.quotaBytes);
  if (peer && roleFile) role = makeRole(options, peer, { keeper, backups, log, health }, roleFile);
  if (wasDamaged) role?.trackLoss();
  await app.register(mailboxRoutes, {
    addressOf: (request) => addressKey(clientAddressOf(request)),
    isReady: (withCopy) => role === undefined || (withCopy ? role.isSettled : role.hasRole),
    serve: (request) => (role ? role.serve(request) : request()),
    passOn: role && forwardToActive(role, clientAddressOf),
    ...{ keeper, backups, waits, fileBytesMax: Math.min(options.fileBytesMax, shareBytes) },
    tickets,
    health,
    limits: new RateLimits(options.allowances),
  });
  if (role) await app.register(peerRoutes, { role });
  const refused = () => metrics.requests.inc({ request: 'other', status: 'refused' });
  limitConnections(app.server, { log, refused });
  let closeMetrics: (() => Promise<void>) | undefined;
  let closePeerPort: (() => void) | undefined;
  const stopWatching =
    backups && watchEndedPools(backups, { nodes, secret: options.secret, log, nowMs });
  const stopFollowing = tickets.follow();
  const stop = async () => {
    stopFollowing();
    stopWatching?.();
    await role?.stop();
    waits.close();
    // Yielding here lets the `wait` requests be answered before their connections are closed.
    await new Promise(setImmediate);
    await Promise.all([app.close(), closePeerPort?.(), closeMetrics?.(), backups?.close()]);
    await keeper.close();
  };
  try {
    if (options.metrics.port !== 0)
      closeMetrics = (await listenMetrics(options.metrics, metrics)).close;
    const { address: host, port } = options.http;
    await app.listen({ host, port, backlog: LISTEN_BACKLOG });
    closePeerPort = peer && (await listenForPeers(peer.secret, peer.address, app.routing));
    role?.start();
  } catch (error) {
    await stop();
    throw error;
  }
  return { port: (app.server.address() as AddressInfo).port, stop };
}

function makeRole(
  { dataDir, nodes, nowMs = Date.now }: MailboxOptions,
  { address, secret }: NonNullable<MailboxOptions['peer']>,
  deps: {
    keeper: StoreKeeper;
    backups: Backups | undefined;
    log: FastifyBaseLogger;
    health(): MailboxHealth;
  },
  file: RoleFile,
): Role<PeerTransport> {
  const { keeper, backups } = deps;
  return new Role(
    {
      ...{ ...deps, address, clock: { ...SYSTEM_CLOCK, dateMs: nowMs } },
      count: () => keeper.total.items + (backups?.journal ? backups.usage.of('items') : 0),
      save: (changed) => writeRoleFile(dataDir, changed),
      connect: (other) => new PeerTransport(secret, other),
      askNodes: askingNodes(nodes, secret),
    },
    file,
  );
}

/** Returns a function that finds the client's address for a request, even if another machine has forwarded the request. */
function watchClientAddresses(app: FastifyInstance, machinesHost: string | undefined) {
  const machines = new MachineAddresses(machinesHost ?? '');
  const lookUp = () => void (machinesHost === undefined || machines.lookUp());
  const lookUps = setInterval(lookUp, LOOKUP_EVERY_MS);
  app.addHook('onClose', async () => clearInterval(lookUps));
  lookUp();
  return (request: FastifyRequest) =>
    isFromPeer(request.raw)
      ? String(request.headers[CLIENT_ADDRESS_HEADER])
      : machines.clientAddressOf(request);
}

async function startBackups(
  options: MailboxOptions,
  { log }: FastifyInstance,
  metrics: MailboxMetrics,
  peers: { compareAgain(): void; isErased(name: string): Promise<boolean> },
) {
  const { backup, dataDir, freeMin, nowMs = Date.now } = options;
  if (backup === undefined) return undefined;
  const hasStandbys = options.peer !== undefined;
  const mirror = Mirror.of({ ...options, log });
  const backups = await Backups.open({
    ...backup,
    ...peers,
    dataDir,
    freeMin,
    log,
    nowMs,
    hasStandbys,
    mirror,
  });
  metrics.observeBackups(backups, backup.quotaBytes);
  if (!hasStandbys) await backups.resume();
  return backups;
}

function countRequests(app: FastifyInstance, metrics: MailboxMetrics): void {
  app.addHook('onResponse', async ({ routeOptions }, { statusCode: status, elapsedTime }) => {
    const request = routeOptions.url?.replace(/^\/(mailbox\/)?/, '') ?? 'other';
    metrics.requests.inc({ request, status });
    if (request === 'put' && status === 200) metrics.putSeconds.observe(elapsedTime / 1000);
  });
}
