// The node's end of one client's socket in the fake cluster, which answers its requests.

import {
  admitInput,
  type Bytes,
  type ClientFrame,
  decodeClientFrame,
  encodeCbor,
  enrolmentChallenge,
  equalBytes,
  equalRefs,
  FRAME_BYTES_MAX,
  findDevice,
  inviteProofBytes,
  isDeviceActive,
  PAIRING_LIFE_MS,
  paperKeyHash,
  paperProofBytes,
  peekPoolStatement,
  peekUserStatement,
  type Ref,
  type ServerFrame,
  SOCKET_PROOF_LIFE_MAX_MS,
  type StoredChainEntry,
  socketProofBytes,
  toHex,
  validateAssertion,
  WIRE_VERSION,
} from '@rockpool/protocol';
import { hashOfPools } from '@rockpool/protocol/mailbox';
import type { Socket, SocketEvents } from '../src/base/ports.ts';
import type { OnlineDevice } from '../src/net/mesh/online-devices.ts';
import { passAnonymousSession } from './fake-anonymous-sessions.ts';
import {
  type ChainName,
  type ClusterSocket,
  FAKE_ORIGIN,
  FAKE_RP_ID,
  type FakeCluster,
  type FakeNode,
} from './fake-cluster.ts';

type Without<T> = T extends { readonly re: number } ? Omit<T, 're'> : never;
type Frame<Type> = Extract<ClientFrame, { type: Type }>;
type Answer = Without<ServerFrame>;
const refusal = (code: string, more: { retryAfterMs?: number } = {}): Answer => {
  return { type: 'error', code, ...more };
};

export class FakeNodeSocket implements Socket, ClusterSocket {
  readonly bufferedBytes = 0;
  readonly node: FakeNode;
  readonly owner: object;
  readonly nonce: Bytes;
  readonly #cluster: FakeCluster;
  readonly #events: SocketEvents;
  user: Ref | undefined;
  device: Bytes | undefined;
  watched: readonly Ref[] = [];
  #enrolled: Ref | undefined;
  readonly #proved: Ref[] = [];
  /** The online devices that were sent to this socket, by pool. */
  #sent = new Map<string, readonly OnlineDevice[]>();
  #open = true;

  constructor(cluster: FakeCluster, node: FakeNode, events: SocketEvents, owner: object) {
    this.owner = owner;
    this.#cluster = cluster;
    this.nonce = cluster.crypto.bytes(32);
    this.node = node;
    this.#events = events;
  }

  sendHello(): void {
    if (!this.#open) return;
    this.#events.onOpen();
    this.#cluster.time.after(this.#cluster.unauthenticatedLifeMs, () => {
      if (this.device === undefined && !this.#cluster.pairing.has(this)) this.break();
    });
    const { realm, id, time, claimed, recovery: grace } = this.#cluster;
    this.push({
      type: 'hello',
      version: this.node.version ?? WIRE_VERSION,
      realm,
      cluster: id,
      node: this.node.id,
      name: this.node.name,
      nonce: this.nonce,
      time: time.nowMs(),
      nodes: this.#cluster.nodeStates(),
      stun: ['stun:127.0.0.1:3478'],
      rpId: FAKE_RP_ID,
      unclaimed: claimed ? 0 : 1,
      ...(grace === undefined ? {} : { grace: grace.untilMs }),
      ...this.#cluster.accountSettings,
    });
  }

