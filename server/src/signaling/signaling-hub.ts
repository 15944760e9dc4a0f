// The signalling hub knows which sockets watch which pools, tells the sockets who is online there, and passes encrypted
// signals from one device to another, at this node or another. Nothing here is stored or replicated.

import {
  accept,
  type Bytes,
  encodeCbor,
  equalBytes,
  equalRefs,
  type Head,
  type NodeState,
  type Ref,
  type Result,
  refuse,
  type ServerFrame,
  slotOf,
  toHex,
} from '@rockpool/protocol';
import { PacedQueue } from '../limits/paced-queue.ts';
import type { SignalMessage } from '../node-messages/node-messages.ts';
import { type SignalFrame, writeSignal } from '../node-messages/signal-codec.ts';
import { AnchorOffers } from './anchor-offers.ts';
import { AnonymousSessions } from './anonymous-sessions.ts';
import { type ChainReader, pushChainUpdate } from './chain-updates.ts';
import type { HubSocket } from './hub-socket.ts';
import { type OnlineDevice, OnlineList } from './online-list.ts';
import type { PresenceExchange } from './presence-exchange.ts';
import { type Members, WatchedPool } from './watched-pool.ts';

/** Gives the hub read access to this node's applied state. Reads need no quorum. */
export interface HubDirectory extends ChainReader {
  /** Resolves with the user ids, in hex, of a pool's members, or with undefined for an unknown pool. */
  poolMembers(pool: Ref): Promise<Members | undefined>;
  wasMember(pool: Ref, user: Ref): Promise<boolean>;
  /** Resolves with whether any member has the device. The hub asks only for signals to a device that is not online. */
  poolHasDevice(pool: Ref, device: Bytes): Promise<boolean>;
  deviceActive(user: Ref, device: Bytes): Promise<boolean>;
  /** Waits briefly until this node has applied what other nodes have committed. Never rejects for lack of a quorum. */
  catchUp(pool: Ref): Promise<void>;
}

export interface HubPorts {
  readonly directory: HubDirectory;
  /** This is the node's own id in hex. */
  readonly self: string;
  send(node: string, signal: Bytes): boolean;
  relayed(route: 'local' | 'remote', bodyBytes: number): void;
  /** Returns the wall-clock time in milliseconds, which orders the sockets of one device across nodes. */
  nowMs(): number;
  readonly monotonicMs?: () => number;
}

/** Changes of accounts are counted in this many counters (see `changesOf`). A user's slot selects the counter. */
const CHANGE_COUNTERS = 1024;

export class SignalingHub {
  readonly anchors: AnchorOffers;
  readonly anonymousSessions: AnonymousSessions;
  readonly #ports: HubPorts;
  readonly #exchange: PresenceExchange;
  readonly #frameQueue: PacedQueue;
  readonly #pools = new Map<string, WatchedPool>();
  readonly #watching = new Map<HubSocket, readonly WatchedPool[]>();
  /** The map's keys are user ids in hex. */
  readonly #byUser = new Map<string, Set<HubSocket>>();
  readonly #accountChangeCounters = new Uint32Array(CHANGE_COUNTERS);
  /** `watch` requests are numbered, so that one with a slow membership check cannot overwrite a later one. */
  #listsReceived = 0;
  readonly #listNumbers = new WeakMap<HubSocket, number>();

  constructor(ports: HubPorts, exchange: PresenceExchange) {
    this.#ports = ports;
    this.#frameQueue = new PacedQueue(ports.monotonicMs);
    this.#exchange = exchange;
    this.anchors = new AnchorOffers(ports, exchange);
    const ownSocket = (user: Ref, id: string) => this.#pools.get(toHex(user[1]))?.socketOf(id);
    this.anonymousSessions = new AnonymousSessions({ ...ports, ownSocket }, exchange);
  }

  attach(socket: HubSocket): void {
    this.#watching.set(socket, []);
    const user = toHex(socket.user[1]);
    const sockets = this.#byUser.get(user) ?? new Set();
    this.#byUser.set(user, sockets.add(socket));
  }

  /** Returns a counter that rises with each event that may close the user's sockets, such as a suspension. */
  changesOf([slot]: Ref): number {
    return this.#accountChangeCounters[slot % CHANGE_COUNTERS] ?? 0;
  }

