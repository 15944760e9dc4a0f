// A WebRTC connection in the simulated network. It opens once both sides have each other's description and a candidate, if
// their machines have a path. It reports a lost path after the times that browsers take.

import type { Bytes } from '@rockpool/protocol';
import type { PathMeasurement } from '../../src/base/network/measurement.ts';
import type { ChannelEvents, PeerConnection, PeerConnectionEvents } from '../../src/base/ports.ts';
import { PROBE_LABEL } from '../../src/net/mesh/path-probe.ts';
import { SimChannel } from './channel.ts';
import type { Machine, Network } from './network.ts';

const DISCONNECTED_AFTER_MS = 5_000;
const FAILED_AFTER_MS = 15_000;
/** Of ICE, DTLS and SCTP together. */
const HANDSHAKE_ROUND_TRIPS = 4;
const FINGERPRINT = `a=fingerprint:sha-256 ${Array(32).fill('AB').join(':')}`;

type State = Parameters<PeerConnectionEvents['onState']>[0];

export class SimConnection implements PeerConnection {
  readonly network: Network<SimConnection>;
  readonly machine: Machine;
  reached: Machine | undefined;
  signalingState: PeerConnection['signalingState'] = 'stable';
  readonly #id: number;
  readonly #events: PeerConnectionEvents;
  readonly #channels: SimChannel[] = [];
  #state: State = 'new';
  #local = '';
  #remote = '';
  #descriptions = 0;
  #hasCandidate = false;
  #peer: SimConnection | undefined;
  /** Where the machine was when it gathered its candidates. */
  #site = -1;
  /** The sites of both machines when ICE last succeeded. */
  #pathSites = '';
  #isChecking = false;
  #cancelReport: (() => void) | undefined;

