// [CAST-10] Tracks the packets that a child has been sent but has not acknowledged. All channels of a connection share
// one send queue and one congestion window, and queued data cannot be recalled. So a parent queues only what can be
// sent soon.

import { CACHE_PACKETS_MAX, CONNECTION_QUEUE_MS, ROUND_TRIP_KEPT_MS } from './limits.ts';

/** Sound is acknowledged only periodically. This allowance keeps unacknowledged sound from blocking all video. */
const SPARE_BYTES = 4 * 1024;

interface TimedBytes {
  readonly ms: number;
  readonly bytes: number;
}

export class InFlight {
  /** The packets are in sending order, which is also their order of arrival. */
  readonly #sent: (TimedBytes & { readonly seq: number })[] = [];
  /** The list has the acknowledgements received within the last round trip plus CONNECTION_QUEUE_MS. */
  #acked: TimedBytes[] = [];
  #bytes = 0;
  #shortestRoundTrip = { roundTripMs: 0, ms: Number.NEGATIVE_INFINITY };

  get isFull(): boolean {
    return this.#sent.length > 2 * CACHE_PACKETS_MAX;
  }

  /** Returns the age of the oldest unacknowledged packet. */
  lagMs(nowMs: number): number {
    return nowMs - (this.#sent[0]?.ms ?? nowMs);
  }

  /** Returns how much of `lagMs` is due to queueing rather than to the path's round trip. */
  queuedMs(nowMs: number): number {
    return this.lagMs(nowMs) - this.#shortestRoundTrip.roundTripMs;
  }

  /**
   * Returns whether fewer bytes are in flight than the child received in the last round trip plus CONNECTION_QUEUE_MS.
   * On a path with spare capacity this window grows with each round trip, and on a saturated path it keeps the queueing
   * delay at CONNECTION_QUEUE_MS.
   */
  hasSpace(nowMs: number): boolean {
    this.#forgetOld(nowMs);
    return this.#bytes <= sumOf(this.#acked) + SPARE_BYTES;
  }

  onSent(seq: number, bytes: number, nowMs: number): void {
    this.#sent.push({ seq, bytes, ms: nowMs });
    this.#bytes += bytes;
  }

  /** Returns the number of bytes newly acknowledged: those of packet `seq` and of all packets sent before it. */
  onAcked(seq: number, nowMs: number): number {
    const arrived = this.#sent.splice(0, this.#sent.findIndex((it) => it.seq === seq) + 1);
    const last = arrived.at(-1);
    if (last === undefined) return 0;
    const roundTripMs = Math.max(0, nowMs - last.ms);
    const isOld = Math.abs(nowMs - this.#shortestRoundTrip.ms) > ROUND_TRIP_KEPT_MS;
    if (isOld || roundTripMs <= this.#shortestRoundTrip.roundTripMs)
      this.#shortestRoundTrip = { roundTripMs, ms: nowMs };
    const bytes = sumOf(arrived);
    this.#bytes -= bytes;
    this.#forgetOld(nowMs);
    this.#acked.push({ bytes, ms: nowMs });
    return bytes;
  }

  #forgetOld(nowMs: number): void {
    const spanMs = this.#shortestRoundTrip.roundTripMs + CONNECTION_QUEUE_MS;
    this.#acked = this.#acked.filter(({ ms }) => Math.abs(nowMs - ms) <= spanMs);
  }
}

const sumOf = (list: readonly TimedBytes[]) => list.reduce((sum, { bytes }) => sum + bytes, 0);
