// Implements the sender and the receiver of a lane: the control or bulk channel of a circuit. Frames are split into
// encrypted pieces, sent as far as the relay's flow-control credit allows, and reassembled.

import { SerialQueue } from '@rockpool/async/serial-queue';
import {
  type Bytes,
  CHANNEL_FRAME_BYTES_MAX,
  CIRCUIT_PIECE_BYTES_MAX,
  concatBytes,
} from '@rockpool/protocol';
import { PIECE_FLAGS } from '@rockpool/protocol/circuit';
import type { Clock } from '../../../base/ports.ts';
import { CIRCUIT_INBOX_BYTES_MAX, CIRCUIT_KEY_BYTES, CIRCUIT_KEY_MS } from '../../limits.ts';
import type { LaneCipher } from './cipher.ts';

/** `onDrained` is called when the send buffer falls to this size, as for a WebRTC data channel. */
const BUFFER_LOW_BYTES = 256 * 1024;
/** Each piece adds a flags byte and the AES-GCM tag. */
const PIECE_OVERHEAD_BYTES = 17;

export interface LaneSenderDeps {
  readonly clock: Pick<Clock, 'nowMs'>;
  readonly windowBytes: number;
  sendPiece(piece: Bytes): void;
  onDrained(): void;
  onFailed(): void;
}

export class LaneSender {
  /** Counts the bytes that were accepted but not yet passed to the relay. */
  bufferedBytes = 0;
  frames = 0;
  readonly #cipher: LaneCipher;
  readonly #deps: LaneSenderDeps;
  readonly #encrypted: Bytes[] = [];
  readonly #encryptions = new SerialQueue();
  #credit: number;
  #key: { sinceMs: number; bytes: number };

  constructor(cipher: LaneCipher, deps: LaneSenderDeps) {
    this.#cipher = cipher;
    this.#deps = deps;
    this.#credit = deps.windowBytes;
    this.#key = { sinceMs: deps.clock.nowMs(), bytes: 0 };
  }

  send(frame: Bytes): void {
    this.frames++;
    for (let at = 0; at < frame.length; at += CIRCUIT_PIECE_BYTES_MAX) {
      const plain = frame.subarray(at, at + CIRCUIT_PIECE_BYTES_MAX);
      const more = at + plain.length < frame.length ? PIECE_FLAGS.more : 0;
      const flags = more | this.#keyFlag(plain.length);
      const encrypted = this.#cipher.encrypt(flags, plain).catch(() => this.#deps.onFailed());
      this.bufferedBytes += plain.length + PIECE_OVERHEAD_BYTES;
      this.#encryptions.push(async () => {
        const piece = await encrypted;
        if (!piece) return;
        this.#encrypted.push(piece);
        this.#flush();
      });
    }
  }

  onCredit(bytes: number): void {
    this.#credit = Math.min(this.#deps.windowBytes, this.#credit + bytes);
    this.#flush();
  }

  #keyFlag(bytes: number): number {
    const nowMs = this.#deps.clock.nowMs();
    this.#key.bytes += bytes;
    const isOld = Math.abs(nowMs - this.#key.sinceMs) >= CIRCUIT_KEY_MS;
    if (!isOld && this.#key.bytes <= CIRCUIT_KEY_BYTES) return 0;
    this.#key = { sinceMs: nowMs, bytes };
    return PIECE_FLAGS.nextKey;
  }

  #flush(): void {
    const before = this.bufferedBytes;
    for (
      let [piece] = this.#encrypted;
      piece && piece.length <= this.#credit;
      [piece] = this.#encrypted
    ) {
      this.#encrypted.shift();
      this.#credit -= piece.length;
      this.bufferedBytes -= piece.length;
      this.#deps.sendPiece(piece);
    }
    if (before > BUFFER_LOW_BYTES && this.bufferedBytes <= BUFFER_LOW_BYTES) this.#deps.onDrained();
  }
}

export interface LaneReceiverDeps {
  onFrame(frame: Bytes): void;
  /** This is called if a piece could not be decrypted, or too much data has arrived. */
  onInvalid(): void;
}

export class LaneReceiver {
  frames = 0;
  readonly #cipher: LaneCipher;
  readonly #deps: LaneReceiverDeps;
  readonly #decryptions = new SerialQueue();
  #waitingBytes = 0;
  /** Keeps the start of a frame that is not complete yet. */
  #partialFrame: Bytes | undefined;

  constructor(cipher: LaneCipher, deps: LaneReceiverDeps) {
    this.#cipher = cipher;
    this.#deps = deps;
  }

  /** The caller may reuse the buffer of `piece` after the call. */
  receive(piece: Bytes): void {
    // A short piece counts as 1 KiB towards the limit, because each waiting piece has an overhead in memory.
    const cost = Math.max(piece.length, 1024);
    this.#waitingBytes += cost;
    if (this.#waitingBytes > CIRCUIT_INBOX_BYTES_MAX) {
      this.#deps.onInvalid();
      return;
    }
    const isMore = ((piece[0] ?? 0) & PIECE_FLAGS.more) !== 0;
    // A piece that does not decrypt was changed in transit. The code below then ends the circuit.
    const opened = this.#cipher.open(piece).catch(() => undefined);
    this.#decryptions.push(async () => {
      const plain = await opened;
      this.#waitingBytes -= cost;
      if (plain === undefined) this.#deps.onInvalid();
      else this.#join(plain, isMore);
    });
  }

  #join(plain: Bytes, isMore: boolean): void {
    const frame = this.#partialFrame === undefined ? plain : concatBytes(this.#partialFrame, plain);
    this.#partialFrame = isMore ? frame : undefined;
    if (frame.length > CHANNEL_FRAME_BYTES_MAX) this.#deps.onInvalid();
    else if (!isMore) {
      this.frames++;
      this.#deps.onFrame(frame);
    }
  }
}
