// Implements one end of a circuit: an encrypted tunnel through a third device, the relay. It has a control lane and a
// bulk lane, whose frames travel in encrypted pieces. To the rest of the engine, it is a peer like any other.

import {
  type Bytes,
  type ChannelFrame,
  encodeCbor,
  type Head,
  readChannelFrame,
  toHex,
} from '@rockpool/protocol';
import {
  type CircuitAnswer,
  type CircuitOffer,
  encodeBulkPiece,
  type Lane,
  WINDOW_BYTES,
} from '@rockpool/protocol/circuit';
import {
  CIRCUIT_ANSWER_MS,
  CIRCUIT_LATE_MS,
  CIRCUIT_PING_MS,
  CIRCUIT_SILENCE_MS,
  CONTROL_BUFFER_MAX_BYTES,
} from '../../limits.ts';
import type { Peer, PeerHandlers } from '../peer.ts';
import type { Score } from '../scores.ts';
import { type Agreement, answerOffer, type Ends, makeOffer } from './handshake.ts';
import { LaneReceiver, LaneSender } from './lanes.ts';

/**
 * `changed` means that something arrived that the other end had not sent. `silent` means that something the other end
 * had sent did not arrive in time.
 */
export type CircuitFault = 'changed' | 'silent';

export interface CircuitDeps extends Ends {
  /** This is the direct connection to the relay. */
  readonly relay: Peer;
  readonly score: Score;
  /** This is called once the other end is authenticated. Returns undefined if the circuit is not needed. */
  onOpen(circuit: Circuit, head: Head): PeerHandlers | undefined;
  onClosed(circuit: Circuit, fault: CircuitFault | undefined): void;
  onPathChanged(): void;
}

const SILENT_PINGS_MAX = CIRCUIT_SILENCE_MS / CIRCUIT_PING_MS;
const STEADY_FLOW_INTERVALS = 3;
const PROGRESS_BYTES = 16 * 1024;

export class Circuit implements Peer {
  readonly id: Bytes;
  readonly relay: Peer;
  readonly pool: string;
  readonly device: string;
  readonly user: string;
  readonly through: string;
  readonly score: Score;
  roundTripMs: number | undefined;
  bulkMovedMs = 0;
  readonly #deps: CircuitDeps;
  #finishHandshake: ((answer: CircuitAnswer) => Promise<Agreement | undefined>) | undefined;
  #senders: Record<Lane, LaneSender> | undefined;
  #receivers: Record<Lane, LaneReceiver> | undefined;
  #handlers: PeerHandlers | undefined;
  #isClosed = false;
  #cancelTimer: () => void;
  /** Counts, for each lane, the pings since the last sign of progress. */
  readonly #silentPings: Record<Lane, number> = { control: 0, bulk: 0 };
  #bulkFramesAnnounced = 0;
  /** Counts the bytes that have moved on the control lane since the last ping. */
  #movedBytes = 0;
  #hasBulkMoved = false;
  /** Counts the consecutive ping intervals in which a bulk frame has arrived. */
  #intervalsWithBulk = 0;

  constructor(id: Bytes, deps: CircuitDeps) {
    this.id = id;
    this.#deps = deps;
    this.relay = deps.relay;
    this.pool = toHex(deps.pool);
    this.device = toHex(deps.remote.device);
    this.user = toHex(deps.remote.user[1]);
    this.through = deps.relay.device;
    this.score = {
      ...deps.score,
      // Failures do not count against the remote device while pings go unanswered, because the relay may be at fault.
      strike: (role) => {
        if (this.#silentPings.control <= 1) deps.score.strike(role);
      },
    };
    this.#cancelTimer = deps.platform.clock.after(CIRCUIT_ANSWER_MS, () => this.close('silent'));
  }

  get wasOpened(): boolean {
    return this.#handlers !== undefined;
  }

  get isOpen(): boolean {
    return this.wasOpened && !this.#isClosed;
  }

  get relayed(): boolean {
    return this.relay.relayed;
  }

  get bulkOpen(): boolean {
    return this.isOpen;
  }

  get controlBufferedBytes(): number {
    return this.#senders?.control.bufferedBytes ?? 0;
  }

  get bulkBufferedBytes(): number {
    return this.#senders?.bulk.bufferedBytes ?? 0;
  }

  /** Begins the handshake. `via` is the relay's id. */
  offer(via: Bytes): void {
    this.#runOrClose(async () => {
      const { offer, finish } = await makeOffer(this.#deps, this.id, via);
      this.#finishHandshake = finish;
      if (!this.#isClosed) this.relay.send(offer);
    });
  }

  /** Answers an offer. The circuit opens only once encrypted data arrives, which proves that the offer is no replay. */
  answer(offer: CircuitOffer): void {
    this.#runOrClose(async () => {
      const answered = await answerOffer(this.#deps, offer);
      if (answered === undefined || this.#isClosed) return this.close('changed');
      this.#createLanes(answered.agreement);
      this.relay.send(answered.answer);
    });
  }

  onAnswer(answer: CircuitAnswer): void {
    const finish = this.#finishHandshake;
    this.#finishHandshake = undefined;
    this.#runOrClose(async () => {
      const agreement = await finish?.(answer);
      if (agreement === undefined || this.#isClosed) return this.close('changed');
      this.#createLanes(agreement);
      this.#open(agreement.poolHead);
    });
  }

