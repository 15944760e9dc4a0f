// Assembles a node: cluster, directory, gateway, signaling, HTTP, STUN, metrics, control socket. This is the only file
// that knows all components. The components start in this order and stop in reverse.

import type { AddressInfo } from 'node:net';
import { resolve } from 'node:path';
import { createSignatureVerifier, type RelyingParty } from '@rockpool/auth';
import { type Environment, VERSION } from '@rockpool/cli';
import { type Cluster, type ClusterTiming, freeBytesAt, type NodeError } from '@rockpool/cluster';
import { CLUSTER_VERSION } from '@rockpool/protocol';
import { type StunServer, startStunServer } from '@rockpool/stun';
import type { FastifyInstance } from 'fastify';
import { Administration } from './admin/administration.ts';
import { FailedConnections } from './admin/failed-connections.ts';
import { addPrivacyRoute } from './admin/privacy-route.ts';
import { AppGateway } from './apps/app-gateway.ts';
import type { AppPorts } from './apps/app-socket.ts';
import { addAppOriginRoute } from './apps/origin-route.ts';
import { startBackgroundWork } from './background/start-background-work.ts';
import { ClusterBackupKey } from './backup/cluster-backup-key.ts';
import { type RunningBackups, startBackups } from './backup/start-backups.ts';
import { ClusterClock } from './cluster-clock.ts';
import type { CommandContext } from './commands/command-context.ts';
import { DirectoryView } from './commands/directory-view.ts';
import { trackUse } from './commands/track-use.ts';
import { type Config, pageOrigins } from './config.ts';
import type { NodeStatus } from './control/control-messages.ts';
import { startControl } from './control/start-control.ts';
import { decodeEvent } from './directory/events.ts';
import { graceStatus } from './directory/grace-queries.ts';
import { directoryModule } from './directory-machine.ts';
import { LostChanges } from './health/lost-changes.ts';
import { networkView } from './health/network-view.ts';
import { ServiceWatch } from './health/service-watch.ts';
import { askStunCounters } from './health/stun-counters.ts';
import { LISTEN_BACKLOG, limitConnections } from './http/connections-max.ts';
import { createApp, type LogSink } from './http/create-app.ts';
import { type HealthOptions, healthRoutes } from './http/health.ts';
import { installersRoutes } from './http/installers-routes.ts';
import { openapiRoute } from './http/openapi.ts';
import { originsRoute } from './http/origins-route.ts';
import { webClient } from './http/web-client.ts';
import { type Allowances, RateLimits } from './limits/rate-limits.ts';
import { LiveSettings } from './live-settings.ts';
import { endedRoute } from './mailbox/ended-route.ts';
import { MailboxChooser } from './mailbox/standby/chooser.ts';
import { TicketIssuer } from './mailbox/ticket-issuer.ts';
import { CutOffWatch } from './neighbours/cut-off-watch.ts';
import { MachineAddresses } from './neighbours/machine-addresses.ts';
import { bytesOf, connectedPeers, FRAME_NODES_MAX, nodeStates } from './node-states.ts';
import { Metrics } from './observability/metrics.ts';
import { listenMetrics, type MetricsListener } from './observability/metrics-listener.ts';
import { logWhenReady } from './observability/ready-log.ts';
import { stunStatus } from './observability/stun-status.ts';
import { openCluster } from './open-cluster.ts';
import { storeServedHost } from './passkey-hosts.ts';
import { notifyRoute } from './push/notify-route.ts';
import { PushSecret } from './push/push-secret.ts';
import { createSignaling, type Signaling } from './signaling/create-signaling.ts';
import { Upgrade } from './upgrade.ts';
import { announceGrace } from './ws/announce-grace.ts';
import { Gateway } from './ws/gateway.ts';
import { createRoute } from './ws/router.ts';
import { websocketRoute } from './ws/websocket-route.ts';

