// [EXT-10] Notices a socket that has stopped in the middle of a transfer. TCP would try again for minutes, with growing pauses.
// A socket without traffic costs no timer.

import type { Bytes } from '@rockpool/protocol';
import type { Clock } from '../../ports.ts';
import type { Stream } from './direct-stream.ts';
import { EXTRA_PING_MS, EXTRA_SILENCE_MS } from './limits.ts';
import { STREAM_KIND } from './stream-frames.ts';

const COUNT_MODULUS = 2 ** 16;

export class StallWatch {
  readonly #clock: Clock;
  readonly #stream: Stream;
  readonly #onStalled: () => void;
  /** Numbers of frames: those that each side has sent, and those that the other side has confirmed. */
  readonly #own = { sent: 0, confirmed: 0 };
  readonly #other = { sent: 0, confirmed: 0 };
  /** Counts timer periods, not the clock, so that a process that was suspended reports nothing. */
  #silentMs = 0;
  #cancelTimer: (() => void) | undefined;

  constructor(clock: Clock, stream: Stream, onStalled: () => void) {
    this.#clock = clock;
    this.#stream = stream;
    this.#onStalled = onStalled;
  }

  onSent(): void {
    this.#own.sent = (this.#own.sent + 1) % COUNT_MODULUS;
    this.#checkLater();
  }

  onReceived(): void {
    this.#other.sent = (this.#other.sent + 1) % COUNT_MODULUS;
    this.#checkLater();
  }

  onCount([high = 0, low = 0]: Bytes): void {
    this.#own.confirmed = (high << 8) | low;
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
    const { sent, confirmed } = this.#other;
    if (sent !== confirmed) this.#stream.write(STREAM_KIND.count, Uint8Array.of(sent >> 8, sent));
    this.#other.confirmed = sent;
    const isWaiting = this.#own.sent !== this.#own.confirmed;
    const isSilent = isWaiting && this.#stream.bytesReceived === bytesBefore;
    this.#silentMs = isSilent ? this.#silentMs + EXTRA_PING_MS : 0;
    if (isWaiting) this.#checkLater();
    if (isSilent && this.#silentMs % EXTRA_SILENCE_MS === 0) this.#onStalled();
  }
}
