// An in-memory cluster for client tests. It validates and stores chains with the product's verifier, reports
// presence, and forwards signals. Nodes can stop and restart.

import {
  type Bytes,
  type ClientFrame,
  ERRORS,
  type ErrorCode,
  equalBytes,
  equalRefs,
  findDevice,
  findFormerMember,
  findMember,
  isDeviceActive,
  type NodeState,
  type PoolState,
  peekPoolStatement,
  peekUserStatement,
  type Ref,
  type Result,
  refuse,
  revokedBy,
  type ServerFrame,
  type StoredChainEntry,
  toHex,
  USER_POOLS_MAX,
  type UserState,
  validatePoolChainEntry,
  validateUserChainEntry,
} from '@rockpool/protocol';
import type { OnlineDevice } from '../src/net/mesh/online-devices.ts';
import { type FakeCrypto, fakeCrypto } from './fake-crypto.ts';
import { FakeMailbox } from './fake-mailbox.ts';
import { FakeNotify } from './fake-notify.ts';
import { FakePairing } from './fake-pairing.ts';
import { FakeRecoveryWindow, type OfferFrame } from './fake-recovery-window.ts';
import type { VirtualTime } from './virtual-time.ts';

export type ChainName = 'user' | 'pool';
type Appended = Result<{ head: readonly [number, Bytes]; time: number }>;

export interface StoredChain<State> {
  readonly ref: Ref;
  readonly links: StoredChainEntry[];
  readonly states: State[];
}

export interface FakeNode {
  /** The version in its hello, if that is not this program's. */
  version?: number;
  readonly id: Bytes;
  readonly name: string;
  up: boolean;
}

/** The node's end of one client's socket. */
export interface ClusterSocket {
  readonly node: FakeNode;
  readonly owner: object;
  readonly user: Ref | undefined;
  readonly device: Bytes | undefined;
  readonly watched: readonly Ref[];
  readonly nonce: Bytes;
  push(frame: ServerFrame): void;
  /** Sends raw bytes, to imitate a server that breaks the protocol. */
  pushBytes(bytes: Bytes): void;
  sendPresence(): void;
  /** The node has stopped, or ends the connection with this code. */
  break(code?: number): void;
  close(): void;
}

export const FAKE_ORIGIN = 'https://pool.example';
export const FAKE_RP_ID = 'pool.example';

export class FakeCluster {
  readonly time: VirtualTime;
  readonly crypto: FakeCrypto;
  readonly realm: Bytes;
  readonly id: Bytes;
  readonly adminToken: Bytes;
  readonly nodes: readonly FakeNode[];
  /** How long a socket may stay open without authentication. */
  unauthenticatedLifeMs = 180_000;
  /** Name of the node that cannot reach the others. */
  cutOff: string | undefined;
  readonly users = new Map<string, StoredChain<UserState>>();
  readonly pools = new Map<string, StoredChain<PoolState>>();
  /** The operator's limit of pools for each account. */
  poolsMax = USER_POOLS_MAX;
  /** Pages of chains are small, so that paging is always tested. */
  chainEntriesPerPage = 2;
  /** Frames take this long to reach a node, and no time to come back. */
  roundTripMs = 0;
  readonly #keptOut = new Set<object>();
  readonly sockets = new Set<ClusterSocket>();
  readonly pairing = new FakePairing();
  readonly notify: FakeNotify;
  readonly mailbox: FakeMailbox;
  recovery: FakeRecoveryWindow | undefined;
  claimed = false;
  /** Who may create an account, if not everybody with an invite. */
  accountSettings: { readonly register?: 'admin' | 'everybody' } = {};
  /** Ids (hex) of suspended accounts. */
  readonly suspended = new Set<string>();
  /** Ids (hex) of the accounts that the nodes call deleted. */
  readonly deleted = new Set<string>();
  /** TURN servers that members' devices receive. */
  relays: () => Omit<Extract<ServerFrame, { type: 'relays' }>, 'type' | 're'> = () => {
    return { urls: [], username: '', credential: '' };
  };
  /** The cluster version up to which chain entries of accounts are accepted. Below 4, devices renew their keys as they did up to 0.5.0. */
  accountsClusterVersion = Number.POSITIVE_INFINITY;
  /** Replaces a response or a forwarded frame, to imitate a hostile server; undefined drops it. */
  tamper: (frame: ServerFrame, to: ClusterSocket) => ServerFrame | undefined = (frame) => frame;
  /** Chooses requests that the nodes refuse without executing them. */
  refuses: (frame: ClientFrame) => { code: ErrorCode; retryAfterMs?: number } | undefined = () =>
    undefined;
  /** All bytes that the nodes have received. */
  readonly seen: Bytes[] = [];

