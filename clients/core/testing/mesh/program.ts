// One run of a device's program: the real mesh, logs, synchronization and exchange of blocks, without chains and views.
// Every device is a member from the start.

import { type Bytes, type Head, type Ref, toHex } from '@rockpool/protocol';
import type { Platform } from '../../src/base/ports.ts';
import { ClosableScope } from '../../src/base/scope.ts';
import { RowWriter } from '../../src/base/store/row-writer.ts';
import { Swarm } from '../../src/blocks/files/swarm.ts';
import { Mesh } from '../../src/net/mesh/mesh.ts';
import type { Peer, PeerHandlers } from '../../src/net/mesh/peer.ts';
import { deviceOf, type Position, type StoredRecord } from '../../src/records/logs/device-log.ts';
import { PoolLogs } from '../../src/records/logs/pool-logs.ts';
import { PoolSync } from '../../src/records/sync/pool-sync.ts';
import { open, sign } from './cheap-crypto.ts';
import type { Device, OfferedFile, Surroundings } from './device.ts';
import type { Machine } from './network.ts';
import { platformOf } from './platform.ts';
import type { Client } from './servers.ts';

const PATHS = { stun: [], turn: undefined, relayOnly: false };
const nothing = () => {};

/** The simulated pool is on every screen. */
const IN_USE = {
  need: () => 'inUse' as const,
  keepsIdle: () => false,
  isAsleep: () => false,
  wakeSoon() {},
  whileOpen: (_: unknown, work: () => Promise<void>) => work(),
};

export class Program implements Client {
  readonly owner: Device;
  readonly user: Ref;
  readonly device: Bytes;
  readonly machine: Machine;
  readonly mesh: Mesh;
  readonly logs: PoolLogs;
  readonly swarm: Swarm;
  /** The connected devices, by id. A direct connection counts before a circuit. */
  readonly peers = new Map<string, Peer>();
  isServerOnline = false;
  isLoaded = false;
  readonly #world: Surroundings;
  readonly #pool: string;
  readonly #head: Head;
  readonly #platform: Platform;
  readonly #sync: PoolSync;
  readonly #open = new Set<Peer>();
  #isRunning = true;

