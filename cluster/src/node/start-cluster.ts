// Starts one node: verifies its store, restores every group, and begins to listen. The only file that creates
// and connects all components.

import type { KeyValueStore, LastBatch } from '@rockpool/storage';
import type { RaftLimits } from '../core/types.ts';
import type { AppliedEntry } from '../driver/apply-commands.ts';
import { Driver } from '../driver/driver.ts';
import { Places } from '../driver/places.ts';
import { ByteReader, toHex } from '../format/bytes.ts';
import { FRAME_KIND, type PeerFrame } from '../format/peer-frame.ts';
import type { Hello } from '../format/peer-payload.ts';
import { KEY_KIND } from '../format/store-key.ts';
import { MemberServer } from '../forming/member-server.ts';
import { MovedPeers } from '../forming/moved-peers.ts';
import { JoinServer } from '../joining/join-server.ts';
import { type Machine, THIS_MACHINE, type Transport } from '../machine.ts';
import { FIRST_CLUSTER_VERSION, type MemberNode } from '../meta/meta-records.ts';
import { MetaState } from '../meta/meta-state.ts';
import { META_GROUP } from '../meta/slot-groups.ts';
import { NodeError, type NodeErrorCode } from '../node-error.ts';
import { type ClusterTiming, DEFAULT_TIMING, type StartOptions } from '../options.ts';
import type { NodeKey } from '../peer/node-key.ts';
import { FORM_PROTOCOL } from '../peer/peer-listener.ts';
import type { PeerPorts } from '../peer/peer-ports.ts';
import { PeerStoreStates } from '../peer/peer-store-states.ts';
import { LogStore } from '../store/log-store.ts';
import { Scrubber } from '../store/scrubber.ts';
import { ClusterNode, NodeListeners } from './cluster-node.ts';
import type { DiskWatch } from './disk-watch.ts';
import { groupLimits } from './group-limits.ts';
import { KeyRenewal } from './key-renewal.ts';
import { listenAddressOf } from './listen-address.ts';
import { loadMembers } from './load-members.ts';
import { type NodeFile, readNodeFiles } from './node-files.ts';
import { NodeReports } from './node-reports.ts';
import { openOnDisk } from './open-on-disk.ts';
import { PeerGreetings } from './peer-greetings.ts';
import { CLUSTER_VERSION_AWAY_MS, VersionRise } from './version-rise.ts';

/**
 * The store lacks votes or entries that other nodes have seen acknowledged; a restart would not bring them
 * back.
 */
const DATA_LOSS_CODES: ReadonlySet<NodeErrorCode> = new Set(['PEER_INCARNATION', 'STORE_BEHIND']);

/** Starts the node of a data directory. Rejects with NodeError. */
export async function startCluster(options: StartOptions): Promise<ClusterNode> {
  const { file, key } = await readNodeFiles(options.dataDir);
  const onDisk = await openOnDisk(options);
  const deps = { options, file, key, ...onDisk, machine: THIS_MACHINE };
  const { cluster } = await startNode(deps);
  return cluster;
}

export interface NodeDeps {
  readonly options: StartOptions;
  readonly file: NodeFile;
  readonly key: NodeKey;
  /** An open database; closed when the node stops or fails to start. */
  readonly database: KeyValueStore;
  /** The file with the number of the newest batch, if any; closed together with the database. */
  readonly last?: LastBatch;
  readonly disk?: DiskWatch;
  readonly machine: Machine;
  readonly limits?: Partial<RaftLimits>;
  readonly snapshotChunkBytes?: number;
}

export interface StartedNode {
  readonly cluster: ClusterNode;
  readonly driver: Driver;
  readonly meta: MetaState;
}

/** Starts a node with the given system functions. Rejects with NodeError. */
export async function startNode(deps: NodeDeps): Promise<StartedNode> {
  const { database, last, machine, key } = deps;
  const starting = new NodeStart(deps);
  try {
    const onPoison = (error: NodeError) => starting.fatal(error);
    const { after } = machine.clock;
    const noted = last === undefined ? {} : { last };
    const { indexedPrefixes = [] } = deps.options.stateMachine;
    const store = await LogStore.open(database, { onPoison, after, ...noted, indexedPrefixes });
    const started = await starting.run(store, key);
    starting.scrub(database);
    starting.findMovedPeers(started.cluster);
    return started;
  } catch (error) {
    await starting.abandon();
    await database.close();
    await last?.close();
    throw error;
  }
}