  constructor(time: VirtualTime, nodeCount = 3, crypto = fakeCrypto()) {
    this.time = time;
    this.crypto = crypto;
    this.notify = new FakeNotify(time);
    this.mailbox = new FakeMailbox(time);
    this.realm = crypto.bytes(32);
    this.id = crypto.bytes(16);
    this.adminToken = crypto.bytes(32);
    this.nodes = Array.from({ length: nodeCount }, (_, i) => ({
      id: crypto.bytes(16),
      name: `${i + 1}`,
      up: true,
    }));
  }

  get isUp(): boolean {
    return this.nodes.some(({ up }) => up);
  }

  chainsOf(name: ChainName): ReadonlyMap<string, StoredChain<UserState | PoolState>> {
    return name === 'user' ? this.users : this.pools;
  }

  userState(user: Ref): UserState | undefined {
    return this.users.get(toHex(user[1]))?.states.at(-1);
  }

  poolState(pool: Ref): PoolState | undefined {
    return this.pools.get(toHex(pool[1]))?.states.at(-1);
  }

  nodeStates(): readonly NodeState[] {
    return this.nodes.map(({ id, name, up }) => ({ id, name, up: up ? 1 : 0 }));
  }

  stop(name: string): void {
    this.#set(name, false);
    for (const socket of [...this.sockets]) if (socket.node.name === name) socket.break();
    this.#sendNodes();
  }

  start(name: string): void {
    this.#set(name, true);
    this.#sendNodes();
  }

  stopAll(): void {
    for (const { name } of this.nodes) this.stop(name);
  }

  startAll(): void {
    for (const { name } of this.nodes) this.start(name);
  }

  /**
   * Restores an older state: chains named in `lengths` (by id in hex) are cut to that length or removed;
   * others stay.
   */
  restore(lengths: ReadonlyMap<string, number>, graceMs: number): void {
    this.stopAll();
    for (const chains of [this.users, this.pools]) {
      for (const [id, chain] of chains) {
        const length = lengths.get(id) ?? chain.links.length;
        chain.links.splice(length);
        chain.states.splice(length);
        if (length === 0) chains.delete(id);
      }
    }
    const chains = { user: this.users, pool: this.pools };
    this.recovery = new FakeRecoveryWindow(this.time.nowMs() + graceMs, chains);
    this.startAll();
  }

  endGrace(): void {
    for (const name of ['user', 'pool'] as const) {
      for (const envelope of this.recovery?.chainEntriesToAppend(name) ?? []) {
        const done = this.append(name, envelope);
        if (!done.ok) throw new Error(`${done.code}: ${done.detail}`);
      }
    }
    this.recovery = undefined;
  }

  /** [GW-28] The refusal of an offer outside a grace period. */
  lateOffer({ chain: name, ref, links: chainEntries }: OfferFrame): ErrorCode | undefined {
    const stored = this.chainsOf(name).get(toHex(ref[1]))?.links ?? [];
    const lost = chainEntries.filter(
      (chainEntry) => !stored.some((it) => equalBytes(it.envelope, chainEntry.envelope)),
    );
    if (lost.length === 0) return 'CHAIN_LATE';
    for (const { envelope } of lost) {
      const peeked = name === 'user' ? peekUserStatement(envelope) : peekPoolStatement(envelope);
      if (!peeked.ok || revokedBy(peeked.value.statement).length === 0) return 'CHAIN_UNKNOWN';
      if (!this.append(name, envelope).ok) return 'CHAIN_UNKNOWN';
    }
    return undefined;
  }