  constructor(owner: Device, world: Surroundings) {
    this.owner = owner;
    this.user = owner.user;
    this.device = owner.device;
    this.machine = owner.machine;
    this.#world = world;
    this.#pool = toHex(world.pool[1]);
    this.#head = [0, world.pool[1]];
    const platform = platformOf(owner, world.network, () => this.#isRunning);
    this.#platform = platform;
    const writer = new RowWriter(platform.store);
    this.logs = this.#createLogs(writer);
    const scope = new ClosableScope(platform);
    this.#sync = new PoolSync({
      scope,
      clock: scope,
      log: this.logs,
      sentTo: async (_, records) => records,
      refreshChains: async () => {},
      isAuthor: () => false,
      onStored: nothing,
      onStoreFailed: () => {
        throw new Error('received records could not be stored');
      },
    });
    const events = { onChanged: nothing, onDownloaded: nothing, onSent: nothing };
    this.swarm = new Swarm({ platform, writer, isOwnPool: () => false, ...events });
    this.mesh = this.#createMesh();
  }

  async start(): Promise<void> {
    await Promise.all([this.logs.load(), this.swarm.load()]);
    if (!this.#isRunning) return;
    this.isLoaded = true;
    for (const file of this.#world.files) if (this.holds(file.position)) this.addOffer(file);
    this.#world.servers.add(this);
  }

  stop(isPowerLost: boolean): void {
    if (!isPowerLost) this.mesh.stop();
    this.#isRunning = false;
    this.#world.servers.remove(this, isPowerLost);
    for (const connection of [...this.#world.network.connections.values()]) {
      if (connection.machine === this.machine) connection.losePower();
    }
  }

  holds([logKey, seq]: Position): boolean {
    return seq < (this.logs.log(logKey)?.length ?? 0);
  }

  /** Calls `onStored` before any other device can have the record. */
  async write(text: string, onStored: (record: StoredRecord) => void): Promise<void> {
    const record = await this.logs.writer.write('text', { v: 1, text });
    onStored(record);
    this.#sync.onWritten([record.logKey]);
  }

  /** Stores a file and serves it. Resolves with its root. */
  async share(content: Bytes): Promise<Bytes> {
    const file = await this.swarm.importFile({
      name: 'file',
      mediaType: '',
      size: content.length,
      read: async (offset, length) => content.slice(offset, offset + length),
    });
    await this.swarm.shareFile([this.#pool], file);
    return file.root;
  }

  addOffer({ root, content: { length: size }, wantedBy }: OfferedFile): void {
    const pool = this.#pool;
    void this.swarm.addOffer({
      audience: pool,
      root,
      size,
      ...(!wantedBy && { automaticIn: pool }),
    });
    if (wantedBy?.has(this.owner)) void this.swarm.fetch(pool, root, size);
  }

  #createLogs(writer: RowWriter): PoolLogs {
    const { pool, devices, files } = this.#world;
    const context = {
      pool: pool[1],
      headAt: () => pool[1],
      joinedSeq: () => 0,
      mayGrow: () => true,
    };
    return new PoolLogs({
      platform: this.#platform,
      writer,
      pool: pool[1],
      self: this.device,
      sign: async (message) => sign(this.owner.sign, message),
      citedHead: () => this.#head,
      recordContext: () => context,
      readChainEnds: () => false,
      chainEndOf: () => undefined,
      mayRule: () => false,
      chainLeavesTo: () => false,
      removalOf: () => undefined,
      formerOf: () => undefined,
      isRenewedTwice: () => false,
      isFormerSelf: () => false,
      onEndsChanged: nothing,
      onEndsFailed: nothing,
      signingPoint: (device) => devices.get(toHex(device))?.sign,
      userOf: (device) => toHex(device),
      isByOwner: () => false,
      hasStart: () => false,
      onWriteFailed: () => {
        throw new Error('a record could not be stored');
      },
      isExpired: () => false,
      isWithheld: () => false,
      isPrivate: () => false,
      isClockRight: () => true,
      lengthElsewhere: () => 0,
      onStored: ({ logKey, header }) => {
        if (deviceOf(logKey) !== this.owner.id) this.#world.onDelivered(this.owner);
        const file = files.find(
          ({ position }) => position[0] === logKey && position[1] === header.seq,
        );
        if (file !== undefined) this.addOffer(file);
      },
      onWritten: (logKey) => this.#sync.onWritten([logKey]),
      onShortened: (log) => this.#sync.requestLost(log),
      onEarly: nothing,
      onEarlyRemoved: nothing,
      onRead: nothing,
      onRemoved: nothing,
      onReplaced: nothing,
      onCut: nothing,
      onAwaitedChanged: nothing,
    });
  }

  #createMesh(): Mesh {
    const { devices, servers } = this.#world;
    const { owner } = this;
    const self = {
      device: owner.device,
      sign: async (message: Bytes) => sign(owner.sign, message),
      open: async (encrypted: Bytes, info: Bytes) => open(owner.ecdh, encrypted, info),
    };
    return new Mesh({
      platform: this.#platform,
      self: () => (this.#isRunning ? self : undefined),
      device: (_, id) => devices.get(id),
      awaitedDevices: () => [],
      ...IN_USE,
      stalledFiles: () => this.swarm.stalledRoots(this.#pool),
      servesFile: (_, root) => this.swarm.servesRoot(this.#pool, root),
      pendingChainReads: async () => {},
      refreshChains: async () => {},
      poolHead: () => this.#head,
      paths: () => PATHS,
      lacksRelay: false,
      relayQuota: {
        get mayRelay() {
          return owner.mayRelay;
        },
        add: nothing,
      },
      isServerOnline: () => this.isServerOnline,
      sendSignal: async (_, to, body) => {
        const recipient = devices.get(toHex(to));
        if (recipient !== undefined) servers.signal(this, recipient.machine, body);
      },
      onPeer: (peer) => this.#addPeer(peer),
      onChanged: nothing,
    });
  }

  #listPeer(id: string): void {
    const open = [...this.#open].filter(({ device }) => device === id);
    const peer = open.find(({ through }) => through === undefined) ?? open.at(-1);
    if (peer === undefined) this.peers.delete(id);
    else this.peers.set(id, peer);
  }

  #addPeer(peer: Peer): PeerHandlers {
    const sync = this.#sync;
    const { exchange } = this.swarm;
    this.#open.add(peer);
    this.#listPeer(peer.device);
    sync.addPeer(peer);
    exchange.addPeer(peer);
    return {
      onFrame: (frame, via) => {
        this.#world.onFrame(this.owner, peer.device, frame);
        if (!sync.onFrame(peer, frame)) exchange.onFrame(peer, frame, via);
      },
      onBulk: (frame) => {
        this.#world.onBlockBytes(this.owner, frame.length);
        exchange.onBulk(peer, frame);
      },
      onBulkOpen: () => exchange.onBulkReady(peer),
      onBulkDrained: () => exchange.onDrained(peer),
      onExtraClosed: (connection) => exchange.onExtraClosed(peer, connection),
      onControlDrained: () => sync.onDrained(peer),
      onClosed: () => {
        this.#open.delete(peer);
        this.#listPeer(peer.device);
        sync.removePeer(peer);
        exchange.removePeer(peer);
      },
    };
  }
}