  watchedBy(socket: HubSocket): readonly Ref[] {
    return (this.#watching.get(socket) ?? []).map(({ ref }) => ref);
  }

  detach(socket: HubSocket): void {
    for (const pool of this.#watching.get(socket) ?? []) this.#leave(socket, pool);
    this.#watching.delete(socket);
    this.anchors.remove(socket);
    const user = toHex(socket.user[1]);
    const sockets = this.#byUser.get(user);
    sockets?.delete(socket);
    if (sockets?.size === 0) this.#byUser.delete(user);
  }

  /**
   * Replaces the pools that a socket watches. The whole request is refused if the user was never a member of one of
   * them. A pool that the user has left is only skipped, because the client may not know of that yet.
   */
  async watch(socket: HubSocket, refs: readonly Ref[]): Promise<Result<void>> {
    const number = ++this.#listsReceived;
    const held: WatchedPool[] = [];
    const watched: WatchedPool[] = [];
    try {
      for (const [i, ref] of refs.entries()) {
        const unknown = refuse(
          'CHAIN_UNKNOWN',
          `pools[${i}] is unknown or not visible to this user`,
        );
        if (slotOf(ref[1]) !== ref[0] && !equalRefs(ref, socket.user)) return unknown;
        const pool = this.#retain(ref);
        held.push(pool);
        if (await this.#mayWatch(socket, pool)) watched.push(pool);
        else if (!(await this.#ports.directory.wasMember(ref, socket.user))) return unknown;
      }
      if (number > (this.#listNumbers.get(socket) ?? 0)) {
        this.#listNumbers.set(socket, number);
        this.#replaceWatched(socket, watched);
      }
      return accept(undefined);
    } finally {
      for (const pool of held) this.#release(pool);
    }
  }

  /** Passes an encrypted signal to another device. The sender must watch the pool, which proves that it is a member. */
  signal(socket: HubSocket, frame: SignalFrame): Result<void> | Promise<Result<void>> {
    const pool = this.#watchedPool(socket, frame.pool);
    if (pool === undefined)
      return refuse('SIGNAL_NOT_MEMBER', 'the sender does not watch this pool');
    const receiver = toHex(frame.to);
    const target = this.#exchange.presence.find(pool.id, receiver);
    if (target === undefined || !pool.hasMember(target.user))
      return this.#refusalForAbsentDevice(socket, pool, frame.to);
    const { pool: ref, to, body } = frame;
    const { user, device: from } = socket;
    const signal: SignalMessage = { v: 1, type: 'signal', pool: ref, user, from, to, body };
    const local = target.node === this.#ports.self;
    // The receiver's node must learn of the sender's presence before the receiver answers.
    if (!local) this.#exchange.flush();
    const sent = local
      ? pushSignal(pool, receiver, signal)
      : this.#ports.send(target.node, writeSignal(signal, 'node'));
    if (!sent)
      return refuse('SIGNAL_OFFLINE', 'the node of the receiving device cannot be reached');
    this.#ports.relayed(local ? 'local' : 'remote', body.length);
    return accept(undefined);
  }

  /** Sends a signal to a socket of this node. Returns false if the device is not connected to this node. */
  deliver(signal: SignalMessage): boolean {
    if (this.anchors.deliver(signal) || this.anonymousSessions.deliver(signal)) return true;
    const pool = this.#pools.get(toHex(signal.pool[1]));
    return pool !== undefined && pushSignal(pool, toHex(signal.to), signal);
  }

  presenceTouched(pools: ReadonlySet<string>): void {
    for (const key of pools) this.#schedulePush(this.#pools.get(key));
  }

  /** Handles a new entry in a pool's chain. `joined` is the user whom the entry made a member. */
  async poolChanged(ref: Ref, head: Head, joined?: Ref): Promise<void> {
    const pool = this.#pools.get(toHex(ref[1]));
    if (pool === undefined) return;
    // The audience includes former members, who learn from the chain entry that their membership has ended.
    const audience = pool.sockets();
    await this.membersChanged(ref);
    const chainEntry = { chain: 'pool', ref, head, joined } as const;
    await pushChainUpdate(this.#ports.directory, chainEntry, audience);
    // A new member may have come online at another node before this node applied the join.
    this.#schedulePush(pool);
  }

  /** Reads the members of a pool again. Sockets of former members stop watching it. */
  async membersChanged(ref: Ref): Promise<void> {
    const pool = this.#pools.get(toHex(ref[1]));
    if (pool === undefined) return;
    pool.changed();
    await pool.load((wanted) => this.#ports.directory.poolMembers(wanted));
    for (const socket of pool.sockets()) {
      if (!pool.hasMember(socket.user)) this.#dropWatch(socket, pool);
    }
  }

  /** Handles a new entry in a user's chain, or the deletion of the account, in which case `head` is undefined. */
  async userChanged(ref: Ref, head: Head | undefined): Promise<void> {
    this.#countChange(ref[0]);
    const user = toHex(ref[1]);
    const audience = this.#audienceOf(user);
    for (const socket of [...(this.#byUser.get(user) ?? [])]) {
      if (!(await this.#ports.directory.deviceActive(ref, socket.device))) {
        socket.end('AUTH_DEVICE_UNKNOWN');
      }
    }
    if (head === undefined) return;
    await pushChainUpdate(this.#ports.directory, { chain: 'user', ref, head }, audience);
  }

  /** [CMD-11] */
  userDeleted(user: Ref): void {
    const frame = encodeFrame({ type: 'deleted', user });
    for (const socket of this.#audienceOf(toHex(user[1]))) socket.push(frame);
  }

  /** Returns the sockets of a user (id in hex), and the sockets that watch one of the user's pools. */
  #audienceOf(user: string): readonly HubSocket[] {
    const audience = new Set(this.#byUser.get(user));
    for (const pool of this.#pools.values()) {
      if (pool.hasMemberId(user)) for (const socket of pool.sockets()) audience.add(socket);
    }
    return [...audience];
  }

  userSuspended(user: Ref): void {
    this.#countChange(user[0]);
    for (const socket of [...(this.#byUser.get(toHex(user[1])) ?? [])])
      socket.end('AUTH_SUSPENDED');
  }

  /** Notifies the user's other devices, which do not know the pool yet, that the user has joined it. */
  userJoinedPool(user: Ref, pool: Ref, head: Head): void {
    const frame = encodeFrame({ type: 'changed', chain: 'pool', ref: pool, head });
    for (const socket of this.#byUser.get(toHex(user[1])) ?? []) {
      if (this.#watchedPool(socket, pool) === undefined) socket.push(frame);
    }
  }

  /** Notifies all of a user's devices that one of them has tried the pairing code of a new device. */
  userMeets(user: Ref, device: Bytes): void {
    const frame = encodeFrame({ type: 'meets', device });
    for (const socket of this.#byUser.get(toHex(user[1])) ?? []) socket.push(frame);
  }

  /**
   * Disconnects all clients so that they read their chains again, because a Raft snapshot has replaced the state
   * without an event for each change.
   */
  stateReplaced(): void {
    for (const slot of this.#accountChangeCounters.keys()) this.#countChange(slot);
    for (const socket of this.#watching.keys()) socket.end('CLUSTER_DRAINING');
  }

  /** Tells all clients that a node has joined, left, connected or disconnected. */
  nodesChanged(nodes: readonly NodeState[]): void {
    this.#frameQueue.add(
      pushToEach([...this.#watching.keys()], encodeFrame({ type: 'nodes', nodes })),
    );
  }

  stop(): void {
    for (const pool of this.#pools.values()) pool.close();
  }

  #watchedPool(socket: HubSocket, pool: Ref): WatchedPool | undefined {
    return this.#watching.get(socket)?.find(({ ref }) => equalBytes(ref[1], pool[1]));
  }

  #countChange(slot: number): void {
    const at = slot % CHANGE_COUNTERS;
    this.#accountChangeCounters[at] = (this.#accountChangeCounters[at] ?? 0) + 1;
  }

  async #refusalForAbsentDevice(
    { user }: HubSocket,
    pool: WatchedPool,
    device: Bytes,
  ): Promise<Result<void>> {
    const { directory, nowMs } = this.#ports;
    const lookUp = () =>
      equalBytes(user[1], pool.ref[1])
        ? directory.deviceActive(user, device)
        : directory.poolHasDevice(pool.ref, device);
    const known = !pool.mayLookUp(nowMs()) || (await lookUp());
    return known
      ? refuse('SIGNAL_OFFLINE', 'the receiving device is not connected')
      : refuse('SIGNAL_NOT_MEMBER', 'the receiver is not a device of this pool');
  }

  // Keeps a pool in `#pools` while its members are being read, so that all requests share one WatchedPool and no change
  // of membership is missed.
  #retain(ref: Ref): WatchedPool {
    const key = toHex(ref[1]);
    const pool = this.#pools.get(key) ?? new WatchedPool(ref);
    this.#pools.set(key, pool);
    pool.pendingReads += 1;
    return pool;
  }

  #release(pool: WatchedPool): void {
    pool.pendingReads -= 1;
    this.#closeIfUnused(pool);
  }

  async #mayWatch(socket: HubSocket, pool: WatchedPool): Promise<boolean> {
    const read = (wanted: Ref) => this.#ports.directory.poolMembers(wanted);
    if (pool.members === undefined && !pool.hasMember(socket.user)) await pool.load(read);
    if (pool.hasMember(socket.user)) return true;
    // The join may just have been committed through another node.
    await this.#ports.directory.catchUp(pool.ref);
    await pool.load(read);
    return pool.hasMember(socket.user);
  }

  #replaceWatched(socket: HubSocket, pools: readonly WatchedPool[]): void {
    const watched = this.#watching.get(socket);
    if (watched === undefined) return; // The socket has closed meanwhile.
    const wanted = [...new Set(pools)];
    for (const pool of watched) if (!wanted.includes(pool)) this.#leave(socket, pool);
    const nowMs = this.#ports.nowMs();
    for (const pool of wanted) {
      if (!watched.includes(pool)) this.#enter(socket, pool, nowMs);
    }
    OnlineList.pushAll(
      wanted.map(({ online }) => online),
      socket,
    );
    this.#watching.set(socket, wanted);
  }

  #enter(socket: HubSocket, pool: WatchedPool, nowMs: number): void {
    const isFirst = pool.empty;
    pool.add(socket);
    this.#exchange.presence.enter(pool.ref, socket.user, socket.device, nowMs);
    this.#exchange.changed();
    // The first socket of a pool gets the whole list, so no change has to be sent.
    if (isFirst) pool.online.update(this.#present(pool));
    else this.#schedulePush(pool);
  }

  #leave(socket: HubSocket, pool: WatchedPool): void {
    if (pool.remove(socket)) {
      this.#exchange.presence.leave(pool.ref, socket.device);
      this.#exchange.changed();
      this.#schedulePush(pool);
    }
    this.#closeIfUnused(pool);
  }

  #dropWatch(socket: HubSocket, pool: WatchedPool): void {
    const rest = this.#watching.get(socket)?.filter((other) => other !== pool) ?? [];
    this.#watching.set(socket, rest);
    this.#leave(socket, pool);
  }

  #closeIfUnused(pool: WatchedPool): void {
    if (!pool.empty || pool.pendingReads > 0) return;
    pool.close();
    this.#pools.delete(pool.id);
  }

  #schedulePush(pool: WatchedPool | undefined): void {
    if (pool === undefined || pool.empty) return;
    pool.schedule(this.#ports.nowMs(), () => this.#frameQueue.add(this.#pushPresence(pool)));
  }

  *#pushPresence(pool: WatchedPool): Generator<undefined> {
    pool.pushBegins();
    const updates = pool.online.update(this.#present(pool));
    if (updates === undefined) return;
    const { changes } = pool.online;
    for (const socket of pool.sockets()) {
      yield;
      // The list can change meanwhile only if all sockets have left the pool. A socket that came back already has the
      // newer list.
      if (pool.online.changes !== changes) return;
      if (this.#watching.get(socket)?.includes(pool))
        for (const frame of updates) socket.push(frame);
    }
  }

  #present(pool: WatchedPool): readonly OnlineDevice[] {
    const present = this.#exchange.presence.devices(pool.ref);
    return present.filter(({ user }) => pool.hasMember(user));
  }
}

function* pushToEach(sockets: readonly HubSocket[], frame: Bytes): Generator<undefined> {
  for (const socket of sockets) {
    socket.push(frame);
    yield;
  }
}

function pushSignal(pool: WatchedPool, receiver: string, signal: SignalMessage): boolean {
  const socket = pool.socketOf(receiver);
  if (socket === undefined || !pool.hasMember(signal.user)) return false;
  socket.push(writeSignal(signal, 'client'));
  return true;
}

function encodeFrame(frame: ServerFrame): Bytes {
  return encodeCbor(frame);
}
