// A call's WebRTC connection to one other device. It has media sections for the microphone, the camera and the screen
// from the start, so turning one on needs no negotiation. Only one side makes offers, so offers never collide; the
// other side asks for an offer until it is connected. If a signal is lost, a new offer restarts ICE.

import { SerialQueue } from '@rockpool/async/serial-queue';
import type { CallSignal, IcePaths } from '@rockpool/client-core';
import { configurationOf } from '../../platform/adapters/peer-connections.ts';
import { logged } from '../../platform/log.ts';
import { Observable } from '../../ui/observable.ts';
import { encodingOf, SLOTS, type Slot } from './rates.ts';

export type Tracks = Readonly<Partial<Record<Slot, MediaStreamTrack | undefined>>>;

export interface ConnectionState {
  /** In the phase `noPath`, attempts to connect continue, but the person is told of the failure. */
  readonly phase: 'connecting' | 'connected' | 'reconnecting' | 'noPath';
  readonly tracks: Tracks;
  readonly isSpeaking: boolean;
}

export interface PeerDeps {
  readonly isOffering: boolean;
  signal(signal: CallSignal): void;
  paths(): Promise<IcePaths | undefined>;
  sent(): { readonly tracks: Tracks; readonly others: number };
}

/** How often `check` is to be called. */
export const CHECK_MS = 250;
const REQUEST_PAUSE_MS = 500;
/** A new SDP offer is sent if the peer has not answered within this time. The time doubles after a late answer. */
const ANSWER_WAIT_MS = 2_000;
const ANSWER_WAIT_MAX_MS = 8_000;
/** ICE gets this long to connect after an offer was answered, and longer with each further attempt. */
const ICE_WAIT_MS = 5_000;
const ICE_WAIT_MAX_MS = 30_000;
const NO_PATH_MS = 20_000;
/** The audio level, from 0 to 1, at which somebody counts as speaking. */
const SPEAKING_LEVEL = 0.02;
const SPEAKING_HOLD_MS = 600;

export class CallConnection {
  readonly state = new Observable<ConnectionState>({
    phase: 'connecting',
    tracks: {},
    isSpeaking: false,
  });
  readonly #deps: PeerDeps;
  #connection: RTCPeerConnection | undefined;
  readonly #steps = new SerialQueue();
  #round = 0;
  /**
   * Each offer begins a numbered round. This is the round of the newest offer received, which on a busy device may
   * still be queued behind older offers.
   */
  #offeredRound = 0;
  /** Counts the attempts since the connection last worked. */
  #attempts = 0;
  #disconnectedSinceMs: number | undefined = performance.now();
  #wasConnected = false;
  #offeredMs = Number.NEGATIVE_INFINITY;
  #isAnswered = false;
  #answerWaitMs = ANSWER_WAIT_MS;
  #requestedMs = Number.NEGATIVE_INFINITY;
  #spokeMs = Number.NEGATIVE_INFINITY;
  /** ICE candidates are buffered here until their session description has been sent. */
  #bufferedCandidates: string[] | undefined;
  #isClosed = false;

  constructor(deps: PeerDeps) {
    this.#deps = deps;
  }