export interface NodeOptions {
  readonly config: Config;
  /** The environment from which `config` was loaded. Reloading the settings and checking other services need the environment. */
  readonly env?: Environment;
  readonly timing?: Partial<ClusterTiming>;
  /** These rate limits replace the defaults. */
  readonly allowances?: Partial<Allowances>;
  /** Tests of older cluster versions set this option, so that the cluster version rises only on `rockpool upgrade finish`. */
  readonly keepsClusterVersion?: boolean;
  /** Log lines go to this sink, or to standard output by default. */
  readonly logSink?: LogSink;
  /** Called when the node stops by itself: after a failed write, on damaged data, or when its peers refuse it. */
  readonly onFatal?: (error: NodeError) => void;
  /** Called when the node is ready for the first time. */
  readonly onReady?: () => void;
}

export interface RunningNode {
  readonly httpPort: number;
  /** The port is 0 if metrics are off. */
  readonly metricsPort: number;
  readonly stunPort: number;
  status(): Promise<NodeStatus>;
  /** Sends clients to the other nodes, closes their sockets and stops all components. */
  stop(): Promise<void>;
}

type Closer = () => Promise<void> | void;

interface Deps {
  readonly settings: LiveSettings;
  readonly app: FastifyInstance;
  readonly cluster: Cluster;
  readonly metrics: Metrics;
  readonly view: DirectoryView;
  readonly commands: CommandContext;
  readonly signaling: Signaling;
  readonly gateway: Gateway;
  readonly apps: AppGateway;
  readonly administration: Administration;
  readonly limits: RateLimits;
  readonly clock: ClusterClock;
  readonly addresses: MachineAddresses;
  readonly pushSecret: PushSecret;
  readonly tickets: TicketIssuer;
  readonly watch: ServiceWatch;
  readonly mailboxes: MailboxChooser;
  readonly lost: LostChanges;
}

/** Starts the node of a data directory. Rejects with NodeError, StunError or a listen error. */
export async function startNode(options: NodeOptions): Promise<RunningNode> {
  const { config } = options;
  const app = createApp(config, options.logSink);
  app.log.info({ version: VERSION, newestClusterVersion: CLUSTER_VERSION }, 'Rockpool starts');
  const settings = new LiveSettings(config, options.env ?? {}, app.log);
  const cluster = await openCluster(config, {
    stateMachine: directoryModule,
    ruleVersion: CLUSTER_VERSION,
    logger: app.log,
    ...(options.timing === undefined ? {} : { timing: options.timing }),
    ...(options.onFatal === undefined ? {} : { onFatal: options.onFatal }),
  });
  const network = networkView(options.env);
  const mailboxes = new MailboxChooser(cluster, app.log);
  const { clusterId } = cluster.identity;
  const watch = new ServiceWatch(settings, clusterId, network, () => mailboxes.services);
  const addresses = new MachineAddresses(new URL(config.publicOrigin).hostname, {
    urls: () => [...settings.config.stunUrls, ...settings.config.turn.urls],
    isSilent: watch.isSilent,
  });
  const deps = compose(options, { app, cluster, settings, mailboxes, watch, addresses });
  const resendHello = () => deps.gateway.greetAnew(cluster.identity.name);
  cluster.onClusterVersion((clusterVersion) => {
    app.log.info({ clusterVersion }, 'the level of the cluster has risen');
    resendHello();
  });
  cluster.nodes.onPeerChange(({ connected }) => {
    if (connected && connectedPeers(cluster).length === 1) deps.gateway.checkSockets();
  });
  const announce = announceGrace(cluster, deps.clock.nowMs, () =>
    deps.gateway.sendToReverseProxy(),
  );
  cluster.onEvent(({ event }) => {
    const decoded = decodeEvent(event);
    if (!decoded.ok || decoded.value.event !== 'graceChanged') return;
    deps.lost.clear();
    announce().catch((err) => app.log.warn({ err }, 'the grace period could not be announced'));
  });
  const closers: Closer[] = [
    () => cluster.stop(),
    deps.clock.start(resendHello),
    addresses.start(cluster, network.addressesOf),
    // Devices ask for the push keys only once per connection, so `hello` is sent again when the keys change.
    deps.pushSecret.start(resendHello),
    new CutOffWatch(cluster, () => {
      deps.gateway.sendToReverseProxy();
      deps.apps.sendToReverseProxy();
    }).start(),
  ];
  try {
    const node = await startServices(deps, closers, options);
    closers.push(watch.start((err) => app.log.warn({ err }, 'the services could not be checked')));
    closers.push(logWhenReady(cluster, app.log, options.onReady).stop);
    await storeServedHost(config).catch((err) => {
      app.log.warn({ err }, 'the host name of the passkeys could not be noted');
    });
    return node;
  } catch (error) {
    await closeAll(closers);
    throw error;
  }
}

