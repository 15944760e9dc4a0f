// Devices with a shared folder in this process: real directories and signatures, and a network and stores in memory.

import { generateKeyPairSync, type KeyObject, randomBytes, sign, verify } from 'node:crypto';
import {
  cpSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type LivePeer,
  Log,
  MemoryStore,
  type NetworkPort,
  type ProgramTopic,
  type ProgramTopicDeps,
  type StorePort,
} from '@rockpool/client-core';
import { type Bytes, encodeCbor, toHex } from '@rockpool/protocol';
import type { FolderDefinition } from '@rockpool/protocol/live';
import { until } from '@rockpool/system/testing';
import { TransferLimits } from '../../src/features/limits/transfer-limits.ts';
import type { Folder } from '../../src/features/shared-folders/folder.ts';
import { stateOf } from '../../src/features/shared-folders/folder-facts.ts';
import type { Timing } from '../../src/features/shared-folders/limits.ts';
import { type Joining, SharedFolders } from '../../src/features/shared-folders/shared-folders.ts';
import { Tree } from '../../src/features/shared-folders/tree.ts';
import { waitingClock } from './waiting-clock.ts';

const POOL = new Uint8Array(32).fill(9);
export const TIMING: Timing = {
  gatherMs: 2,
  settleMs: 12,
  restMs: 2,
  deletionQuietMs: 15,
  retryMs: 30_000,
  markerMs: 20,
  burstGapMs: 1_000,
  lastingMs: 100,
  recallMs: 1_000,
  bundleMs: 10,
};

/** By path: the text of a file, with `*` if it is executable; `/` for a folder; `-> target` for a link. */
export function treeOf(root: string, folder = ''): Record<string, string> {
  const tree: Record<string, string> = {};
  for (const name of readdirSync(join(root, folder)).sort()) {
    const path = join(folder, name);
    const stat = lstatSync(join(root, path));
    if (name === '.rockpool') continue;
    if (stat.isDirectory()) Object.assign(tree, { [path]: '/' }, treeOf(root, path));
    else if (stat.isSymbolicLink()) tree[path] = `-> ${readlinkSync(join(root, path))}`;
    else tree[path] = readFileSync(join(root, path), 'latin1') + (stat.mode & 0o100 ? '*' : '');
  }
  return tree;
}

export class TestDevice {
  id: string;
  readonly user: Bytes;
  readonly root: string;
  /** By id, the former ones too. */
  readonly publicKeys = new Map<string, KeyObject>();
  readonly peers = new Map<string, LivePeer>();
  announcement: Bytes | undefined;
  topic: ProgramTopic | undefined;
  limits: TransferLimits | undefined;
  readonly limitsClock = waitingClock();
  isRemoved = false;
  hasExpired = false;
  /** The pool was this device's private chat until the other's person joined. */
  thirdPerson: TestDevice | undefined;
  /** As if no server had corrected it. */
  clockAheadMs = 0;
  /** Of content and batches. */
  receivedBytes = 0;
  freeBytes: number | undefined;
  /** The next write to the store stops the agent. */
  isStoreFull = false;
  onTurnEnded = () => {};
  /** Runs before each call of the file system, and may name another path. */
  onDisk = (path: string) => path;
  /** Changes a frame of content on its way to this device. */
  onBulk = (_frame: Buffer) => {};
  readonly #network: TestNetwork;
  #privateKey: KeyObject;
  #store = new MemoryStore();
  #running: { folders: SharedFolders; isKilled: boolean } | undefined;

  constructor(network: TestNetwork, number: number) {
    this.#network = network;
    this.user = new Uint8Array(32).fill(number + 1);
    this.id = toHex(this.user);
    this.root = join(network.directory, `device${number}`);
    this.#privateKey = this.#drawKeys();
    mkdirSync(this.root);
  }

