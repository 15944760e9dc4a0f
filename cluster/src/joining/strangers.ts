// Connections to the peer port by somebody who is not a member. Each gets a few seconds for a message, and only a few wait
// at a time.

import type { TLSSocket } from 'node:tls';
import { receiveMessage, withLength } from './join-messages.ts';

const MESSAGE_MS_MAX = 5_000;
const CLOSE_MS_MAX = 1_000;

export class Strangers {
  readonly #pending = new Set<TLSSocket>();
  readonly #pendingMax: number;

  /** Above `pendingMax` connections without a complete message, the oldest is closed. */
  constructor(pendingMax: number) {
    this.#pendingMax = pendingMax;
  }

  /** Undefined if the message is too long or too late, or if the connection ends first. */
  async read(socket: TLSSocket, bytesMax: number): Promise<Uint8Array | undefined> {
    this.#pending.add(socket);
    for (const oldest of this.#pending) {
      if (this.#pending.size <= this.#pendingMax) break;
      this.#pending.delete(oldest);
      oldest.destroy();
    }
    // Counts from the start, so that a client cannot hold the connection by sending one byte at a time.
    const timer = setTimeout(() => socket.destroy(), MESSAGE_MS_MAX);
    try {
      return await receiveMessage(socket, bytesMax);
    } catch {
      return undefined;
    } finally {
      clearTimeout(timer);
      this.#pending.delete(socket);
    }
  }
}

/** Sends the last message of a connection. */
export function endWith(socket: TLSSocket, message: Uint8Array): void {
  if (socket.destroyed) return;
  socket.setTimeout(CLOSE_MS_MAX, () => socket.destroy());
  socket.end(withLength(message));
  // Discard further input; otherwise the close would wait for it.
  socket.resume();
  socket.destroySoon();
}