function compose(
  options: NodeOptions,
  base: Pick<Deps, 'app' | 'cluster' | 'settings' | 'mailboxes' | 'watch' | 'addresses'>,
): Deps {
  const { app, cluster, settings, addresses } = base;
  const { config } = settings;
  const metrics = new Metrics();
  const clock = new ClusterClock(cluster);
  const { nowMs } = clock;
  const relays = () => relaysOf(base);
  const view = new DirectoryView(cluster, nowMs);
  const party: RelyingParty = { rpId: config.rpId, origins: config.origins };
  const verify = createSignatureVerifier();
  const { clusterId, realm, nodeId, name } = cluster.identity;
  const ids = {
    realm: bytesOf(realm),
    cluster: bytesOf(clusterId),
    node: bytesOf(nodeId),
  };
  const committed = (seconds: number) => metrics.committed(seconds);
  const commands = { cluster, view, party, realm: ids.realm, verify, nowMs, committed };
  const failures = new FailedConnections({
    nowMs,
    hasRelay: () => settings.config.turn.urls.length > 0,
    counted: (relay) => metrics.unconnected(relay),
  });
  const administration = new Administration(commands, app.log, failures);
  const report = administration.reports.receive;
  const lost = new LostChanges(cluster, app.log);
  const signaling = createSignaling({
    cluster,
    view,
    metrics,
    log: app.log,
    nowMs,
    report,
    lost: (message) => lost.receive(message),
    mailbox: base.mailboxes.receive,
  });
  const { hub, pairings } = signaling;
  const limits = new RateLimits(options.allowances);
  const pushSecret = new PushSecret(cluster, config.dataDir, (err) => {
    app.log.debug({ err }, 'the check of the push key failed and will be repeated');
  });
  const tickets = new TicketIssuer(commands, pushSecret);
  const gateway = new Gateway({
    hub,
    pairings,
    route: createRoute(
      { commands, hub, pairings, administration, lost, tickets, nodeId: ids.node, relays },
      limits,
    ),
    log: app.log,
    counters: metrics,
    otherNodes: () =>
      connectedPeers(cluster)
        .slice(0, FRAME_NODES_MAX)
        .map(({ name }) => name),
    trackUse: (user) => trackUse(commands, user),
    deviceActive: ({ user, device }) => view.deviceActive(user, device),
    nowMs,
    clusterVersion: () => cluster.clusterVersion,
    hello: async () => {
      const grace = await view.graceEndMs();
      return {
        ...ids,
        name,
        nodes: nodeStates(cluster),
        stun: addresses.addTo(settings.config.stunUrls),
        rpId: config.rpId,
        moved: config.publicOrigin,
        ...(config.phoneOrigin === undefined ? {} : { phone: config.phoneOrigin }),
        unclaimed: (await view.unclaimed()) ? 1 : 0,
        ...(grace === undefined ? {} : { grace }),
        ...(await settingsForHello(view, config)),
      };
    },
  });
  const apps = composeApps(base, { commands, rooms: signaling.rooms, limits, counters: metrics });
  const forClients = { signaling, gateway, apps, limits, administration, clock, lost };
  return { ...base, metrics, view, commands, pushSecret, tickets, ...forClients };
}

