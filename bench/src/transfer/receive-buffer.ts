// Receives a fixed number of bytes into memory, and measures how long that takes.
import { createHash } from 'node:crypto';

export class ReceiveBuffer {
  readonly #buffer: Uint8Array;
  readonly #complete = Promise.withResolvers<void>();
  #received = 0;

  constructor(bytes: number) {
    // fill() makes the system allocate the memory before the measurement.
    this.#buffer = new Uint8Array(bytes).fill(1);
  }

  /** Throws if more bytes arrive than expected. */
  add(chunk: Uint8Array): void {
    this.#buffer.set(chunk, this.#received);
    this.#received += chunk.length;
    if (this.#received === this.#buffer.length) this.#complete.resolve();
  }

  /** Resolves to the milliseconds from `start` until all bytes have arrived. */
  async timed(start: () => void): Promise<number> {
    const startedMs = performance.now();
    start();
    await this.#complete.promise;
    return performance.now() - startedMs;
  }

  digest(): string {
    return createHash('sha256').update(this.#buffer).digest('hex');
  }
}