  check(): void {
    const nowMs = performance.now();
    const isConnected = this.#connection?.connectionState === 'connected';
    this.#disconnectedSinceMs = isConnected ? undefined : (this.#disconnectedSinceMs ?? nowMs);
    this.#wasConnected ||= isConnected;
    if (isConnected) [this.#attempts, this.#answerWaitMs] = [0, ANSWER_WAIT_MS];
    else this.restart();
    const [heard] = this.#connection?.getReceivers()[0]?.getSynchronizationSources() ?? [];
    if (isConnected && (heard?.audioLevel ?? 0) > SPEAKING_LEVEL) this.#spokeMs = nowMs;
    const waiting = this.#wasConnected ? 'reconnecting' : 'connecting';
    const errorMs = this.#disconnectedSinceMs ?? nowMs;
    const error = nowMs - errorMs > NO_PATH_MS ? 'noPath' : waiting;
    const phase = isConnected ? 'connected' : error;
    const isSpeaking = nowMs - this.#spokeMs < SPEAKING_HOLD_MS;
    const before = this.state.get();
    if (phase !== before.phase || isSpeaking !== before.isSpeaking)
      this.state.change({ phase, isSpeaking });
  }

  /** Starts an ICE restart, or asks the other side for one, unless a restart is already under way. */
  restart(): void {
    const nowMs = performance.now();
    if (this.#deps.isOffering) {
      const iceMs = Math.min(ICE_WAIT_MAX_MS, ICE_WAIT_MS * Math.max(1, this.#attempts));
      if (nowMs - this.#offeredMs < (this.#isAnswered ? iceMs : this.#answerWaitMs)) return;
      [this.#offeredMs, this.#isAnswered] = [nowMs, false];
      this.#enqueue(() => this.#offer());
    } else if (nowMs - this.#requestedMs >= REQUEST_PAUSE_MS) {
      this.#requestedMs = nowMs;
      this.#deps.signal({ kind: 'request', round: this.#offeredRound, text: '' });
    }
  }

  onSignal({ kind, round, text }: CallSignal): void {
    const { isOffering } = this.#deps;
    // A late answer doubles the wait. Otherwise a slow device or connection would answer each offer just after it was
    // replaced, and never connect.
    if (kind === 'answer' && round < this.#round)
      this.#answerWaitMs = Math.min(ANSWER_WAIT_MAX_MS, 2 * this.#answerWaitMs);
    if (kind === 'request' && isOffering) {
      // A request with round 0 means that the other side has no connection to this device: it has missed the offer, or
      // has dropped the connection. A new offer is then made at once.
      if (round === 0 && performance.now() - this.#offeredMs >= REQUEST_PAUSE_MS) {
        this.#offeredMs = Number.NEGATIVE_INFINITY;
        this.#enqueue(async () => void (this.#connection?.remoteDescription && this.#discard()));
      }
      this.restart();
    }
    if (kind === 'offer' && !isOffering) this.#offeredRound = Math.max(this.#offeredRound, round);
    this.#enqueue(async () => {
      // Signals of replaced offers are skipped, because answering them would delay the answer to the newest offer too.
      if (round < this.#offeredRound) return;
      if (kind === 'offer' && !isOffering && round > this.#round) await this.#answer(round, text);
      else if (round !== this.#round) return;
      else if (kind === 'candidate')
        await this.#connection?.addIceCandidate({ candidate: text, sdpMLineIndex: 0 });
      else if (kind === 'answer' && isOffering) {
        await this.#connection?.setRemoteDescription({ type: 'answer', sdp: text });
        this.#isAnswered = true;
        this.#attempts++;
        await this.#applyTracks();
      }
    });
  }

  /** The owner of this connection calls this method when the result of `deps.sent()` has changed. */
  onSentChanged(): void {
    this.#enqueue(() => this.#applyTracks());
  }

  close(): void {
    this.#isClosed = true;
    this.#connection?.close();
  }

  /** Drops the connection, because the other side has made a new one. */
  #discard(): void {
    this.#connection?.close();
    this.#connection = undefined;
  }

  /** Queues a step of the negotiation. A failed step leaves the connection unconnected, which `check` notices. */
  #enqueue(run: () => Promise<void>): void {
    this.#steps
      .run(() => (this.#isClosed ? undefined : run()))
      .catch(logged('A step of connecting a call failed.'));
  }

  /** TURN credentials expire, so each round of negotiation fetches the current ones. */
  async #configured(): Promise<RTCPeerConnection> {
    const paths = await this.#deps.paths();
    if (paths === undefined || this.#isClosed) throw new Error('no connection is allowed');
    const configuration = configurationOf(paths);
    if (this.#connection !== undefined) {
      this.#connection.setConfiguration(configuration);
      return this.#connection;
    }
    const connection = new RTCPeerConnection(configuration);
    this.#connection = connection;
    connection.onicecandidate = ({ candidate }) => {
      if (candidate?.candidate) this.#sendCandidate(candidate.candidate);
    };
    for (const slot of this.#deps.isOffering ? SLOTS : [])
      connection.addTransceiver(slot === 'microphone' ? 'audio' : 'video');
    return connection;
  }

  async #offer(): Promise<void> {
    const connection = await this.#configured();
    this.#bufferedCandidates = [];
    await connection.setLocalDescription(await connection.createOffer({ iceRestart: true }));
    // Round numbers come from the clock, so that a new connection's rounds are higher than those of an abandoned
    // connection.
    this.#round = Math.max(this.#round + 1, Date.now());
    this.#sendDescription('offer', connection);
  }

  async #answer(round: number, sdp: string): Promise<void> {
    const before = this.#connection?.remoteDescription?.sdp ?? sdp;
    if (certificateOf(before) !== certificateOf(sdp)) this.#discard();
    const connection = await this.#configured();
    [this.#round, this.#bufferedCandidates] = [round, []];
    await connection.setRemoteDescription({ type: 'offer', sdp });
    for (const transceiver of connection.getTransceivers().slice(0, SLOTS.length))
      transceiver.direction = 'sendrecv';
    await connection.setLocalDescription();
    this.#sendDescription('answer', connection);
    await this.#applyTracks();
  }

  #sendDescription(kind: 'offer' | 'answer', { localDescription }: RTCPeerConnection): void {
    const early = this.#bufferedCandidates ?? [];
    this.#bufferedCandidates = undefined;
    this.#deps.signal({ kind, round: this.#round, text: localDescription?.sdp ?? '' });
    for (const candidate of early) this.#sendCandidate(candidate);
  }

  #sendCandidate(text: string): void {
    if (this.#bufferedCandidates !== undefined) this.#bufferedCandidates.push(text);
    else this.#deps.signal({ kind: 'candidate', round: this.#round, text });
  }

  async #applyTracks(): Promise<void> {
    const { tracks, others } = this.#deps.sent();
    const transceivers = this.#connection?.getTransceivers() ?? [];
    const received = SLOTS.map((slot, at) => [slot, transceivers[at]?.receiver.track]);
    this.state.change({ tracks: Object.fromEntries(received) });
    // Each track is set independently. Otherwise, after a failure with one track, another track that the person has
    // turned off could still be sent.
    await Promise.allSettled(
      SLOTS.map(async (slot, at) => {
        const sender = transceivers[at]?.sender;
        if (sender === undefined) return;
        await sender.replaceTrack(tracks[slot] ?? null);
        const parameters = sender.getParameters();
        for (const encoding of parameters.encodings)
          Object.assign(encoding, encodingOf(slot, others, tracks.screen !== undefined));
        await sender.setParameters(parameters);
      }),
    );
  }
}

const certificateOf = (sdp: string) => /^a=fingerprint:.*$/m.exec(sdp)?.[0];