function relaysOf({ settings, addresses }: Pick<Deps, 'settings' | 'addresses'>) {
  const access = settings.relays();
  return { ...access, urls: addresses.addTo(access.urls) };
}

function composeApps(
  { app, settings, addresses }: Pick<Deps, 'app' | 'settings' | 'addresses'>,
  ports: Pick<AppPorts, 'commands' | 'rooms' | 'limits' | 'counters'>,
): AppGateway {
  return new AppGateway({
    ...ports,
    log: app.log,
    origins: () => settings.config.appOrigins ?? [],
    iceServers: () => {
      const { urls, username, credential } = relaysOf({ settings, addresses });
      const turn = { urls, username, credential };
      return { stun: addresses.addTo(settings.config.stunUrls), turn };
    },
  });
}

async function settingsForHello(view: DirectoryView, { publicOrigin, hidesPaperOffer }: Config) {
  const { register, contact, notice } = await view.accountSettings();
  return {
    ...(register !== 'invited' && { register }),
    ...(contact && { contact }),
    ...(notice && { noticeAt: publicOrigin }),
    ...(hidesPaperOffer && { noPaperOffer: 1 as const }),
  };
}

async function startServices(
  deps: Deps,
  closers: Closer[],
  { env, keepsClusterVersion }: NodeOptions,
): Promise<RunningNode> {
  const { settings, app, cluster, metrics, signaling, gateway } = deps;
  const { config } = settings;
  signaling.start();
  closers.push(async () => signaling.stop());
  const background = startBackgroundWork(cluster, deps.clock.nowMs, app.log);
  closers.push(() => background.stop());
  const askPeers = () => deps.administration.peers();
  const setting = () => settings.config.backup.publicKey;
  const key = new ClusterBackupKey({ dataDir: config.dataDir, setting, askPeers });
  const backup = (isEncrypted: boolean) => deps.pushSecret.backup(isEncrypted);
  const backups = startBackups(settings, { cluster, backup, key, log: app.log });
  closers.push(backups.stop);
  const upgrade = new Upgrade({ cluster, backups, log: app.log });
  if (!keepsClusterVersion) upgrade.start();
  closers.push(() => upgrade.stop());
  const stun = await startStun(config, app);
  const stunSinceMs = Date.now();
  if (stun !== undefined) closers.push(() => stun.close());
  const health = { ready: async () => await cluster.ready(), draining: () => gateway.draining };
  metrics.observe({
    ready: async () => !health.draining() && (await health.ready()),
    status: async () => await cluster.status(),
    disk: async () => {
      const freeBytes = await freeBytesAt(config.dataDir);
      return { freeBytes, freeBytesMin: config.disk.freeBytesMin };
    },
    sockets: () => gateway.counts(),
    presence: () => signaling.presenceCounts(),
    stun: async () => stun?.metrics() ?? askStunCounters(env),
    services: () => deps.watch.services,
    grace: () => graceStatus(cluster, deps.clock.nowMs()),
    lostChains: () => deps.lost.status()?.chains ?? 0,
    backup: backups.state,
  });
  const listener = await startMetrics(config, metrics);
  if (listener !== undefined) closers.push(() => listener.close());
  await listenHttp(deps, health);
  gateway.start();
  const stopApps = deps.apps.start(cluster);
  closers.push(async () => {
    gateway.drain();
    stopApps();
    await app.close();
  });
  const status = async (): Promise<NodeStatus> => ({
    ...(await nodeStatus(deps, backups, key)),
    ...(stun === undefined ? {} : { stun: stunStatus(stun, stunSinceMs) }),
  });
  const peers = async () => (await Promise.all([askPeers(), key.learn()]))[0];
  const control = await startControl({ ...deps, log: app.log, status, peers, upgrade });
  closers.push(() => control.close());
  deps.administration.start(control);
  if (config.alertWebhook) closers.push(deps.administration.startAlerts(config));
  let stopped: Promise<void> | undefined;
  return {
    httpPort: (app.server.address() as AddressInfo).port,
    metricsPort: listener?.port ?? 0,
    stunPort: stun?.port ?? 0,
    status,
    stop: () => {
      stopped ??= closeAll(closers);
      return stopped;
    },
  };
}

