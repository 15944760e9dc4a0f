// A WebRTC connection to one device in one pool. It counts as connected once the other device's hello has
// signed both descriptions over the open channel.

import {
  type Bytes,
  bindingSignInput,
  CHANNEL_VERSION,
  type ChannelFrame,
  encodeCbor,
  type Head,
  LEVEL,
  type PeerSignal,
  readChannelFrame,
  toHex,
} from '@rockpool/protocol';
import type { PathMeasurement } from '../doctor/measurement.ts';
import { freeBuffer } from '../free-buffer.ts';
import {
  CONNECT_TIMEOUT_MS,
  CONTROL_BUFFER_MAX_BYTES,
  DISCONNECTED_WAIT_MS,
  ICE_RESTART_WAIT_MS,
  PEER_PING_MS,
} from '../limits.ts';
import { explainTrouble, type PathTrouble } from '../network/path-trouble.ts';
import { openConnection } from '../paths/hidden-address.ts';
import type {
  Channel,
  ChannelEvents,
  IcePaths,
  PeerConnection,
  PeerConnectionEvents,
  Platform,
} from '../ports.ts';
import { LazyExtra } from './extra/lazy-extra.ts';
import { bindingOf, type ConnectionParties, commonLevel, isHelloValid } from './hello.ts';
import { Negotiation } from './negotiation.ts';
import { PathProbe, PROBE_LABEL } from './path-probe.ts';
import type { Peer, PeerHandlers } from './peer.ts';
import type { Score } from './scores.ts';
import { signDescription, type VerifiedDescription } from './signal-proof.ts';

export interface DeviceConnectionHost {
  readonly platform: Platform;
  sign(message: Bytes): Promise<Bytes>;
  /** The pool's head that a device of this level can verify. */
  poolHead(level: 1 | 2): Head;
  /** Undefined while no connection is allowed. */
  paths(): IcePaths | undefined;
  readonly score: Score;
  /** Timeout for an offer without an answer. */
  readonly answerTimeoutMs: number;
  sendSignal(signal: PeerSignal): Promise<void>;
  /** The other device is authenticated. `head` is the newest link of the pool's chain that it knows. */
  onAuthenticated(connection: DeviceConnection, head: Head): PeerHandlers;
  onClosed(connection: DeviceConnection): void;
  onPathChanged(): void;
}

const EARLY_FRAMES_MAX = 64;
const PINGS_LOST_MAX = 3;

export class DeviceConnection implements Peer {
  readonly parties: ConnectionParties;
  readonly pool: string;
  readonly device: string;
  readonly user: string;
  /** Known once the other side has named its level. */
  level: 1 | 2 = 1;
  roundTripMs: number | undefined;
  /** The last known value; the path may be changing. */
  relayed: boolean;
  bulkOpen = false;
  closed = false;
  extra: LazyExtra | undefined;
  /**
   * Why the connection failed before the other device was authenticated; undefined if it ended in another
   * way.
   */
  trouble: PathTrouble | undefined;
  readonly createdMs: number;
  readonly #host: DeviceConnectionHost;
  readonly #relayOnly: boolean;
  readonly #connection: PeerConnection;
  readonly #negotiation: Negotiation;
  #control: Channel | undefined;
  #bulk: Channel | undefined;
  readonly #probe: PathProbe;
  #handlers: PeerHandlers | undefined;
  /** Settles once our own hello is sent. Nothing else may be sent before it. */
  #helloSent: Promise<void> | undefined;
  #isHelloReceived = false;
  #earlyFrames: ChannelFrame[] = [];
  #pingsLost = 0;
  readonly #timers = new Set<() => void>();
  #cancelRecovery: (() => void) | undefined;

