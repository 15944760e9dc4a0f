// Adapts a TLS socket to the engine's interface. Everything that is written in one event loop turn goes out in one
// call, from reused buffers, because a call and an allocation for each frame would cost more than the encryption.

import type { TLSSocket } from 'node:tls';
import { type DirectSocket, type DirectSocketEvents, freeBuffer } from '@rockpool/client-core';

const EXPORTER_LABEL = 'EXPORTER-rockpool-direct';
const EXPORTER_BYTES = 32;
/** One batch fits a block with its proof and headers. */
const BATCH_BYTES = 272 * 1024;
const SPARE_BATCHES_MAX = 8;
/** The engine sends more once at most this much is buffered. */
const BUFFERED_LOW_BYTES = 512 * 1024;
/** Senders on the control channel pause above this size, and need a drain event. */
const BUFFERED_STOP_BYTES = 256 * 1024;
/**
 * The kernel sends TCP keep-alive packets at this interval, because the bulk channel may be silent for hours, and
 * routers forget silent connections.
 */
const KEEP_ALIVE_MS = 25_000;
/** After close(), the socket has this long to send its last frames before it is destroyed. */
const CLOSING_MS = 2_000;

/** All sockets share these spare buffers. */
const spareBatches: Buffer[] = [];

function reuse(batch: Buffer): void {
  if (spareBatches.length < SPARE_BATCHES_MAX) spareBatches.push(batch);
}

export class BatchedSocket implements DirectSocket {
  readonly exporter: Uint8Array;
  bufferedBytes = 0;
  readonly #socket: TLSSocket;
  #events: DirectSocketEvents | undefined;
  #batch: Buffer | undefined;
  #filled = 0;
  #isFlushDue = false;

  constructor(socket: TLSSocket) {
    this.#socket = socket;
    const exporter = socket.exportKeyingMaterial(EXPORTER_BYTES, EXPORTER_LABEL, Buffer.alloc(0));
    this.exporter = new Uint8Array(exporter);
    socket.setNoDelay(true);
    socket.setKeepAlive(true, KEEP_ALIVE_MS);
  }

  listen(events: DirectSocketEvents): void {
    this.#events = events;
    this.#socket.on('data', (chunk: Buffer) => {
      events.onData(chunk);
      freeBuffer(chunk);
    });
    this.#socket.once('close', () => events.onClose());
  }

  write(data: Uint8Array): void {
    if (this.#filled + data.length > (this.#batch?.length ?? 0)) this.#flush();
    this.#batch ??= spareBatches.pop() ?? Buffer.allocUnsafeSlow(BATCH_BYTES);
    this.#batch.set(data, this.#filled);
    this.#filled += data.length;
    this.bufferedBytes += data.length;
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    setImmediate(() => {
      this.#isFlushDue = false;
      this.#flush();
    });
  }

  close(): void {
    const socket = this.#socket;
    this.#flush();
    socket.end(() => socket.destroy());
    setTimeout(() => socket.destroy(), CLOSING_MS).unref();
  }

  #flush(): void {
    const [batch, length] = [this.#batch, this.#filled];
    this.#batch = undefined;
    this.#filled = 0;
    if (batch === undefined || !this.#socket.writable) return;
    // A small write is copied, so that a few bytes that wait for a slow reader do not occupy a whole batch buffer.
    const isCopied = length < BATCH_BYTES / 8;
    const content = batch.subarray(0, length);
    const written = isCopied ? Buffer.from(content) : content;
    const held = isCopied ? undefined : batch;
    if (isCopied) reuse(batch);
    this.#socket.write(written, (error) => {
      if (error) return;
      if (held !== undefined) reuse(held);
      const before = this.bufferedBytes;
      this.bufferedBytes -= length;
      if (before > BUFFERED_STOP_BYTES && this.bufferedBytes <= BUFFERED_LOW_BYTES) {
        this.#events?.onDrained();
      }
    });
  }
}
