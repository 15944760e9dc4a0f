// [CAST-10] The packets that a child has been sent and has not acknowledged. All channels of a connection share one queue
// and one congestion window, and nothing can be taken back from there. So a parent hands over only what will soon be gone.

import { CACHE_PACKETS_MAX, CONNECTION_QUEUE_MS, ROUND_TRIP_KEPT_MS } from './limits.ts';

/** Lets a picture start beside sound whose acknowledgement is not due yet. */
const SPARE_BYTES = 4 * 1024;

interface Timed {
  readonly ms: number;
  readonly bytes: number;
}

export class InFlight {
  /** In the order of sending, which is that of arrival. */
  readonly #sent: (Timed & { readonly seq: number })[] = [];
  /** The acknowledgements of the last round trip and CONNECTION_QUEUE_MS. */
  #acked: Timed[] = [];
  #bytes = 0;
  #shortest = { roundTripMs: 0, ms: Number.NEGATIVE_INFINITY };

  get isFull(): boolean {
    return this.#sent.length > 2 * CACHE_PACKETS_MAX;
  }

  /** The age of the oldest packet. */
  lagMs(nowMs: number): number {
    return nowMs - (this.#sent[0]?.ms ?? nowMs);
  }

  /** The part of that age which the length of the path does not explain. */
  queuedMs(nowMs: number): number {
    return this.lagMs(nowMs) - this.#shortest.roundTripMs;
  }

  /**
   * Whether less is on its way than the child has lately received in a round trip and CONNECTION_QUEUE_MS. On a path with room
   * to spare that amount grows with each round trip, and on a full one it keeps the queue at CONNECTION_QUEUE_MS.
   */
  hasSpace(nowMs: number): boolean {
    this.#forgetOld(nowMs);
    return this.#bytes <= sumOf(this.#acked) + SPARE_BYTES;
  }

  onSent(seq: number, bytes: number, nowMs: number): void {
    this.#sent.push({ seq, bytes, ms: nowMs });
    this.#bytes += bytes;
  }

  /** Returns the bytes that have arrived with this packet and before it. */
  onAcked(seq: number, nowMs: number): number {
    const arrived = this.#sent.splice(0, this.#sent.findIndex((it) => it.seq === seq) + 1);
    const last = arrived.at(-1);
    if (last === undefined) return 0;
    const roundTripMs = Math.max(0, nowMs - last.ms);
    const isOld = Math.abs(nowMs - this.#shortest.ms) > ROUND_TRIP_KEPT_MS;
    if (isOld || roundTripMs <= this.#shortest.roundTripMs)
      this.#shortest = { roundTripMs, ms: nowMs };
    const bytes = sumOf(arrived);
    this.#bytes -= bytes;
    this.#forgetOld(nowMs);
    this.#acked.push({ bytes, ms: nowMs });
    return bytes;
  }

  #forgetOld(nowMs: number): void {
    const spanMs = this.#shortest.roundTripMs + CONNECTION_QUEUE_MS;
    this.#acked = this.#acked.filter(({ ms }) => Math.abs(nowMs - ms) <= spanMs);
  }
}

const sumOf = (list: readonly Timed[]) => list.reduce((sum, { bytes }) => sum + bytes, 0);