  constructor(network: Network<SimConnection>, machine: Machine, events: PeerConnectionEvents) {
    this.network = network;
    this.machine = machine;
    this.#events = events;
    this.#id = ++network.connectionsCreated;
    network.connections.set(this.#id, this);
  }

  /** False for an extra connection, which carries only blocks. */
  get isFirst(): boolean {
    return this.#channels.some(({ label }) => label === PROBE_LABEL);
  }

  async setLocalDescription() {
    if (this.#state === 'closed') throw new Error('the connection is closed');
    const type: 'offer' | 'answer' =
      this.signalingState === 'have-remote-offer' ? 'answer' : 'offer';
    this.#local = `v=0\r\no=- ${this.#id} ${this.#descriptions++} IN IP4 0.0.0.0\r\n${FINGERPRINT}\r\n`;
    this.#site = this.machine.site;
    this.signalingState = type === 'offer' ? 'have-local-offer' : 'stable';
    this.#later(2 * this.machine.delayMs, () => {
      this.#events.onCandidate(`candidate:1 1 udp 1 192.0.2.1 ${this.#id % 65_536} typ srflx`, '0');
    });
    this.checkPath();
    return { type, sdp: this.#local };
  }

  async setRemoteDescription(type: 'offer' | 'answer', sdp: string): Promise<void> {
    const { signalingState: state } = this;
    if (state !== 'have-local-offer' && (type !== 'offer' || state !== 'stable')) {
      throw new Error(`the signaling state ${state} does not allow a remote ${type}`);
    }
    this.#remote = sdp;
    this.#hasCandidate = false;
    this.#peer ??= this.network.connections.get(Number.parseInt(sdp.slice(9), 10));
    this.signalingState = type === 'offer' ? 'have-remote-offer' : 'stable';
    if (this.#state === 'new') this.#reportFailureLater();
  }

  async addCandidate(): Promise<void> {
    if (this.#remote === '') throw new Error('a candidate came before the remote description');
    this.#hasCandidate = true;
    this.checkPath();
  }

  createChannel(label: string, events: ChannelEvents): SimChannel {
    const channel = new SimChannel(this, label);
    channel.events = events;
    if (this.#channels.push(channel) === 1) this.restartIce();
    return channel;
  }

  takePaths(): boolean {
    return true;
  }

  restartIce(): void {
    this.#later(0, () => this.#events.onNegotiationNeeded());
  }

  remoteFingerprint(): Bytes | 'unavailable' {
    return 'unavailable';
  }

  async stats(): Promise<PathMeasurement> {
    if (this.reached === undefined) return {};
    return { roundTripMs: 2 * (this.machine.delayMs + this.reached.delayMs), relayed: false };
  }

  close(): void {
    for (const channel of this.#channels) channel.close();
    this.losePower();
  }

  /** Ends the connection without a word to the other side. */
  losePower(): void {
    for (const channel of this.#channels) channel.end();
    this.#state = 'closed';
    this.signalingState = 'closed';
    this.reached = undefined;
    this.network.connections.delete(this.#id);
    this.#peer?.checkPath();
  }

  /** A NAT has forgotten the port. Only new candidates bring the path back. */
  breakPath(): void {
    const peer = this.#peer;
    if (peer === undefined || this.reached === undefined) return;
    this.#site = -1;
    this.#pathSites = 'none';
    peer.#pathSites = 'none';
  }

  checkPath(): void {
    const peer = this.#peer;
    if (peer === undefined || this.#state === 'closed') return;
    const isOpen = peer.#state !== 'closed' && this.machine.side === peer.machine.side;
    if (isOpen && this.#pathSites === `${this.machine.site} ${peer.machine.site}`) {
      if (this.reached === undefined) this.#onPathFound(peer);
      return;
    }
    if (this.reached !== undefined) {
      this.reached = undefined;
      this.#cancelReport = this.#later(DISCONNECTED_AFTER_MS, () => {
        this.#report('disconnected');
        this.#reportFailureLater();
      });
    }
    if (isOpen && !this.#isChecking && this.#mayConnect(peer)) this.#connect(peer);
  }

  #mayConnect(peer: SimConnection): boolean {
    const isReady = (end: SimConnection, other: SimConnection) =>
      end.signalingState === 'stable' &&
      end.#remote === other.#local &&
      end.#site === end.machine.site;
    if (!isReady(this, peer) || !isReady(peer, this)) return false;
    const hasCandidate = this.#hasCandidate || peer.#hasCandidate;
    return hasCandidate && this.network.canConnect(this.machine, peer.machine);
  }

  #connect(peer: SimConnection): void {
    this.#isChecking = true;
    this.#later(HANDSHAKE_ROUND_TRIPS * 2 * (this.machine.delayMs + peer.machine.delayMs), () => {
      this.#isChecking = false;
      if (!this.#mayConnect(peer)) return;
      const isNew = this.#pathSites === '';
      this.#pathSites = `${this.machine.site} ${peer.machine.site}`;
      peer.#pathSites = `${peer.machine.site} ${this.machine.site}`;
      this.checkPath();
      peer.checkPath();
      if (!isNew) return;
      const [own, others] = [[...this.#channels], [...peer.#channels]];
      for (const channel of own) peer.#accept(channel);
      for (const channel of others) this.#accept(channel);
    });
  }

  #accept(remote: SimChannel): void {
    const channel = new SimChannel(this, remote.label);
    this.#channels.push(channel);
    channel.remote = remote;
    remote.remote = channel;
    this.#events.onChannel(channel, (events) => {
      channel.events = events;
    });
    this.#later(0, () => {
      remote.events?.onOpen();
      channel.events?.onOpen();
    });
  }

  #onPathFound(peer: SimConnection): void {
    this.reached = peer.machine;
    this.#cancelReport?.();
    this.#report('connected');
    this.#later(this.machine.delayMs + peer.machine.delayMs, () => {
      for (const channel of this.#channels) channel.deliver();
    });
  }

  #reportFailureLater(): void {
    this.#cancelReport?.();
    this.#cancelReport = this.#later(FAILED_AFTER_MS, () => this.#report('failed'));
  }

  #report(state: State): void {
    if (this.#state === state) return;
    this.#state = state;
    this.#events.onState(state);
  }

  #later(delayMs: number, run: () => void): () => void {
    return this.network.clock.after(delayMs, () => {
      if (this.#state !== 'closed') run();
    });
  }
}
