// Implements a WebRTC connection to one device in one pool. It is established once the other device has sent a `hello`
// frame with its signature over both session descriptions. Two agents then move the connection to TLS if they can.

import {
  type Bytes,
  bindingSignInput,
  CHANNEL_VERSION,
  type ChannelFrame,
  encodeCbor,
  type RelayFault,
  readChannelFrame,
  toHex,
} from '@rockpool/protocol';
import { freeBuffer } from '../../base/free-buffer.ts';
import type { PathMeasurement } from '../../base/network/measurement.ts';
import type {
  Channel,
  ChannelEvents,
  IcePaths,
  PeerConnection,
  PeerConnectionEvents,
} from '../../base/ports.ts';
import type { PathError } from '../../view/pool.ts';
import { CONNECT_TIMEOUT_MS, CONTROL_BUFFER_MAX_BYTES, PEER_PING_MS } from '../limits.ts';
import { openConnection } from '../paths/hidden-address.ts';
import { explainError, relayFaultOf } from '../paths/path-error.ts';
import type { ConnectionDeps } from './connection-deps.ts';
import { LazyExtraConnections } from './extra/lazy-extra.ts';
import { bindingOf, type ConnectionParties, isHelloValid } from './hello.ts';
import { MovableChannel } from './movable-channel.ts';
import { Negotiation } from './negotiation.ts';
import { PathProbe, PROBE_LABEL } from './path-probe.ts';
import { PathRecovery } from './path-recovery.ts';
import type { Peer, PeerHandlers } from './peer.ts';
import type { Score } from './scores.ts';
import { signDescription, type VerifiedDescription } from './signal-proof.ts';

type DeviceConnectionDeps = ConnectionDeps<DeviceConnection>;

const EARLY_FRAMES_MAX = 64;
const PINGS_LOST_MAX = 3;

export class DeviceConnection implements Peer {
  readonly parties: ConnectionParties;
  readonly pool: string;
  readonly device: string;
  readonly user: string;
  roundTripMs: number | undefined;
  /** True if the path went through a TURN server when it was last measured. */
  relayed: boolean;
  bulkOpen = false;
  closed = false;
  extra: LazyExtraConnections | undefined;
  /**
   * Says why the connection failed before the other device was authenticated. The field is undefined if the connection
   * ended in another way.
   */
  error: PathError | undefined;
  relayFault: RelayFault | undefined;
  readonly createdMs: number;
  readonly #deps: DeviceConnectionDeps;
  readonly #relayOnly: boolean;
  readonly #knowsRelay: boolean;
  readonly #connection: PeerConnection;
  readonly #negotiation: Negotiation;
  readonly #control = new MovableChannel('control', this.#controlEvents());
  readonly #bulk = new MovableChannel('bulk', this.#bulkEvents());
  readonly #probe: PathProbe;
  #handlers: PeerHandlers | undefined;
  /** This promise settles once this device's hello is sent. Nothing else may be sent before the hello. */
  #helloSent: Promise<void> | undefined;
  #isHelloReceived = false;
  #earlyFrames: ChannelFrame[] = [];
  #pingsLost = 0;
  /** Remembers the path that was reported last. Each report builds a new view, so an unchanged path is not reported again. */
  #reportedPath = '';
  readonly #timers = new Set<() => void>();
  readonly #recovery: PathRecovery;
  /** Measures the path in place of WebRTC's statistics. It is undefined until the channels have moved to TLS. */
  #measureTls: (() => PathMeasurement) | undefined;

