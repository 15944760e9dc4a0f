// A network of peer connections in one process. Descriptions contain a fake certificate, and a connection
// opens only between the two devices whose certificates they announce.

import { toHex } from '@rockpool/protocol';
import type { PathMeasurement } from '../src/base/network/measurement.ts';
import type {
  Channel,
  ChannelEvents,
  IcePaths,
  PeerConnection,
  PeerConnectionEvents,
  PeerConnectionPort,
} from '../src/base/ports.ts';
import { FakeChannel, type Tamper } from './fake-channel.ts';
import { type FakeCrypto, fakeCrypto } from './fake-crypto.ts';
import type { FakeLinks } from './fake-links.ts';
import type { VirtualTime } from './virtual-time.ts';

export class FakePeerNetwork {
  readonly time: VirtualTime;
  readonly crypto: FakeCrypto;
  readonly connections = new Map<string, FakeConnection>();
  /** Lets a test change frames in transit, or drop them (undefined). */
  tamper: Tamper = (_, frame) => frame;
  /** The certificate that a device actually receives; another one in a machine-in-the-middle test. */
  liveFingerprint: (fingerprint: Uint8Array) => Uint8Array = (fingerprint) => fingerprint;
  bytesCarried = 0;
  /** Without them, frames take no time. */
  links: FakeLinks | undefined;
  /** Blocks all paths between networks. */
  isBlocked = false;
  /** Whether two owners can connect directly. */
  hasPath: (a: object, b: object) => boolean = () => true;
  /** Whether connections support new servers and ICE restarts. */
  restartsIce = true;
  /** The owners whose connections end at an ICE restart of either side, as those of libdatachannel do. */
  readonly likeAgents = new Set<object>();
  /** The platform refuses to create connections. */
  isExhausted = false;

  constructor(time: VirtualTime, crypto = fakeCrypto()) {
    this.crypto = crypto;
    this.time = time;
  }

  /** Connections created through this port belong to `owner`. */
  port(owner: object = {}): PeerConnectionPort {
    return {
      canRelay: (url) => url.startsWith('turn:'),
      create: (paths, events) => {
        if (this.isExhausted) throw new Error('too many connections');
        const connection = new FakeConnection(this, events, owner, paths);
        this.connections.set(connection.id, connection);
        return connection;
      },
    };
  }

  get openCount(): number {
    return [...this.connections.values()].filter((each) => each.state === 'connected').length;
  }

  /** Breaks the path of every open connection. New candidates restore it. */
  breakAllPaths(): void {
    for (const connection of this.connections.values()) connection.breakPath();
  }

  /** The owner's machine loses power: its connections go silent without notice. */
  losePower(owner: object): void {
    for (const connection of [...this.connections.values()]) {
      if (connection.owner === owner) connection.losePower();
    }
  }

  /** Closes every open connection. */
  closeAll(): void {
    for (const connection of [...this.connections.values()]) connection.fail();
  }
}

interface Description {
  readonly type: 'offer' | 'answer';
  readonly sdp: string;
}

export class FakeConnection implements PeerConnection {
  readonly id: string;
  readonly fingerprint: Uint8Array;
  readonly owner: object;
  paths: IcePaths;
  readonly #network: FakePeerNetwork;
  readonly #events: PeerConnectionEvents;
  readonly #channels: FakeChannel[] = [];
  state: 'new' | 'connecting' | 'connected' | 'disconnected' | 'failed' | 'closed' = 'new';
  signalingState: PeerConnection['signalingState'] = 'stable';
  #local: Description | undefined;
  #remote: Description | undefined;
  #generation = 0;
  #candidates = 0;
  #peer: FakeConnection | undefined;

  constructor(
    network: FakePeerNetwork,
    events: PeerConnectionEvents,
    owner: object,
    paths: IcePaths,
  ) {
    this.id = toHex(network.crypto.bytes(8));
    this.fingerprint = network.crypto.bytes(32);
    this.owner = owner;
    this.paths = paths;
    this.#network = network;
    this.#events = events;
  }

