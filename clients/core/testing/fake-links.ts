// Rates and delays for the fake peer network, in virtual time.

/** Smaller frames pass between the packets of larger ones. */
const QUEUED_BYTES_MIN = 4096;

export class FakeLinks {
  /** In one direction. */
  delayMs = 0;
  /** Bytes per second of each connection, as its congestion window would allow. */
  connectionRate = Number.POSITIVE_INFINITY;
  /** Bytes per second that all connections of an owner can send together. */
  readonly uploadRates = new Map<object, number>();
  /** Small frames wait behind large ones, as in libdatachannel, which has one queue for all channels. */
  hasOneQueue = false;
  readonly bytesSentBy = new Map<object, number>();
  readonly #freeAtMs = new WeakMap<object, number>();

  /** Returns how long it takes until the frame has left its sender. */
  reserve(connection: { readonly owner: object }, bytes: number, nowMs: number): number {
    const { owner } = connection;
    this.bytesSentBy.set(owner, (this.bytesSentBy.get(owner) ?? 0) + bytes);
    const occupy = (link: object, rate = Number.POSITIVE_INFINITY) => {
      const endMs = Math.max(nowMs, this.#freeAtMs.get(link) ?? 0) + (bytes / rate) * 1000;
      this.#freeAtMs.set(link, endMs);
      return endMs - nowMs;
    };
    const waitMs = Math.max(
      occupy(owner, this.uploadRates.get(owner)),
      occupy(connection, this.connectionRate),
    );
    return bytes < QUEUED_BYTES_MIN && !this.hasOneQueue ? 0 : Math.round(waitMs);
  }
}