  constructor(parties: ConnectionParties, deps: DeviceConnectionDeps, paths: IcePaths) {
    this.parties = parties;
    this.#deps = deps;
    this.pool = toHex(parties.pool);
    this.device = toHex(parties.remote);
    this.user = toHex(parties.remoteUser);
    this.#relayOnly = paths.relayOnly;
    this.#knowsRelay = paths.turn !== undefined;
    this.relayed = paths.relayOnly;
    this.createdMs = deps.platform.clock.nowMs();
    this.#probe = new PathProbe(deps.platform.clock, () => this.#handlers !== undefined);
    this.#connection = openConnection(deps.platform.peers, paths, {
      onNegotiationNeeded: () => this.#negotiation.onNegotiationNeeded(),
      onCandidate: (candidate, mid) => this.#negotiation.onLocalCandidate(candidate, mid),
      onChannel: (channel, listen) => this.#acceptChannel(channel, listen),
      onState: (state) => this.#stateChanged(state),
    });
    this.#recovery = new PathRecovery(
      deps.platform.clock,
      () => this.#findPath(),
      () => this.close(),
    );
    const polite = toHex(parties.self) < this.device;
    this.#negotiation = new Negotiation(this.#connection, polite, {
      sendDescription: (role, sdp, offer) => this.#sendDescription(role, sdp, offer),
      sendCandidate: (candidate, mid) => {
        const { pool, connection } = parties;
        void deps.sendSignal({ type: 'candidate', pool, connection, candidate, mid });
      },
      onBroken: () => this.close(),
    });
    if (parties.initiator) {
      const [connection, control, bulk] = [this.#connection, this.#control, this.#bulk];
      control.outlet = connection.createChannel('control', control.events());
      bulk.outlet = connection.createChannel('bulk', bulk.events());
      this.#probe.attach(connection.createChannel(PROBE_LABEL, this.#probe.events(), 'once'));
    }
    this.#after(CONNECT_TIMEOUT_MS, () => {
      if (this.#handlers === undefined) this.#giveUp();
    });
    if (!parties.initiator || deps.answerTimeoutMs >= CONNECT_TIMEOUT_MS) return;
    this.#after(deps.answerTimeoutMs, () => {
      if (this.#negotiation.remoteFingerprint === undefined) this.close();
    });
  }

  get score(): Score {
    return this.#deps.score;
  }

  get controlBufferedBytes(): number {
    return this.#control.bufferedBytes;
  }

  get bulkBufferedBytes(): number {
    return this.#bulk.bufferedBytes;
  }

  send(frame: ChannelFrame): boolean {
    if (this.controlBufferedBytes > CONTROL_BUFFER_MAX_BYTES) this.close();
    return !this.closed && this.#control.send(encodeCbor(frame));
  }

  sendBulk(frame: Bytes): boolean {
    return !this.closed && this.#bulk.send(frame);
  }

  onRemoteDescription(verified: VerifiedDescription): void {
    this.#negotiation.onRemoteDescription(verified);
  }

  onRemoteCandidate(candidate: string, mid: string): void {
    this.#negotiation.onRemoteCandidate(candidate, mid);
  }

  /** Restarts ICE after a network change, before the connection is lost. A connection that cannot change its path is closed. */
  networkChanged(): void {
    if (this.#measureTls || !this.#deps.canRestartIce) this.close();
    else if (!this.closed && this.#handlers !== undefined) this.#connection.restartIce();
  }

  async measure(): Promise<PathMeasurement> {
    if (this.#measureTls === undefined) return this.#connection.stats();
    const { roundTripMs } = this;
    return { ...this.#measureTls(), ...(roundTripMs === undefined ? {} : { roundTripMs }) };
  }

  /** Returns undefined once the connection has moved to TLS, because TCP hides packet loss. */
  async lossRatio(): Promise<number | undefined> {
    const ratio = this.#measureTls ? undefined : await this.#probe.lossRatio();
    return this.#measureTls ? undefined : ratio;
  }

  /** Restarts ICE with new relay credentials before the old credentials expire. Returns false if a restart is not possible. */
  renew(): boolean {
    const paths = this.#deps.paths();
    if (this.closed || paths === undefined || !this.#deps.canRestartIce) return false;
    if (!this.#connection.takePaths(paths)) return false;
    this.#connection.restartIce();
    return true;
  }

  close(): void {
    if (this.closed) return;
    this.closed = true;
    this.#negotiation.close();
    for (const cancel of this.#timers) cancel();
    this.#recovery.stop();
    this.#connection.close();
    this.extra?.close();
    this.#handlers?.onClosed();
    this.#deps.onClosed(this);
  }

  #findPath(): void {
    if (!this.#deps.canRestartIce) this.#deps.onStalled();
    else if (this.parties.initiator) this.#connection.restartIce();
  }

  #giveUp(): void {
    const { localCandidates: own, remoteCandidates: other, remoteFingerprint } = this.#negotiation;
    const answered = remoteFingerprint !== undefined;
    const attempt = {
      own,
      other,
      answered,
      relayOnly: this.#relayOnly,
      knowsRelay: this.#knowsRelay,
    };
    this.error = explainError(attempt);
    // If the connect timeout fires this late, this device has been asleep, so the relay is not blamed.
    const hasSlept = this.#deps.platform.clock.nowMs() - this.createdMs > 1.5 * CONNECT_TIMEOUT_MS;
    this.relayFault = hasSlept ? undefined : relayFaultOf(attempt);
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
      time: this.#deps.platform.clock.nowMs(),
      ...(offer === undefined ? {} : { offer }),
    };
    const signed = await signDescription(unsigned, (message) => this.#deps.sign(message));
    await this.#deps.sendSignal(signed);
  }

  /** Accepts the channels that the initiator created. */
  #acceptChannel(channel: Channel, listen: (events: ChannelEvents) => void): void {
    if (channel.label === 'control' && this.#control.outlet === undefined) {
      this.#control.outlet = channel;
      listen(this.#control.events());
    } else if (channel.label === 'bulk' && this.#bulk.outlet === undefined) {
      this.#bulk.outlet = channel;
      listen(this.#bulk.events());
    } else if (channel.label === PROBE_LABEL && this.#probe.attach(channel)) {
      listen(this.#probe.events());
    } else {
      channel.close();
    }
  }

  #controlEvents(): ChannelEvents {
    return {
      // The initiator sends its hello second, once the other side's hello has shown that the other side is listening.
      onOpen: () => {
        if (!this.parties.initiator) this.#helloSent = this.#sendHello();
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
        if (this.#handlers) this.#onReady(this.#handlers);
      },
      onMessage: (frame) => {
        this.#handlers?.onBulk(frame);
        freeBuffer(frame);
      },
      onClose: () => this.close(),
      onDrained: () => this.#handlers?.onBulkDrained(),
    };
  }

  async #sendHello(): Promise<void> {
    const poolHead = this.#deps.poolHead();
    const binding = bindingOf(this.parties, this.#negotiation, 'self', poolHead);
    if (binding === undefined) {
      this.close();
      return;
    }
    const sig = await this.#deps.sign(bindingSignInput(binding));
    this.send({
      type: 'hello',
      version: CHANNEL_VERSION,
      device: this.parties.self,
      sig,
      poolHead,
    });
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
      if (this.parties.initiator) this.#helloSent = this.#sendHello();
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
      const rtt = this.#deps.platform.clock.nowMs() - frame.time;
      if (rtt >= 0 && (this.#measureTls || this.roundTripMs === undefined)) this.roundTripMs = rtt;
    } else handlers.onFrame(frame);
  }

  async #verifyHello(hello: Extract<ChannelFrame, { type: 'hello' }>): Promise<void> {
    const { crypto } = this.#deps.platform;
    const connection = this.#connection;
    if (!(await isHelloValid(hello, this.parties, this.#negotiation, connection, crypto))) {
      this.close();
      return;
    }
    await this.#helloSent;
    if (this.closed) return;
    const handlers = this.#deps.onAuthenticated(this, hello.poolHead);
    this.#handlers = handlers;
    this.extra = this.#createExtra(handlers);
    for (const frame of this.#earlyFrames.splice(0)) this.#handleFrame(frame, handlers);
    if (this.bulkOpen) this.#onReady(handlers);
    this.#ping();
  }

  #createExtra(handlers: PeerHandlers): LazyExtraConnections {
    return new LazyExtraConnections(this, {
      ...{ ...this.#deps, parties: this.parties, first: this.#connection, handlers },
      channels: [this.#control, this.#bulk],
      onMoved: (measure) => {
        this.#measureTls = measure;
        this.#recovery.stop();
      },
      close: () => this.close(),
    });
  }

  /** This runs once the other device is authenticated and both channels are open. */
  #onReady(handlers: PeerHandlers): void {
    handlers.onBulkOpen();
    if (this.#deps.isBetweenPrograms) this.extra?.move();
  }

  #ping(): void {
    if (this.closed) return;
    if (this.#pingsLost >= PINGS_LOST_MAX) {
      // On TLS the lost pings do not count against the device, because without ICE a broken path looks the same.
      if (this.#measureTls === undefined) this.score.strike('neighbour');
      this.close();
      return;
    }
    this.#pingsLost++;
    this.send({ type: 'ping', time: this.#deps.platform.clock.nowMs() });
    void this.measure().then(
      (stats) => {
        this.relayed = stats.relayed ?? this.relayed;
        this.roundTripMs = stats.roundTripMs ?? this.roundTripMs;
        const path = `${this.relayed} ${Math.round(this.roundTripMs ?? -1)}`;
        if (path !== this.#reportedPath) this.#deps.onPathChanged();
        this.#reportedPath = path;
      },
      () => {},
    );
    this.#after(PEER_PING_MS, () => this.#ping());
  }

  #stateChanged(state: Parameters<PeerConnectionEvents['onState']>[0]): void {
    if (this.closed || this.#measureTls) return;
    if (state === 'connected') this.#recovery.stop();
    else if (state === 'closed') this.close();
    else if (state !== 'disconnected' && state !== 'failed') return;
    else if (this.#handlers !== undefined) this.#recovery.start(state);
    else if (state === 'failed') this.#giveUp();
  }

  #after(delayMs: number, run: () => void): void {
    const cancel = this.#deps.platform.clock.after(delayMs, () => {
      this.#timers.delete(cancel);
      run();
    });
    this.#timers.add(cancel);
  }
}