  /** The client's machine lost power; its node detects that the socket is dead. */
  losePower(owner: object): void {
    for (const socket of [...this.sockets]) if (socket.owner === owner) socket.close();
  }

  /** The owner reaches no node until `letThrough`. Its connections to other devices stay. */
  keepOut(owner: object): void {
    this.#keptOut.add(owner);
    for (const socket of [...this.sockets]) if (socket.owner === owner) socket.break();
  }

  letThrough(owner: object): void {
    this.#keptOut.delete(owner);
  }

  isKeptOut(owner: object): boolean {
    return this.#keptOut.has(owner);
  }

  append(name: ChainName, envelope: Bytes): Appended {
    return name === 'user' ? this.appendUser(envelope) : this.appendPool(envelope);
  }

  appendUser(envelope: Bytes): Appended {
    const peeked = peekUserStatement(envelope);
    if (!peeked.ok) return peeked;
    const id = toHex(peeked.value.user[1]);
    const chain = this.users.get(id) ?? { ref: peeked.value.user, links: [], states: [] };
    const time = this.time.nowMs();
    const checked = validateUserChainEntry(chain.states.at(-1), envelope, time);
    if (!checked.ok) return checked;
    if (checked.value.clusterVersion > this.accountsClusterVersion)
      return refuse('CHAIN_LEVEL', 'not yet');
    if (!this.crypto.verifyChecks(checked.value.checks))
      return refuse('CHAIN_SIGNATURE', 'a signature is invalid');
    this.users.set(id, chain);
    return this.#append('user', chain, checked.value, { envelope, time });
  }

  appendPool(envelope: Bytes): Appended {
    const peeked = peekPoolStatement(envelope);
    if (!peeked.ok) return peeked;
    const { pool, author } = peeked.value;
    const state = this.users.get(toHex(author.user[1]))?.states[author.head[0]];
    if (state === undefined)
      return refuse('CHAIN_STALE', "the cluster does not have the head of the author's chain");
    const id = toHex(pool[1]);
    const chain = this.pools.get(id) ?? { ref: pool, links: [], states: [] };
    const time = this.time.nowMs();
    const checked = validatePoolChainEntry(chain.states.at(-1), envelope, time, state);
    if (!checked.ok) return checked;
    if (!this.crypto.verifyChecks(checked.value.checks))
      return refuse('CHAIN_SIGNATURE', 'a signature is invalid');
    const isJoin = peeked.value.statement.kind === 'pool.join';
    const isNewMember = isJoin || chain.links.length === 0;
    if (isNewMember && this.poolsOf(author.user).length >= this.poolsMax)
      return refuse('CHAIN_QUOTA', 'the user is in too many pools');
    this.pools.set(id, chain);
    const evidence = isJoin ? (this.users.get(toHex(author.user[1]))?.links ?? []) : [];
    return this.#append('pool', chain, checked.value, { envelope, time }, evidence);
  }