  constructor(parties: ConnectionParties, host: DeviceConnectionHost, paths: IcePaths) {
    this.parties = parties;
    this.#host = host;
    this.pool = toHex(parties.pool);
    this.device = toHex(parties.remote);
    this.user = toHex(parties.remoteUser);
    this.#relayOnly = paths.relayOnly;
    this.relayed = paths.relayOnly;
    this.createdMs = host.platform.clock.nowMs();
    this.#probe = new PathProbe(host.platform.clock, () => this.#handlers !== undefined);
    this.#connection = openConnection(host.platform.peers, paths, {
      onNegotiationNeeded: () => this.#negotiation.onNegotiationNeeded(),
      onCandidate: (candidate, mid) => this.#negotiation.onLocalCandidate(candidate, mid),
      onChannel: (channel, listen) => this.#acceptChannel(channel, listen),
      onState: (state) => this.#stateChanged(state),
    });
    const polite = toHex(parties.self) < this.device;
    this.#negotiation = new Negotiation(this.#connection, polite, {
      sendDescription: (role, sdp, offer) => this.#sendDescription(role, sdp, offer),
      sendCandidate: (candidate, mid) => {
        const { pool, connection } = parties;
        void host.sendSignal({ type: 'candidate', pool, connection, candidate, mid });
      },
      onBroken: () => this.close(),
    });
    if (parties.initiator) {
      this.#control = this.#connection.createChannel(
        'control',
        this.#controlEvents(),
        undefined,
        String(LEVEL),
      );
      this.#bulk = this.#connection.createChannel('bulk', this.#bulkEvents());
      this.#probe.attach(this.#connection.createChannel(PROBE_LABEL, this.#probe.events(), 'once'));
    }
    this.#after(CONNECT_TIMEOUT_MS, () => {
      if (this.#handlers === undefined) this.#giveUp();
    });
    if (!parties.initiator || host.answerTimeoutMs >= CONNECT_TIMEOUT_MS) return;
    this.#after(host.answerTimeoutMs, () => {
      if (this.#negotiation.remoteFingerprint === undefined) this.close();
    });
  }

  get score(): Score {
    return this.#host.score;
  }

  get controlBufferedBytes(): number {
    return this.#control?.bufferedBytes ?? 0;
  }

  get bulkBufferedBytes(): number {
    return this.#bulk?.bufferedBytes ?? 0;
  }

  send(frame: ChannelFrame): boolean {
    if (this.controlBufferedBytes > CONTROL_BUFFER_MAX_BYTES) this.close();
    return !this.closed && this.#control?.send(encodeCbor(frame)) === true;
  }

  sendBulk(frame: Bytes): boolean {
    return !this.closed && this.#bulk?.send(frame) === true;
  }

  onRemoteDescription(verified: VerifiedDescription): void {
    this.#negotiation.onRemoteDescription(verified);
  }

  onRemoteCandidate(candidate: string, mid: string): void {
    this.#negotiation.onRemoteCandidate(candidate, mid);
  }

  /** Restarts ICE after a network change, before the connection is lost. */
  networkChanged(): void {
    if (!this.closed && this.#handlers !== undefined) this.#connection.restartIce();
  }

  measure(): Promise<PathMeasurement> {
    return this.#connection.stats();
  }

  lossRatio(): Promise<number | undefined> {
    return this.#probe.lossRatio();
  }

  /** Restarts ICE with new relay credentials before the old ones expire. False if the platform cannot. */
  renew(): boolean {
    const paths = this.#host.paths();
    if (this.closed || paths === undefined || !this.#connection.takePaths(paths)) return false;
    this.#connection.restartIce();
    return true;
  }

  close(): void {
    if (this.closed) return;
    this.closed = true;
    this.#negotiation.close();
    for (const cancel of this.#timers) cancel();
    this.#cancelRecovery?.();
    this.#connection.close();
    this.extra?.close();
    this.#handlers?.onClosed();
    this.#host.onClosed(this);
  }

  #giveUp(): void {
    const { localCandidates: own, remoteCandidates: other, remoteFingerprint } = this.#negotiation;
    const answered = remoteFingerprint !== undefined;
    this.trouble = explainTrouble({ own, other, answered, relayOnly: this.#relayOnly });
    this.close();
  }

  async #sendDescription(
    role: 'offer' | 'answer',
    sdp: Bytes,
    offer: Bytes | undefined,
  ): Promise<void> {
    const { pool, self, remote, connection } = this.parties;
    const unsigned = {
      type: 'description' as const,
      pool,
      from: self,
      to: remote,
      connection,
      role,
      sdp,
      time: this.#host.platform.clock.nowMs(),
      ...(offer === undefined ? {} : { offer }),
    };
    const signed = await signDescription(unsigned, (message) => this.#host.sign(message));
    await this.#host.sendSignal(signed);
  }

  /** Accepts the channels that the initiator created. */
  #acceptChannel(channel: Channel, listen: (events: ChannelEvents) => void): void {
    if (channel.label === 'control' && this.#control === undefined) {
      this.#control = channel;
      this.level = commonLevel(Number(channel.protocol));
      listen(this.#controlEvents());
    } else if (channel.label === 'bulk' && this.#bulk === undefined) {
      this.#bulk = channel;
      listen(this.#bulkEvents());
    } else if (channel.label === PROBE_LABEL && this.#probe.attach(channel)) {
      listen(this.#probe.events());
    } else {
      channel.close();
    }
  }

  #controlEvents(): ChannelEvents {
    return {
      // The side that began learns the level from the other's hello, and answers it.
      onOpen: () => {
        if (!this.parties.initiator) this.#helloSent = this.#sendHello(this.level);
      },
      onMessage: (frame) => this.#receive(frame),
      onClose: () => this.close(),
      onDrained: () => this.#handlers?.onControlDrained(),
    };
  }

  #bulkEvents(): ChannelEvents {
    return {
      onOpen: () => {
        this.bulkOpen = true;
        this.#handlers?.onBulkOpen();
      },
      onMessage: (frame) => {
        this.#handlers?.onBulk(frame);
        freeBuffer(frame);
      },
      onClose: () => this.close(),
      onDrained: () => this.#handlers?.onBulkDrained(),
    };
  }

  async #sendHello(version: number): Promise<void> {
    const poolHead = this.#host.poolHead(this.level);
    const binding = bindingOf(this.parties, this.#negotiation, 'self', poolHead);
    if (binding === undefined) {
      this.close();
      return;
    }
    const sig = await this.#host.sign(bindingSignInput(binding));
    this.send({ type: 'hello', version, device: this.parties.self, sig, poolHead });
  }

  #receive(bytes: Bytes): void {
    if (this.closed) return;
    const decoded = readChannelFrame(bytes);
    if (!decoded.ok) {
      if (decoded.code !== 'PROTOCOL_UNKNOWN_FRAME') this.close();
      return;
    }
    const frame = decoded.value;
    if (frame.type === 'hello') {
      if (this.#isHelloReceived) {
        this.close();
        return;
      }
      this.#isHelloReceived = true;
      if (this.parties.initiator) {
        this.level = commonLevel(frame.version);
        this.#helloSent = this.#sendHello(CHANNEL_VERSION);
      }
      void this.#verifyHello(frame);
    } else if (!this.#isHelloReceived) {
      this.close();
    } else if (this.#handlers === undefined) {
      if (this.#earlyFrames.length >= EARLY_FRAMES_MAX) this.close();
      else this.#earlyFrames.push(frame);
    } else {
      this.#handleFrame(frame, this.#handlers);
    }
  }

  #handleFrame(frame: ChannelFrame, handlers: PeerHandlers): void {
    if (frame.type === 'ping') this.send({ type: 'pong', time: frame.time });
    else if (frame.type === 'extra') this.extra?.onSignals(frame.signals);
    else if (frame.type === 'pong') {
      this.#pingsLost = 0;
      const rtt = this.#host.platform.clock.nowMs() - frame.time;
      if (this.roundTripMs === undefined && rtt >= 0) this.roundTripMs = rtt;
    } else handlers.onFrame(frame);
  }

  async #verifyHello(hello: Extract<ChannelFrame, { type: 'hello' }>): Promise<void> {
    const { crypto } = this.#host.platform;
    const connection = this.#connection;
    if (!(await isHelloValid(hello, this.parties, this.#negotiation, connection, crypto))) {
      this.close();
      return;
    }
    await this.#helloSent;
    if (this.closed) return;
    const handlers = this.#host.onAuthenticated(this, hello.poolHead);
    this.#handlers = handlers;
    const parts = { ...this.#host, parties: this.parties, first: connection, handlers };
    if (this.level > 1) this.extra = new LazyExtra(this, parts);
    for (const frame of this.#earlyFrames.splice(0)) this.#handleFrame(frame, handlers);
    if (this.bulkOpen) handlers.onBulkOpen();
    this.#ping();
  }

  #ping(): void {
    if (this.closed) return;
    if (this.#pingsLost >= PINGS_LOST_MAX) {
      this.score.strike('neighbour');
      this.close();
      return;
    }
    this.#pingsLost++;
    this.send({ type: 'ping', time: this.#host.platform.clock.nowMs() });
    void this.#connection.stats().then(
      (stats) => {
        this.relayed = stats.relayed ?? this.relayed;
        this.roundTripMs = stats.roundTripMs ?? this.roundTripMs;
        this.#host.onPathChanged();
      },
      () => {},
    );
    this.#after(PEER_PING_MS, () => this.#ping());
  }

  #stateChanged(state: Parameters<PeerConnectionEvents['onState']>[0]): void {
    if (this.closed) return;
    if (state === 'connected') {
      this.#cancelRecovery?.();
      this.#cancelRecovery = undefined;
    } else if (state === 'closed') {
      this.close();
    } else if (state === 'disconnected' || state === 'failed') {
      this.#recover(state);
    }
  }

  /** Restarts ICE when the path breaks, and closes the connection only if that fails. */
  #recover(state: 'disconnected' | 'failed'): void {
    if (this.#handlers === undefined) {
      if (state === 'failed') this.#giveUp();
      return;
    }
    this.#cancelRecovery?.();
    const { clock } = this.#host.platform;
    const restart = () => {
      if (this.parties.initiator) this.#connection.restartIce();
      this.#cancelRecovery = clock.after(ICE_RESTART_WAIT_MS, () => this.close());
    };
    if (state === 'failed') restart();
    else this.#cancelRecovery = clock.after(DISCONNECTED_WAIT_MS, restart);
  }

  #after(delayMs: number, run: () => void): void {
    const cancel = this.#host.platform.clock.after(delayMs, () => {
      this.#timers.delete(cancel);
      run();
    });
    this.#timers.add(cancel);
  }
}