  onPiece(lane: Lane, piece: Bytes): void {
    if (this.#receivers === undefined) this.close('changed');
    else this.#receivers[lane].receive(piece);
  }

  onCredit(lane: Lane, bytes: number): void {
    if (lane === 'control' && this.controlBufferedBytes > 0) this.#onBacklogMoved(bytes);
    this.#senders?.[lane].onCredit(bytes);
  }

  send(frame: ChannelFrame): boolean {
    if (this.controlBufferedBytes > CONTROL_BUFFER_MAX_BYTES) this.close('silent');
    return this.#send('control', encodeCbor(frame));
  }

  sendBulk(frame: Bytes): boolean {
    return this.#send('bulk', frame);
  }

  close(fault?: CircuitFault): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#cancelTimer();
    this.relay.send({ type: 'circuitEnd', circuit: this.id });
    this.#handlers?.onClosed();
    this.#deps.onClosed(this, fault);
  }

  #runOrClose(run: () => Promise<void>): void {
    run().catch(() => this.close());
  }

  #send(lane: Lane, frame: Bytes): boolean {
    if (this.#isClosed || this.#senders === undefined) return false;
    this.#senders[lane].send(frame);
    return true;
  }

  #createLanes({ cipher, poolHead }: Agreement): void {
    const sender = (lane: Lane) =>
      new LaneSender(cipher('sent', lane), {
        clock: this.#deps.platform.clock,
        windowBytes: WINDOW_BYTES[lane],
        sendPiece: (piece) => this.#sendPiece(lane, piece),
        onDrained: () => this.#handlers?.[lane === 'bulk' ? 'onBulkDrained' : 'onControlDrained'](),
        onFailed: () => this.close(),
      });
    const receiver = (lane: Lane) =>
      new LaneReceiver(cipher('received', lane), {
        onFrame: (frame) => {
          if (this.#handlers === undefined && !this.#isClosed) this.#open(poolHead);
          if (!this.#isClosed) this.#receive(lane, frame);
        },
        onInvalid: () => this.close('changed'),
      });
    this.#senders = { control: sender('control'), bulk: sender('bulk') };
    this.#receivers = { control: receiver('control'), bulk: receiver('bulk') };
  }

  #sendPiece(lane: Lane, piece: Bytes): void {
    if (this.#isClosed) return;
    if (lane === 'bulk') this.relay.sendBulk(encodeBulkPiece(this.id, piece));
    else this.relay.send({ type: 'circuitData', circuit: this.id, piece });
  }

  #open(head: Head): void {
    this.#cancelTimer();
    this.#handlers = this.#deps.onOpen(this, head);
    if (this.#handlers === undefined) this.close();
    this.#handlers?.onBulkOpen();
    this.#ping();
  }

  #receive(lane: Lane, bytes: Bytes): void {
    if (lane === 'bulk') {
      this.#silentPings.bulk = 0;
      this.#hasBulkMoved = true;
      this.#handlers?.onBulk(bytes);
      return;
    }
    this.#onBacklogMoved(bytes.length);
    const decoded = readChannelFrame(bytes);
    if (decoded.ok) this.#handleFrame(decoded.value);
    else if (decoded.code !== 'PROTOCOL_UNKNOWN_FRAME') this.close();
  }

  /** Counts steady traffic on the control lane as a pong, because a sync of many records can delay the pings. */
  #onBacklogMoved(bytes: number): void {
    this.#movedBytes += bytes;
    if (this.#movedBytes >= PROGRESS_BYTES) this.#silentPings.control = 0;
  }

  #handleFrame(frame: ChannelFrame): void {
    if (frame.type === 'ping') {
      this.#bulkFramesAnnounced = frame.bulk ?? 0;
      if (this.#bulkFramesAnnounced > (this.#receivers?.bulk.frames ?? 0))
        this.bulkMovedMs = this.#deps.platform.clock.nowMs();
      this.send({ type: 'pong', time: frame.time });
    } else if (frame.type === 'pong') {
      const tookMs = this.#deps.platform.clock.nowMs() - frame.time;
      if (tookMs < 0 || tookMs > CIRCUIT_LATE_MS) return;
      this.#silentPings.control = 0;
      this.roundTripMs = tookMs;
      this.#deps.onPathChanged();
    } else {
      // A block request counts as a pong, because the other end asks for the next block only when one has arrived.
      if (frame.type === 'request') this.#silentPings.control = 0;
      this.#handlers?.onFrame(frame);
    }
  }

  /**
   * [CIR-4] Each ping carries the number of bulk frames sent, so that a relay which withholds only bulk frames is
   * detected too.
   */
  #ping(): void {
    if (this.#isClosed) return;
    const silent = this.#silentPings;
    this.#movedBytes = 0;
    // A steady flow of file blocks counts as a pong, because an agent has one send queue for all channels, in which
    // pings wait behind blocks. A relay that delays control frames is still detected: late requests interrupt the flow.
    this.#intervalsWithBulk = this.#hasBulkMoved ? this.#intervalsWithBulk + 1 : 0;
    this.#hasBulkMoved = false;
    if (this.#intervalsWithBulk >= STEADY_FLOW_INTERVALS) silent.control = 0;
    if ((this.#receivers?.bulk.frames ?? 0) >= this.#bulkFramesAnnounced) silent.bulk = 0;
    if (Math.max(silent.control++, silent.bulk++) >= SILENT_PINGS_MAX) {
      this.close('silent');
      return;
    }
    const { clock } = this.#deps.platform;
    this.#cancelTimer = clock.after(CIRCUIT_PING_MS, () => this.#ping());
    const bulk = this.#senders?.bulk.frames ?? 0;
    this.send({ type: 'ping', time: clock.nowMs(), bulk });
  }
}