class NodeStart {
  readonly #deps: NodeDeps;
  readonly #options: StartOptions;
  readonly #file: NodeFile;
  readonly #machine: Machine;
  readonly #limitsGiven: Partial<RaftLimits>;
  readonly #bootId: string;
  readonly #peers = new PeerStoreStates({
    remember: (nodeId, state, isNewBoot) => this.#store?.rememberPeer(nodeId, state, isNewBoot),
    behind: (nodeId, state, known) => {
      const fields = { code: 'PEER_INCARNATION', node: nodeId, heard: state, known };
      const { logger } = this.#options;
      logger.error(fields, 'a node lost data that it had acknowledged; its messages are ignored');
    },
  });
  readonly #joinServer: JoinServer;
  readonly #memberServer: MemberServer;
  readonly #movedPeers: MovedPeers;
  readonly #listeners = new NodeListeners();
  #cluster: ClusterNode | undefined;
  #store: LogStore | undefined;
  #driver: Driver | undefined;
  #versionRise: VersionRise | undefined;
  #keys: KeyRenewal | undefined;
  #transport: Transport | undefined;
  #scrubber: Scrubber | undefined;
  #condemning: Promise<void> | undefined;
  #stopping: Promise<void> | undefined;

  constructor(deps: NodeDeps) {
    const { options, file, machine, limits = {} } = deps;
    this.#deps = deps;
    this.#options = options;
    this.#file = file;
    this.#machine = machine;
    this.#limitsGiven = limits;
    this.#bootId = toHex(machine.randomBytes(8));
    const { logger } = options;
    this.#joinServer = new JoinServer({ logger, machine, members: () => this.#cluster?.members });
    const { secret } = options;
    this.#memberServer = new MemberServer({ logger, secret, node: () => this.#cluster });
    this.#movedPeers = new MovedPeers(options);
  }

  async run(store: LogStore, key: NodeKey): Promise<StartedNode> {
    const { meta, self } = await this.#loadMeta(store);
    this.#store = store;
    const places = this.#placesOf(meta, self);
    const greetings = this.#greetingsOf(meta, self, places);
    const transport = this.#machine.makeTransport(this.#peerPorts(store, meta, self, greetings));
    this.#transport = transport;
    const driver: Driver = new Driver({
      ...this.#driverPorts(store, meta, transport),
      places,
      departed: (nodeId) => reports.departed(nodeId),
      proposeTarget: (target) => reports.voterTarget(target),
    });
    this.#driver = driver;
    const { logger, dataDir } = this.#options;
    const { clock } = this.#machine;
    const isStopped = () => this.#stopping !== undefined;
    const { submissions } = driver;
    const versionRise = new VersionRise({
      self: self.id,
      newest: this.#newestClusterVersion,
      awayMs: this.#options.clusterVersionAwayMs ?? CLUSTER_VERSION_AWAY_MS,
      voters: () => driver.member(META_GROUP)?.raft.status().configuration.voters ?? [],
      meta,
      submissions,
      transport,
      clock,
    });
    this.#versionRise = versionRise;
    const reports = new NodeReports({ submissions, logger, clock, isStopped });
    this.#keys = new KeyRenewal({ self: self.id, key, dataDir, meta, reports });
    const { groups, commitAtStart, members } = await loadMembers({
      store,
      meta,
      machine: this.#options.stateMachine,
      newestClusterVersion: this.#newestClusterVersion,
      hooks: driver,
      timing: this.#timing(),
      limits: groupLimits(this.#options.retention, this.#limitsGiven),
      drawSeed: () => new ByteReader(this.#machine.randomBytes(4)).u32(),
    });
    const address = listenAddressOf(self, this.#options);
    const port = await transport.start(address);
    const host = address.host.includes(':') ? `[${address.host}]` : address.host;
    this.#follow(meta, greetings);
    driver.start(members);
    this.#clearLeftovers(store, groups);
    this.#keys.finishInBackground();
    void reports.announce(self, this.#options.peerAddress);
    if (this.#deps.disk !== undefined) reports.watch(this.#deps.disk, self.id, meta);
    this.#cluster = new ClusterNode({
      identity: store.identity,
      meta,
      store,
      driver,
      transport,
      groups,
      commitAtStart,
      listenAddress: `${host}:${port}`,
      places,
      bootOf: (nodeId) => this.#peers.bootOf(nodeId),
      isBehind: (nodeId) => this.#peers.isBehind(nodeId),
      listeners: this.#listeners,
      versionRise,
      keys: this.#keys,
      clock,
      issueJoinSecret: () => this.#joinServer.issueSecret(),
      isStopped,
      stop: () => this.stop(),
    });
    return { cluster: this.#cluster, driver, meta };
  }

  #follow(meta: MetaState, greetings: PeerGreetings): void {
    meta.onNodesChanged(() => {
      greetings.listChanged();
      this.#listeners.nodes.emit();
    });
    meta.onClusterVersionChanged(() => this.#listeners.clusterVersion.emit(meta.clusterVersion));
  }

  #placesOf(meta: MetaState, self: MemberNode): Places {
    return new Places({
      self: self.id,
      own: this.#options.place ?? {},
      addressOf: (nodeId) => meta.node(nodeId)?.peerAddress,
      bootOf: (nodeId) => this.#peers.bootOf(nodeId),
    });
  }

  #greetingsOf(meta: MetaState, self: MemberNode, places: Places): PeerGreetings {
    return new PeerGreetings({
      options: this.#options,
      meta,
      places,
      clock: this.#machine.clock,
      hello: () => this.#hello(self),
      transport: () => (this.#stopping === undefined ? this.#transport : undefined),
      placed: () => this.#listeners.nodes.emit(),
    });
  }

  findMovedPeers(cluster: ClusterNode): void {
    this.#movedPeers.search(() => cluster.status()).catch((error) => this.fatal(error));
  }

  scrub(database: KeyValueStore): void {
    if (this.#stopping !== undefined) return;
    const { after } = this.#machine.clock;
    this.#scrubber = new Scrubber(database, (error) => this.fatal(error), { after });
    this.#scrubber.start();
  }

  /** A broken invariant crashes the process; a coded failure stops this node and calls onFatal. */
  fatal(error: unknown): void {
    if (this.#stopping !== undefined) return;
    const { logger, onFatal } = this.#options;
    if (error instanceof NodeError && DATA_LOSS_CODES.has(error.code)) {
      // If this write fails too, the peers refuse the node at its next start.
      this.#condemning = this.#deps.last?.condemn().catch(() => {});
    }
    this.#stopping = this.#stop();
    const stopped = this.#stopping;
    if (!(error instanceof NodeError)) {
      this.#machine.crash(error);
      return;
    }
    logger.error({ code: error.code }, `this node stops: ${error.message}`);
    const report = () => onFatal?.(error);
    // Stopping may fail as well, because the store may be the cause.
    stopped.then(report, report);
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#handOverAndStop();
    return this.#stopping;
  }

  /** Stops everything that was started before the start failed. */
  async abandon(): Promise<void> {
    this.#stopping ??= Promise.resolve();
    await this.#driver?.stop();
    await this.#deps.disk?.stop();
    await this.#transport?.stop();
  }

  async #handOverAndStop(): Promise<void> {
    await this.#driver?.handOver();
    await this.#stop();
  }

  async #stop(): Promise<void> {
    this.#movedPeers.stop();
    await this.#driver?.stop();
    await this.#deps.disk?.stop();
    await this.#transport?.stop();
    await this.#scrubber?.stop();
    try {
      await this.#store?.close();
    } finally {
      await this.#condemning;
      await this.#deps.last?.close();
    }
  }

  async #loadMeta(store: LogStore): Promise<{ meta: MetaState; self: MemberNode }> {
    const { nodeId, clusterId } = store.identity;
    if (nodeId !== this.#file.nodeId || clusterId !== this.#file.clusterId) {
      throw new NodeError('STORE_FOREIGN', this.#options.dataDir);
    }
    for (const [id, payload] of await store.loadAll(KEY_KIND.peer)) {
      this.#peers.restore(toHex(id), payload);
    }
    const meta = new MetaState(
      await store.loadAll(KEY_KIND.clusterRow),
      this.#newestClusterVersion,
    );
    const self = meta.node(nodeId);
    if (self === undefined || self.incarnation !== store.identity.incarnation) {
      throw new NodeError('STORE_FOREIGN', 'The list of nodes names another store for this node.');
    }
    return { meta, self };
  }

  /** Deletes rows of a snapshot whose transfer was interrupted by a stop. */
  #clearLeftovers(store: LogStore, groups: readonly number[]): void {
    for (const group of groups) store.clearInactiveSide(group).catch((error) => this.fatal(error));
  }

  #driverPorts(store: LogStore, meta: MetaState, transport: Transport) {
    const { logger } = this.#options;
    return {
      self: this.#file.nodeId,
      clock: this.#machine.clock,
      logger,
      clientId: this.#machine.randomBytes(16),
      ruleVersion: () => meta.clusterVersion,
      tableEpoch: meta.slotTable.epoch,
      tickMs: this.#timing().tickMs,
      heartbeatTicks: this.#timing().heartbeatTicks,
      electionTicks: this.#timing().electionTicks,
      snapshotChunkBytes: this.#deps.snapshotChunkBytes,
      send: (nodeId: string, kind: PeerFrame['kind'], payload: Uint8Array) =>
        transport.send(nodeId, kind, payload),
      isConnected: (nodeId: string) => transport.isConnected(nodeId),
      applied: (entries: readonly AppliedEntry[]) => this.#applied(entries),
      snapshotRows: (group: number) => store.snapshotRows(group),
      replaced: (group: number) => this.#listeners.replaced.emit(group),
      leadership: (group: number, leader: boolean) =>
        this.#listeners.leadership.emit(group, leader),
      nodes: () => meta,
      fatal: (error: unknown) => this.fatal(error),
    };
  }

  #peerPorts(
    store: LogStore,
    meta: MetaState,
    self: MemberNode,
    greetings: PeerGreetings,
  ): PeerPorts {
    const { known, addresses } = greetings;
    const { addressOf, logger, peerAddresses } = this.#options;
    return {
      self,
      clusterId: this.#file.clusterId,
      hello: () => this.#hello(self),
      key: () => (this.#keys ?? this.#deps).key,
      logger,
      members: known.all,
      member: known.byId,
      memberByFingerprint: known.byFingerprint,
      formerMember: (fingerprint) => meta.formerId(fingerprint),
      onJoining: (socket) =>
        (socket.alpnProtocol === FORM_PROTOCOL ? this.#memberServer : this.#joinServer).handle(
          socket,
        ),
      addressOf: addressOf ?? ((node) => peerAddresses?.get(node.name) ?? addresses.of(node)),
      foundAt: (nodeId) => this.#movedPeers.addressOf(nodeId),
      header: (receiver) => ({
        clusterId: this.#file.clusterId,
        sender: self.id,
        incarnation: self.incarnation,
        bootNumber: store.identity.bootNumber,
        bootId: this.#bootId,
        bootBatch: store.bootBatch,
        batch: store.durableBatch,
        receiver,
        clockMs: this.#machine.clock.nowMs(),
      }),
      admit: (nodeId, claim) => this.#peers.admit(nodeId, claim),
      onHello: (nodeId, hello) => {
        this.#versionRise?.heard(nodeId, hello.level);
        greetings.heardHello(nodeId, hello);
      },
      onFrame: (frame) => {
        const { kind, sender, payload } = frame;
        this.#driver?.observeClock(frame);
        if (kind === FRAME_KIND.introduction) greetings.heardIntroduction(frame);
        else if (kind !== FRAME_KIND.application) this.#driver?.received(frame);
        else if (meta.node(sender) !== undefined) this.#listeners.message.emit(sender, payload);
      },
      onPeerChange: (nodeId) => {
        this.#versionRise?.connectionChanged(nodeId);
        const connected = this.#transport?.isConnected(nodeId) ?? false;
        logger.info(
          { node: known.byId(nodeId)?.name, connected },
          connected ? 'connected to a peer' : 'not connected to a peer any more',
        );
        if (connected) greetings.connected(nodeId);
        if (connected) this.#driver?.peerConnected();
        this.#listeners.peer.emit(nodeId);
      },
      onLost: (nodeId) => this.#driver?.peerLost(nodeId),
      onRefused: (error) => this.fatal(error),
    };
  }

  #hello(self: MemberNode): Hello {
    const peerAddress = this.#options.peerAddress ?? self.peerAddress;
    return { level: this.#newestClusterVersion, peerAddress };
  }

  /** Events are emitted later, so that the submitting caller gets its reply first. */
  #applied(entries: readonly AppliedEntry[]): void {
    if (entries.every(({ events }) => events.length === 0)) return;
    this.#machine.clock.soon(() => this.#emitEvents(entries));
  }

  #emitEvents(entries: readonly AppliedEntry[]): void {
    for (const { entry, command, events } of entries) {
      if (command === undefined) continue;
      const { group, index } = entry;
      const { slot } = command;
      for (const event of events) this.#listeners.event.emit({ group, slot, index, event });
    }
  }

  get #newestClusterVersion(): number {
    return this.#options.ruleVersion ?? FIRST_CLUSTER_VERSION;
  }

  #timing(): ClusterTiming {
    return { ...DEFAULT_TIMING, ...this.#options.timing };
  }
}