  async setLocalDescription(): Promise<Description> {
    if (this.state === 'closed') throw new Error('closed');
    const type = this.signalingState === 'have-remote-offer' ? 'answer' : 'offer';
    const pairs = [...this.fingerprint].map((byte) => byte.toString(16).padStart(2, '0'));
    const sdp = [
      'v=0',
      `o=- ${this.id} ${this.#generation} IN IP4 0.0.0.0`,
      `a=fingerprint:sha-256 ${pairs.join(':').toUpperCase()}`,
      '',
    ].join('\r\n');
    this.#local = { type, sdp };
    this.signalingState = type === 'offer' ? 'have-local-offer' : 'stable';
    this.#network.time.defer(() => {
      if (this.state === 'closed') return;
      const kind = this.paths.relayOnly ? 'relay raddr 0.0.0.0 rport 0' : 'host';
      const where = `192.0.2.1 ${9 + this.#generation}`;
      this.#events.onCandidate(`candidate:${this.id} 1 udp 1 ${where} typ ${kind}`, '0');
      this.#events.onCandidate('', '0');
    });
    this.#connectIfReady();
    return this.#local;
  }

  async setRemoteDescription(type: 'offer' | 'answer', sdp: string): Promise<void> {
    if (this.state === 'closed') throw new Error('closed');
    const isOpenOffer = this.signalingState === 'have-local-offer';
    const fits = isOpenOffer || (type === 'offer' && this.signalingState === 'stable');
    if (!fits)
      throw new Error(`the signaling state ${this.signalingState} does not allow a remote ${type}`);
    if (!/^o=- [0-9a-f]{16} /m.test(sdp))
      throw new Error('the description was not created by a fake connection');
    if (this.#remote !== undefined && this.#remote.sdp !== sdp && this.#isLikeAgent)
      throw new Error('the other side restarts ICE, which this platform does not support');
    this.#remote = { type, sdp };
    this.signalingState = type === 'offer' ? 'have-remote-offer' : 'stable';
    this.#connectIfReady();
  }

  async addCandidate(): Promise<void> {
    if (this.#remote === undefined)
      throw new Error('a candidate was added before the remote description');
    this.#candidates++;
    this.#connectIfReady();
  }

  createChannel(label: string, events: ChannelEvents): Channel {
    const channel = new FakeChannel(this.#network, this, label, events);
    this.#channels.push(channel);
    if (this.#channels.length === 1) this.#negotiateSoon();
    return channel;
  }

  takePaths(paths: IcePaths): boolean {
    if (!this.#network.restartsIce) return false;
    this.paths = paths;
    return true;
  }

  get #isLikeAgent(): boolean {
    return this.#network.likeAgents.has(this.owner);
  }

  restartIce(): void {
    if (this.#isLikeAgent) {
      this.close();
      this.#network.time.defer(() => this.#events.onState('closed'));
    }
    if (this.state === 'closed') return;
    this.#generation++;
    this.#candidates = 0;
    this.#negotiateSoon();
  }

  #negotiateSoon(): void {
    this.#network.time.defer(() => {
      if (this.state !== 'closed') this.#events.onNegotiationNeeded();
    });
  }

  remoteFingerprint(): Uint8Array {
    return this.#network.liveFingerprint(this.#peer?.fingerprint ?? new Uint8Array(0));
  }

  async stats(): Promise<PathMeasurement> {
    if (this.state !== 'connected') return {};
    return {
      roundTripMs: 2 * (this.#network.links?.delayMs ?? 0) || 1,
      relayed: this.paths.relayOnly || this.#peer?.paths.relayOnly === true,
    };
  }

  remoteAddress() {
    return '192.0.2.2';
  }

  close(): void {
    // Over a broken path, the other side does not hear of the end.
    const peer = this.state === 'disconnected' ? undefined : this.#peer;
    this.#end();
    peer?.onPeerClosed();
  }

  /** Breaks the path; both sides are notified. */
  breakPath(): void {
    if (this.state !== 'connected') return;
    for (const side of [this, this.#peer]) side?.setState('disconnected');
  }

  fail(): void {
    if (this.state === 'closed') return;
    this.setState('failed');
    this.close();
    this.#events.onState('closed');
  }

  losePower(): void {
    this.#peer = undefined;
    for (const channel of this.#channels) channel.losePower();
    this.#end();
  }

  /** The other side closed the connection, so its channels report a close. */
  onPeerClosed(): void {
    if (this.state === 'closed') return;
    for (const channel of this.#channels) channel.closeThisEnd();
  }

  setState(state: FakeConnection['state']): void {
    if (this.state === 'closed' || this.state === state) return;
    this.state = state;
    const reachable = state === 'connected';
    for (const channel of this.#channels) channel.isReachable = reachable;
    this.#network.time.defer(() => this.#events.onState(state));
  }

  #end(): void {
    this.state = 'closed';
    this.signalingState = 'closed';
    this.#network.connections.delete(this.id);
    for (const channel of this.#channels) channel.closeThisEnd();
  }

  #connectIfReady(): void {
    const peerId = this.#remote?.sdp.match(/^o=- (\S+)/m)?.[1];
    const peer = peerId === undefined ? undefined : this.#network.connections.get(peerId);
    if (peer === undefined || this.signalingState !== 'stable') return;
    if (peer.signalingState !== 'stable' || peer.#remote === undefined) return;
    const agreed = peer.#remote.sdp === this.#local?.sdp && this.#remote?.sdp === peer.#local?.sdp;
    // As in DTLS, each side sends its certificate, and the other compares it with the description.
    if (!agreed || this.#network.isBlocked) return;
    if (!this.#network.hasPath(this.owner, peer.owner)) return;
    if (this.#candidates + peer.#candidates === 0) return;
    if (this.state === 'connected') return;
    const first = this.#peer === undefined;
    this.#peer = peer;
    peer.#peer = this;
    if (first) this.#connectChannels(peer);
    this.setState('connected');
    peer.setState('connected');
    for (const channel of [...this.#channels, ...peer.#channels]) channel.pump();
  }

  #connectChannels(peer: FakeConnection): void {
    const [mine, theirs] = [[...this.#channels], [...peer.#channels]];
    this.#addRemoteEnds(mine, peer);
    peer.#addRemoteEnds(theirs, this);
  }

  #addRemoteEnds(channels: readonly FakeChannel[], to: FakeConnection): void {
    for (const channel of channels) {
      const remoteEnd = new FakeChannel(this.#network, to, channel.label, undefined);
      to.#channels.push(remoteEnd);
      channel.remoteEnd = remoteEnd;
      remoteEnd.remoteEnd = channel;
      this.#network.time.defer(() => {
        to.#events.onChannel(remoteEnd, (events) => {
          remoteEnd.events = events;
          this.#network.time.defer(() => remoteEnd.events?.onOpen());
        });
        channel.open = true;
        remoteEnd.open = true;
        channel.events?.onOpen();
      });
    }
  }
}