  break(code = 1006): void {
    if (this.#end()) this.#cluster.time.defer(() => this.#events.onClose(code));
  }

  close(): void {
    if (this.#end()) this.#cluster.sendPresence();
  }

  /** Returns whether the socket was open. */
  #end(): boolean {
    if (!this.#open) return false;
    this.#open = false;
    this.#cluster.sockets.delete(this);
    this.#cluster.pairing.leave(this);
    return true;
  }

  send(frame: Bytes): void {
    this.#cluster.seen.push(frame);
    const { time, roundTripMs } = this.#cluster;
    const arrive = () => {
      if (!this.#open) return;
      const decoded = decodeClientFrame(frame);
      if (!decoded.ok) {
        this.break();
        return;
      }
      const answer = this.#handle(decoded.value);
      if (decoded.value.type === 'signal' && answer.type === 'ok') return;
      this.push({ ...answer, re: decoded.value.re } as ServerFrame);
    };
    if (roundTripMs > 0) time.after(roundTripMs, arrive);
    else time.defer(arrive);
  }

  push(frame: ServerFrame): void {
    const told = this.#cluster.tamper(frame, this);
    if (told === undefined) return;
    this.#cluster.time.defer(() => {
      if (this.#open) this.#events.onFrame(encodeCbor(told));
    });
  }

  pushBytes(bytes: Bytes): void {
    this.#cluster.time.defer(() => {
      if (this.#open) this.#events.onFrame(bytes);
    });
  }

  sendPresence(): void {
    const lonely: Ref[] = [];
    for (const pool of this.watched) {
      const devices = this.#cluster.watchersOf(pool);
      if (
        devices.length === 1 &&
        !this.#sent.has(toHex(pool[1])) &&
        devices[0]?.device === this.device
      ) {
        this.#sent.set(toHex(pool[1]), devices);
        lonely.push(pool);
      } else this.#sendOnlineChanges(pool, devices);
    }
    const [pool, ...also] = lonely;
    if (pool && this.user && this.device)
      this.push({ type: 'online', pool, devices: [[this.user, this.device]], more: 0, also });
  }

  #sendOnlineChanges(pool: Ref, devices: readonly OnlineDevice[]): void {
    const key = toHex(pool[1]);
    const told = this.#sent.get(key);
    this.#sent.set(key, devices);
    const entries = (list: readonly OnlineDevice[]) =>
      list.map(({ user, device }) => [user, device] as const);
    if (told === undefined) {
      // Small pages, as for chains.
      for (let from = 0; from === 0 || from < devices.length; from += 2) {
        const page = entries(devices.slice(from, from + 2));
        this.push({ type: 'online', pool, devices: page, more: from + 2 < devices.length ? 1 : 0 });
      }
      return;
    }
    const without = (list: readonly OnlineDevice[], others: readonly OnlineDevice[]) =>
      list.filter(({ device }) => !others.some((other) => equalBytes(other.device, device)));
    const up = entries(without(devices, told));
    const down = without(told, devices).map(({ device }) => device);
    if (up.length + down.length > 0) this.push({ type: 'onlineChanged', pool, up, down });
  }

