// [EXT-10] Detects a socket that has stalled in the middle of a transfer, where TCP would retransmit for minutes with
// growing pauses. No timer runs for a socket without traffic.

import type { Bytes } from '@rockpool/protocol';
import type { Clock } from '../../../base/ports.ts';
import { EXTRA_CONNECTION_SILENCE_MS, EXTRA_PING_MS } from './limits.ts';
import { STREAM_KIND } from './stream-frames.ts';
import type { Stream } from './tls-stream.ts';

const COUNT_MODULUS = 2 ** 16;
/** A stalled socket is closed after this time, which is about the ping timeout of the control channel. */
const GIVE_UP_MS = 5 * EXTRA_CONNECTION_SILENCE_MS;

export class StallWatch {
  readonly #clock: Clock;
  readonly #stream: Stream;
  readonly #onStalled: () => void;
  readonly #frames = { sent: 0, confirmed: 0, received: 0 };
  #isAckDue = false;
  /** The silence is counted in timer periods instead of clock time, so that suspending the process is not reported as a stall. */
  #silentMs = 0;
  #cancelTimer: (() => void) | undefined;

  constructor(clock: Clock, stream: Stream, onStalled: () => void) {
    this.#clock = clock;
    this.#stream = stream;
    this.#onStalled = onStalled;
  }

  onSent(): void {
    this.#frames.sent = (this.#frames.sent + 1) % COUNT_MODULUS;
    this.#checkLater();
  }

  onReceived(): void {
    this.#frames.received = (this.#frames.received + 1) % COUNT_MODULUS;
    this.onPart();
  }

  /**
   * Acknowledges a partly received frame too, because on a slow path one frame takes many seconds, and the sender must
   * not see silence.
   */
  onPart(): void {
    this.#isAckDue = true;
    this.#checkLater();
  }

  onCount([high = 0, low = 0]: Bytes): void {
    this.#frames.confirmed = (high << 8) | low;
  }

  stop(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = () => {};
  }

  #checkLater(): void {
    const { bytesReceived } = this.#stream;
    this.#cancelTimer ??= this.#clock.after(EXTRA_PING_MS, () => {
      this.#cancelTimer = undefined;
      this.#check(bytesReceived);
    });
  }

  #check(bytesBefore: number): void {
    const { sent, confirmed, received } = this.#frames;
    const count = Uint8Array.of(received >> 8, received);
    if (this.#isAckDue) this.#stream.write(STREAM_KIND.count, count);
    this.#isAckDue = false;
    const isWaiting = sent !== confirmed;
    const isSilent = isWaiting && this.#stream.bytesReceived === bytesBefore;
    this.#silentMs = isSilent ? this.#silentMs + EXTRA_PING_MS : 0;
    if (isWaiting) this.#checkLater();
    if (this.#silentMs >= GIVE_UP_MS) this.#stream.close();
    else if (isSilent && this.#silentMs % EXTRA_CONNECTION_SILENCE_MS === 0) this.#onStalled();
  }
}