async function nodeStatus(
  deps: Deps,
  backups: RunningBackups,
  key: ClusterBackupKey,
): Promise<NodeStatus> {
  const { cluster, view, gateway, settings, watch } = deps;
  const grace = await graceStatus(cluster, deps.clock.nowMs());
  const lost = deps.lost.status();
  const [unclaimed, ready] = [await view.unclaimed(), await cluster.ready()];
  const status = await cluster.status();
  const [backup, backupKey] = [backups.state(status), key.current];
  return {
    version: VERSION,
    unclaimed,
    ready,
    pid: process.pid,
    sockets: gateway.counts(),
    cluster: status,
    ...(grace === undefined ? {} : { grace }),
    ...(lost === undefined ? {} : { lost }),
    ...(backup === undefined ? {} : { backup }),
    ...(backupKey === undefined ? {} : { backupKey, isBackupKeyLearned: key.isLearned }),
    stunUrls: settings.config.stunUrls,
    services: watch.services,
  };
}

async function listenHttp(deps: Deps, health: HealthOptions): Promise<void> {
  const { settings, app, cluster, metrics, gateway, limits } = deps;
  const { config } = settings;
  await app.register(healthRoutes, health);
  await app.register(openapiRoute);
  await app.register(originsRoute, {
    origins: config.origins,
    clusterId: cluster.identity.clusterId,
  });
  await websocketRoute(app, {
    gateway,
    apps: deps.apps,
    limits,
    origins: pageOrigins(config),
    addressOf: (request) => deps.addresses.clientAddressOf(request),
    refused: (code) => metrics.refused(code),
  });
  await app.register(notifyRoute, {
    ...deps,
    config,
    addressOf: (request) => deps.addresses.clientAddressOf(request),
    counted: (outcome) => metrics.pushed(outcome),
  });
  deps.tickets.addRoutes(app);
  await app.register(endedRoute, { commands: deps.commands, secret: config.forming.secret });
  await app.register(deps.mailboxes.routes, { secret: config.forming.secret });
  addPrivacyRoute(app, deps.view);
  addAppOriginRoute(app, () => settings.config.appOrigins ?? []);
  await app.register(installersRoutes, {
    place: config.installers,
    limits,
    addressOf: (request) => deps.addresses.clientAddressOf(request),
  });
  await app.register(webClient, { webDir: config.webDir, keptDir: resolve(config.dataDir, 'web') });
  limitConnections(app.server, { log: app.log, refused: () => metrics.connectionRefused() });
  await app.listen({ host: config.http.address, port: config.http.port, backlog: LISTEN_BACKLOG });
}

async function closeAll(closers: readonly Closer[]): Promise<void> {
  for (const close of closers.toReversed()) await close();
}

function startStun(config: Config, app: FastifyInstance): Promise<StunServer | undefined> {
  const { addresses, port, alternatePort, ...switches } = config.stun;
  if (port === 0) return Promise.resolve(undefined);
  const listen = addresses.length === 0 ? {} : { addresses };
  const discovery = alternatePort === undefined ? {} : { alternatePort };
  return startStunServer({ port, ...listen, ...discovery, ...switches, logger: app.log });
}

function startMetrics(config: Config, metrics: Metrics): Promise<MetricsListener | undefined> {
  if (config.metrics.port === 0) return Promise.resolve(undefined);
  return listenMetrics(config.metrics, metrics);
}