  poolsOf(user: Ref): readonly Ref[] {
    return [...this.pools.values()].filter((chain) => this.#has(chain, user)).map(({ ref }) => ref);
  }

  isMember(pool: Ref, user: Ref): boolean {
    if (equalRefs(pool, user)) return true;
    const chain = this.pools.get(toHex(pool[1]));
    return chain !== undefined && this.#has(chain, user);
  }

  /** [BOX-1] It has no bytes unless the user is a member. */
  ticketFor(pool: Ref, user: Ref, device: Bytes): Bytes {
    if (!this.isMember(pool, user)) return new Uint8Array(0);
    const state = this.poolState(pool);
    const owner = state === undefined || findMember(state, user)?.role === 'owner' ? 1 : 0;
    return this.mailbox.ticket({ pool: pool[1], user: user[1], device, owner });
  }

  isOrWasMember(pool: Ref, user: Ref): boolean {
    const state = this.poolState(pool);
    return Boolean(state && (findMember(state, user) ?? findFormerMember(state, user)));
  }

  /** The devices that are online in a pool. */
  watchersOf(pool: Ref): readonly OnlineDevice[] {
    return [...this.sockets].flatMap(({ user, device, watched }) => {
      const isWatching = watched.some((other) => equalRefs(other, pool));
      const isOnline = user && device && isWatching && this.isMember(pool, user);
      return isOnline ? [{ user, device }] : [];
    });
  }

  /** Former members count, because their entries are in the pool's chain. */
  sharePool(a: Ref, b: Ref): boolean {
    return [...this.pools.values()].some(
      ({ ref }) => this.isOrWasMember(ref, a) && this.isOrWasMember(ref, b),
    );
  }

  userByHandle(handle: Bytes): StoredChain<UserState> | undefined {
    return [...this.users.values()].find((chain) => {
      const state = chain.states[0];
      return state !== undefined && equalBytes(state.handle, handle);
    });
  }

  userByPaperKey(hash: Bytes): StoredChain<UserState> | undefined {
    return [...this.users.values()].find(({ states }) => {
      const { recovery, recoverySeq } = states.at(-1) ?? {};
      return recoverySeq !== undefined && recovery !== undefined && equalBytes(recovery, hash);
    });
  }

  sendPresence(): void {
    for (const socket of this.sockets) socket.sendPresence();
  }

  #has(chain: StoredChain<PoolState>, user: Ref): boolean {
    const state = chain.states.at(-1);
    return state !== undefined && findMember(state, user) !== undefined;
  }

  #append<S>(
    name: ChainName,
    chain: StoredChain<S>,
    checked: { state: S; seq: number; hash: Bytes },
    chainEntry: StoredChainEntry,
    evidence: readonly StoredChainEntry[] = [],
  ): Appended {
    chain.links.push(chainEntry);
    chain.states.push(checked.state);
    const head = [checked.seq, checked.hash] as const;
    const changed: ServerFrame = { type: 'changed', chain: name, ref: chain.ref, head };
    const full = {
      ...changed,
      link: chainEntry,
      ...(evidence.length > 0 && { evidence: [...evidence] }),
    };
    if (name === 'user') this.#endShutOut(chainEntry.time);
    for (const socket of this.sockets) {
      if (socket.user !== undefined) socket.push(full);
    }
    return { ok: true, value: { head, time: chainEntry.time } };
  }

  deleteAccount(id: string): void {
    const user = this.users.get(id)?.ref;
    if (user === undefined) throw new Error('no such account');
    for (const ids of [this.suspended, this.deleted]) ids.add(id);
    for (const socket of [...this.sockets]) {
      if (socket.user && toHex(socket.user[1]) === id) socket.break(ERRORS.AUTH_SUSPENDED.close);
      else if (socket.user) socket.push({ type: 'deleted', user });
    }
  }

  #endShutOut(nowMs: number): void {
    for (const socket of [...this.sockets]) {
      const { user, device } = socket;
      const state = user && this.userState(user);
      const entry = state && device && findDevice(state, device);
      if (entry !== undefined && !isDeviceActive(entry, nowMs))
        socket.break(ERRORS.AUTH_DEVICE_UNKNOWN.close);
    }
  }

  #set(name: string, up: boolean): void {
    for (const node of this.nodes) if (node.name === name) node.up = up;
  }

  #sendNodes(): void {
    for (const socket of this.sockets) socket.push({ type: 'nodes', nodes: this.nodeStates() });
    this.sendPresence();
  }
}