  get folders(): SharedFolders {
    if (this.#running === undefined) throw new Error('the device does not run');
    return this.#running.folders;
  }

  get folder(): Folder {
    const [folder] = this.folders.joined.values();
    if (folder === undefined) throw new Error('the device has no folder');
    return folder;
  }

  get state() {
    return stateOf(this.folders, this.folder);
  }

  get isRunning(): boolean {
    return this.#running?.isKilled === false;
  }

  get isStopped(): boolean {
    return this.#running === undefined;
  }

  get hasFolder(): boolean {
    return this.isRunning && this.folders.joined.size > 0;
  }

  at(path: string): string {
    return join(this.root, path);
  }

  write(path: string, content: string | Bytes): void {
    mkdirSync(dirname(this.at(path)), { recursive: true });
    writeFileSync(this.at(path), content);
  }

  /** Undefined if it changes while it is read. */
  tree(): Record<string, string> | undefined {
    try {
      return treeOf(this.root);
    } catch {
      return undefined;
    }
  }

  async start(): Promise<void> {
    await this.stop();
    const life = { isKilled: false };
    const requireAlive = () => {
      if (life.isKilled) throw Object.assign(new Error('killed'), { code: 'EIO', syscall: 'any' });
    };
    const store: StorePort = {
      get: (key) => this.#store.get(key),
      getSync: (key) => this.#store.getSync(key),
      list: (prefix) => this.#store.list(prefix),
      write: async (rows) => {
        await sleep(0);
        life.isKilled ||= this.isStoreFull;
        requireAlive();
        await this.#store.write(rows);
      },
    };
    const openTree = (root: string, writer: number) => {
      const tree = new Tree(root, writer);
      const [at, freeBytes] = [tree.at.bind(tree), tree.freeBytes.bind(tree)];
      tree.freeBytes = () => this.freeBytes ?? freeBytes();
      tree.at = (path) => {
        const named = life.isKilled ? path : this.onDisk(path);
        requireAlive();
        return at(named);
      };
      return tree;
    };
    const network = {} as NetworkPort;
    const transferLimits = await TransferLimits.load({ clock: this.limitsClock, network, store });
    const dataDirectory = join(this.#network.directory, 'data');
    const folders = await SharedFolders.load({
      store,
      dataDirectory,
      timing: this.#network.timing,
      openTree,
      transferLimits,
    });
    folders.onChanged = () => this.onTurnEnded();
    this.#running = Object.assign(life, { folders });
    this.limits = transferLimits;
    this.topic = folders.topics.folders(this.#host());
    for (const other of this.#network.devices) this.topic.onAnnounced(other.id);
  }

  /** From now on, it can use neither its disk nor its store. */
  kill(): void {
    if (this.#running !== undefined) this.#running.isKilled = true;
  }

  async stop(): Promise<void> {
    this.kill();
    for (const other of this.#network.devices) this.#network.cut(this, other);
    this.limits?.stop();
    await this.#running?.folders.close();
    this.#running = undefined;
    this.topic = undefined;
  }

  /** It goes on under a new id, and its former keys have expired. */
  async renewKeys(): Promise<void> {
    await this.stop();
    const former = this.id;
    this.id = toHex(randomBytes(32));
    this.#privateKey = this.#drawKeys();
    for (const other of this.#network.devices) other.topic?.onAnnounced(former);
    await this.start();
  }

  get store(): MemoryStore {
    return this.#store;
  }

  /** Returns the function that puts the store back as it is now, while the device is stopped. */
  async backUpStore(): Promise<() => Promise<void>> {
    const rows = await this.#store.list('');
    return () => {
      this.#store = new MemoryStore();
      return this.#store.write(rows);
    };
  }

  /** The same for the directory. With `over`, the copy is written over what is there. */
  backUpDirectory(): (how?: 'over') => void {
    const copy = mkdtempSync(`${this.root}.backup`);
    const options = { recursive: true, preserveTimestamps: true, verbatimSymlinks: true };
    cpSync(this.root, copy, options);
    return (how) => {
      if (how !== 'over') rmSync(this.root, { recursive: true, force: true });
      mkdirSync(this.root, { recursive: true });
      for (const [path, text] of Object.entries(treeOf(copy))) {
        const stat = lstatSync(this.at(path), { throwIfNoEntry: false });
        if (text !== '/' || !stat?.isDirectory())
          rmSync(this.at(path), { recursive: true, force: true });
        if (text === '/') mkdirSync(this.at(path), { recursive: true });
      }
      cpSync(copy, this.root, options);
    };
  }

  async join(more: Partial<Joining> = {}): Promise<void> {
    const { definition } = this.#network;
    const usual = { isReadOnly: false, wanted: [''], binBytes: 2 ** 30 };
    await this.folders.join({ pool: toHex(POOL), definition, root: this.root, ...usual, ...more });
  }

  #drawKeys(): KeyObject {
    const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    this.publicKeys.set(this.id, publicKey);
    return privateKey;
  }

  #host(): ProgramTopicDeps {
    const network = this.#network;
    const find = (id: string) => network.deviceWith(id);
    const knownDevice = (id: string) => {
      const user = find(id)?.user;
      const device = Buffer.from(id, 'hex');
      return (
        user && {
          user: [0, user] as const,
          device,
          sign: device,
          ecdh: device,
          kind: 'desktop' as const,
        }
      );
    };
    const format = { dsaEncoding: 'ieee-p1363' } as const;
    const host = {
      log: new Log(undefined, 'test'),
      pool: POOL,
      self: this.id,
      peers: this.peers,
      crypto: {
        verifyP256: async (point, message, signature) => {
          const key = find(toHex(point))?.publicKeys.get(toHex(point));
          return key !== undefined && verify('sha256', message, { key, ...format }, signature);
        },
      },
      sign: async (message) => sign('sha256', message, { key: this.#privateKey, ...format }),
      knownDevice,
      device: (id) => {
        const it = find(id);
        return it?.id !== id || it.isRemoved || it.hasExpired ? undefined : knownDevice(id);
      },
      describe: (id) => ({
        ...{ id: find(id)?.id ?? id, name: `device ${find(id)?.user[0]}`, person: 'Ada' },
        isRemoved: find(id)?.isRemoved ?? true,
      }),
      serverMs: () => Date.now() + this.clockAheadMs,
      isClockRight: () => this.clockAheadMs === 0,
      isOnline: () => true,
      isReachable: (id) => find(id)?.isRunning === true,
      isBlocked: () => false,
      isNewToChat: (id) => id === this.thirdPerson?.id,
      onWantedChanged: () => {},
      send: (peer, frame) =>
        network.deliver(this, peer, (to, from) => to.topic?.onFrame(from, encodeCbor(frame))),
      files: (peer) => ({
        ...{ bulkOpen: true, bulkBufferedBytes: 0, send: () => false },
        sendBulk: (frame) => {
          const copy = Buffer.from(frame);
          return network.deliver(this, peer, (to, from) => {
            to.receivedBytes += copy.length;
            to.onBulk(copy);
            to.topic?.onBulk(from, copy);
          });
        },
      }),
      announce: (body) => {
        this.announcement = body;
        for (const other of network.devices) setImmediate(() => other.topic?.onAnnounced(this.id));
      },
      announced: () =>
        new Map(
          network.devices.flatMap((it) =>
            it !== this && it.announcement ? [[it.id, it.announcement]] : [],
          ),
        ),
    } satisfies Partial<ProgramTopicDeps>;
    return host as unknown as ProgramTopicDeps;
  }
}

export class TestNetwork {
  readonly directory: string;
  readonly devices: TestDevice[] = [];
  definition: FolderDefinition = { name: 'Test', nonce: new Uint8Array(16) };
  timing = TIMING;
  onDelivered = (_to: TestDevice) => {};

  constructor(directory: string) {
    this.directory = directory;
  }

  /** A running device that has joined nothing. */
  async add(): Promise<TestDevice> {
    const device = new TestDevice(this, this.devices.length);
    this.devices.push(device);
    await device.start();
    return device;
  }

  /** Also by a former id. */
  deviceWith(id: string): TestDevice | undefined {
    return this.devices.find(({ publicKeys }) => publicKeys.has(id));
  }

  connect(a: TestDevice, b: TestDevice): void {
    if (a === b || a.peers.has(b.id) || !a.isRunning || !b.isRunning) return;
    const [toA, toB] = [{ device: a.id } as LivePeer, { device: b.id } as LivePeer];
    a.peers.set(b.id, toB);
    b.peers.set(a.id, toA);
    a.topic?.onPeer?.(toB);
    b.topic?.onPeer?.(toA);
  }

  cut(a: TestDevice, b: TestDevice): void {
    for (const [one, other] of [
      [a, b],
      [b, a],
    ] as const) {
      const peer = one.peers.get(other.id);
      one.peers.delete(other.id);
      if (peer !== undefined) one.topic?.onPeerClosed?.(peer);
    }
  }

  deliver(
    sender: TestDevice,
    peer: LivePeer,
    arrive: (to: TestDevice, from: LivePeer) => void,
  ): boolean {
    const to = this.devices.find(({ id }) => id === peer.device);
    setImmediate(() => {
      const from = to?.peers.get(sender.id);
      if (!to?.isRunning || !from || sender.peers.get(to.id) !== peer) return;
      arrive(to, from);
      this.onDelivered(to);
    });
    return sender.isRunning;
  }

  /** Resolves when these devices rest with equal trees, twice in a row. Returns that tree. */
  async agree(devices: readonly TestDevice[] = this.devices): Promise<Record<string, string>> {
    const report = () =>
      JSON.stringify(
        devices.map(({ state, folder }, at) => {
          const tree = Object.entries(devices[at]?.tree() ?? {}).map(
            ([path, it]) => `${path}=${it.slice(0, 20)}`,
          );
          return [
            state,
            folder.failure,
            [...folder.puller.problems],
            [...folder.scanner.problems],
            tree,
          ];
        }),
      );
    let [last, count] = ['', 0];
    await until(report, () => {
      const rests = devices.every(({ state }) => state === 'upToDate');
      const trees = rests ? devices.map((device) => JSON.stringify(device.tree())) : [];
      const [tree = ''] = trees;
      count = tree !== '' && tree === last && trees.every((it) => it === tree) ? count + 1 : 0;
      last = tree;
      return count >= 2;
    });
    return JSON.parse(last);
  }

  async stop(): Promise<void> {
    for (const device of this.devices) await device.stop();
  }
}