  #handle(frame: ClientFrame): Answer {
    const refused = this.#cluster.refuses(frame);
    if (refused !== undefined) return { type: 'error', ...refused };
    switch (frame.type) {
      case 'auth':
        return this.#auth(frame);
      case 'enrol':
        return this.#enrol(frame);
      case 'register':
        return this.#register(frame);
      case 'prove':
        return this.#prove(frame);
      case 'recover':
        return this.#recover(frame);
      case 'statement': {
        const by = this.user ?? this.#enrolled;
        if (by === undefined) return refusal('AUTH_REQUIRED');
        if (this.node.name === this.#cluster.cutOff) return refusal('CLUSTER_UNAVAILABLE');
        if (this.#cluster.recovery !== undefined) return refusal('CHAIN_GRACE');
        const done = this.#cluster.append(frame.chain, frame.envelope);
        return done.ok ? { type: 'ok', ...done.value } : refusal(done.code);
      }
      case 'offer': {
        const { recovery: grace } = this.#cluster;
        const refused =
          grace === undefined ? this.#cluster.lateOffer(frame) : grace.addOffer(frame);
        if (refused === undefined) return { type: 'ok' };
        return refused === 'LIMIT_RATE'
          ? refusal(refused, { retryAfterMs: 5_000 })
          : refusal(refused);
      }
      case 'fetch':
        return this.#mayRead(frame.chain, frame.ref)
          ? this.#page(frame.chain, frame.ref, frame.from)
          : refusal('CHAIN_UNKNOWN');
      case 'chains':
        return this.user === undefined ? refusal('AUTH_REQUIRED') : this.#compare(frame);
      case 'pools':
        return this.user === undefined
          ? refusal('AUTH_REQUIRED')
          : { type: 'pools', pools: this.#cluster.poolsOf(this.user) };
      case 'visit':
      case 'visitAnswer':
        return passAnonymousSession(this.#cluster.sockets, this, frame);
      case 'endAppPass':
      case 'unconnected':
        return { type: 'ok' };
      case 'admin':
      case 'anchorOffer':
        return refusal('AUTH_NOT_ADMIN');
      case 'anchor':
        return { type: 'anchor' };
      case 'anchorInvite':
        return refusal('SIGNAL_OFFLINE');
      case 'relays':
        return this.user === undefined
          ? refusal('AUTH_REQUIRED')
          : { type: 'relays', ...this.#cluster.relays() };
      case 'tickets': {
        const { user, device } = this;
        if (user === undefined || device === undefined) return refusal('AUTH_REQUIRED');
        const tickets = frame.pools.map((pool) => this.#cluster.ticketFor(pool, user, device));
        return { type: 'tickets', tickets };
      }
      case 'listTicket':
        return this.#listTicket(frame.pools);
      case 'watch': {
        const { user } = this;
        if (user === undefined) return refusal('AUTH_REQUIRED');
        this.watched = frame.pools.filter((pool) => this.#cluster.isMember(pool, user));
        this.#sent = new Map();
        this.#cluster.sendPresence();
        return { type: 'ok' };
      }
      case 'signal':
        return this.#signal(frame);
      case 'rendezvous':
        return this.device === undefined ? this.#rendezvous(8) : refusal('AUTH_PROOF');
      case 'handOver':
        return this.device === undefined ? refusal('AUTH_REQUIRED') : this.#rendezvous(6);
      case 'takeOver':
        return this.#cluster.pairing.meet(this, frame.code) === 'met'
          ? { type: 'ok' }
          : refusal('LINK_UNKNOWN');
      case 'meet':
        return this.#meet(frame.code);
      case 'pass':
        return this.#cluster.pairing.pass(this, frame.body)
          ? { type: 'ok' }
          : refusal('LINK_ENDED');
      case 'part':
        this.#cluster.pairing.leave(this);
        return { type: 'ok' };
      case 'ping':
        return { type: 'pong' };
    }
  }

  /** [CMD-10] Each page is made like the answer to a `fetch`, so that a test's refusals and lies apply to both requests. */
  #compare({ chains, re }: Frame<'chains'>): Answer {
    const differing: [number, readonly StoredChainEntry[], 0 | 1][] = [];
    const deleted: number[] = [];
    let [count, bytes] = [0, 0];
    for (const [chain, ref, [head]] of chains) {
      const from = head?.[0] ?? 0;
      const answer = this.#handle({ type: 'fetch', re, chain, ref, from, fresh: 0 });
      const page = this.#cluster.tamper({ ...answer, re } as ServerFrame, this);
      const { links, more } = page?.type === 'chain' ? page : { links: [], more: 0 as const };
      const peek = chain === 'user' ? peekUserStatement : peekPoolStatement;
      const only = links[0] && links.length + more === 1 ? peek(links[0].envelope) : undefined;
      if (!(head && only?.ok && equalBytes(only.value.hash, head[1]))) {
        for (const { envelope } of links) bytes += envelope.length;
        if (bytes > 1.5 * FRAME_BYTES_MAX) break;
        differing.push([count, links, more]);
      }
      if (page?.type === 'chain' && page.deleted) deleted.push(count);
      count += 1;
    }
    return { type: 'chains', count, differing, ...(deleted.length > 0 && { deleted }) };
  }

  #listTicket(pools: readonly Ref[]): Answer {
    const { user, device } = this;
    if (user === undefined || device === undefined) return refusal('AUTH_REQUIRED');
    const without = pools.flatMap((pool, at) => (this.#cluster.isMember(pool, user) ? [] : [at]));
    const pool = hashOfPools(pools.filter((_, at) => !without.includes(at)).map(([, id]) => id));
    const ticket = this.#cluster.mailbox.ticket({ pool, user: user[1], device, owner: 0, list: 1 });
    return { type: 'listTicket', ticket, without };
  }

  #rendezvous(characters: number): Answer {
    const { pairing, time } = this.#cluster;
    const code = pairing.createCode(this, characters);
    return { type: 'rendezvous', code, expiry: time.nowMs() + PAIRING_LIFE_MS };
  }

  #meet(code: string): Answer {
    const { user, device } = this;
    if (user === undefined || device === undefined) return refusal('AUTH_REQUIRED');
    const met = this.#cluster.pairing.meet(this, code);
    if (met !== 'met') return refusal(met);
    for (const socket of this.#cluster.sockets) {
      if (socket.user !== undefined && equalRefs(socket.user, user)) {
        socket.push({ type: 'meets', device });
      }
    }
    return { type: 'meeting', address: '192.0.2.7', nearby: 0 };
  }

  #auth(frame: Frame<'auth'>): Answer {
    if (this.device !== undefined) return refusal('AUTH_PROOF');
    const state = this.#cluster.userState(frame.user);
    const entry = state && findDevice(state, frame.device);
    const nowMs = this.#cluster.time.nowMs();
    if (entry === undefined || !isDeviceActive(entry, nowMs)) return refusal('AUTH_DEVICE_UNKNOWN');
    const { device, expiry } = frame;
    const message = socketProofBytes({ ...this.#challenge, device, expiry });
    if (!this.#proves(entry.keys.sign, message, frame)) return refusal('AUTH_PROOF');
    if (this.#cluster.suspended.has(toHex(frame.user[1]))) return refusal('AUTH_SUSPENDED');
    this.user = frame.user;
    this.device = device;
    return { type: 'ok' };
  }

  /** The fields that bind a proof to this socket. */
  get #challenge() {
    const { realm } = this.#cluster;
    return { realm, node: this.node.id, origin: FAKE_ORIGIN, nonce: this.nonce };
  }

  #proves(point: Bytes, message: Bytes, { expiry, sig }: { expiry: number; sig: Bytes }): boolean {
    const lifeMs = expiry - this.#cluster.time.nowMs();
    if (lifeMs <= 0 || lifeMs > SOCKET_PROOF_LIFE_MAX_MS) return false;
    return this.#cluster.crypto.verifyChecks([{ kind: 'p256', point, message, signature: sig }]);
  }

  #enrol(frame: Frame<'enrol'>): Answer {
    const chain = this.#cluster.userByHandle(frame.handle);
    const credential = chain?.states
      .at(-1)
      ?.credentials.find(({ id }) => equalBytes(id, frame.credential));
    if (chain === undefined || credential === undefined) return refusal('AUTH_PASSKEY');
    const checked = validateAssertion(credential, enrolmentChallenge(frame.certificate), frame);
    if (!checked.ok || !this.#cluster.crypto.verifyChecks([checked.value]))
      return refusal('AUTH_PASSKEY');
    this.#enrolled = chain.ref;
    return this.#page('user', chain.ref, 0);
  }

  #register(frame: Frame<'register'>): Answer {
    const { token, admission, genesis } = frame;
    const opened = peekUserStatement(genesis);
    if (!opened.ok) return refusal(opened.code);
    const { statement } = opened.value;
    if (statement.kind !== 'user.genesis') return refusal('CHAIN_MALFORMED');
    if (token !== undefined) {
      if (this.#cluster.claimed || !equalBytes(token, this.#cluster.adminToken)) {
        return refusal('AUTH_ADMISSION');
      }
    } else if (admission !== undefined) {
      const pool = this.#cluster.poolState(admission.pool);
      const known = pool?.invites.some(
        ({ key, usesLeft }) => usesLeft > 0 && equalBytes(key, admission.key),
      );
      if (known !== true) return refusal('AUTH_ADMISSION');
    } else if (this.#cluster.accountSettings.register !== 'everybody')
      return refusal('AUTH_ADMISSION');
    const made = this.#cluster.appendUser(genesis);
    if (!made.ok) return refusal(made.code);
    const state = this.#cluster.userState(opened.value.user);
    if (admission !== undefined && state !== undefined) {
      const message = admitInput(this.#cluster.realm, state.handle);
      const { key: point, sig: signature } = admission;
      if (!this.#cluster.crypto.verifyChecks([{ kind: 'p256', point, message, signature }]))
        return refusal('AUTH_ADMISSION');
    }
    this.#cluster.claimed = true;
    return { type: 'ok', ...made.value };
  }

  #prove(frame: Frame<'prove'>): Answer {
    const { key, expiry, pool } = frame;
    const message = inviteProofBytes({ ...this.#challenge, invite: key, expiry });
    if (!this.#proves(key, message, frame)) return refusal('AUTH_PROOF');
    const invites = this.#cluster.poolState(pool)?.invites ?? [];
    const invite = invites.find((entry) => equalBytes(entry.key, key));
    if (invite === undefined) return refusal('CHAIN_UNKNOWN');
    if (invite.usesLeft === 0) return refusal('CHAIN_USED');
    this.#proved.push(pool);
    return this.#page('pool', pool, 0);
  }

  #recover(frame: Frame<'recover'>): Answer {
    const { key, expiry } = frame;
    const message = paperProofBytes({ ...this.#challenge, paper: key, expiry });
    if (!this.#proves(key, message, frame)) return refusal('AUTH_PROOF');
    const chain = this.#cluster.userByPaperKey(paperKeyHash(key));
    if (chain === undefined) return refusal('AUTH_PAPER_KEY');
    this.#enrolled = chain.ref;
    return this.#page('user', chain.ref, 0);
  }

  #signal(frame: Frame<'signal'>): Answer {
    const { user, device } = this;
    if (user === undefined || device === undefined) return refusal('AUTH_REQUIRED');
    const isWatching = this.watched.some((pool) => equalRefs(pool, frame.pool));
    if (!isWatching || !this.#cluster.isMember(frame.pool, user))
      return refusal('SIGNAL_NOT_MEMBER');
    // [HUB-8] The newest socket gets it.
    for (const other of [...this.#cluster.sockets].reverse()) {
      if (!other.watched.some((pool) => equalRefs(pool, frame.pool))) continue;
      if (other.device === undefined || !equalBytes(other.device, frame.to)) continue;
      other.push({ type: 'signal', pool: frame.pool, user, from: device, body: frame.body });
      return { type: 'ok' };
    }
    return refusal('SIGNAL_OFFLINE');
  }

  #mayRead(chain: ChainName, ref: Ref): boolean {
    const { user } = this;
    if (chain === 'pool') {
      const proved = this.#proved.some((pool) => equalRefs(pool, ref));
      return proved || (user !== undefined && this.#cluster.isOrWasMember(ref, user));
    }
    const own = [user, this.#enrolled].some((mine) => mine !== undefined && equalRefs(mine, ref));
    return own || (user !== undefined && this.#cluster.sharePool(user, ref));
  }

  #page(chain: ChainName, ref: Ref, from: number): Answer {
    const stored = this.#cluster.chainsOf(chain).get(toHex(ref[1]));
    if (stored === undefined) return refusal('CHAIN_UNKNOWN');
    // A client reads only so many pages of one chain.
    const length = Math.max(this.#cluster.chainEntriesPerPage, stored.links.length >> 5);
    const links = stored.links.slice(from, from + length);
    const more = from + links.length < stored.links.length ? 1 : 0;
    const state = stored.states.at(-1);
    const isBehind = from >= stored.links.length && state !== undefined;
    const newest = isBehind ? { head: [state.seq, state.head] as const } : {};
    const isDeleted = chain === 'user' && this.#cluster.deleted.has(toHex(ref[1]));
    const deleted = isDeleted && ({ deleted: 1 } as const);
    return { type: 'chain', chain, ref: stored.ref, from, links, more, ...newest, ...deleted };
  }
}
