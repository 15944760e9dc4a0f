// [EXT-3] Opens the direct TLS connection of two programs. Both listen for a short time and tell the other their port, and
// both dial, so it is enough that one is reachable. No address is taken from a signal.

import type { Bytes } from '@rockpool/protocol';
import { DIRECT_KEY_BYTES, type ExtraSignal } from '@rockpool/protocol/extra';
import type { DirectPort, DirectSocket } from '../../ports.ts';
import { DirectHandshake } from './direct-handshake.ts';
import type { ExtraConnection } from './extra-connection.ts';
import type { ExtraHost } from './extra-host.ts';
import { DIRECT_HANDSHAKES_MAX, EXTRA_OPEN_TIMEOUT_MS } from './limits.ts';

interface Attempt {
  readonly remoteAddress: string;
  readonly handshakes: DirectHandshake[];
  /** Functions that stop the timer, the listening and the dialling. */
  readonly stops: (() => void)[];
  hasDialled: boolean;
}

export class Direct {
  readonly #host: ExtraHost;
  readonly #port: DirectPort;
  #attempt: Attempt | undefined;
  #connection: ExtraConnection | undefined;
  #lastAnswerMs = Number.NEGATIVE_INFINITY;

  constructor(host: ExtraHost, port: DirectPort) {
    this.#host = host;
    this.#port = port;
  }

  get connection(): ExtraConnection | undefined {
    return this.#connection?.bulkOpen === true ? this.#connection : undefined;
  }

  /** Starts an attempt, unless one runs or the connection is open. */
  open(): void {
    if (this.#attempt === undefined && this.connection === undefined) this.#start();
  }

  onSignal({ port, key }: Extract<ExtraSignal, { type: 'direct' }>): void {
    if (this.#attempt === undefined) {
      // Otherwise another device could make this one dial and listen without end.
      const nowMs = this.#host.platform.clock.nowMs();
      if (Math.abs(nowMs - this.#lastAnswerMs) < EXTRA_OPEN_TIMEOUT_MS) return;
      if (this.connection !== undefined) return;
      this.#lastAnswerMs = nowMs;
      this.#start();
    }
    const attempt = this.#attempt;
    if (attempt === undefined || attempt.hasDialled || !port || key === undefined) return;
    attempt.hasDialled = true;
    const target = { address: attempt.remoteAddress, port, key };
    attempt.stops.push(this.#port.dial(target, (socket) => this.#shake(attempt, socket, 'client')));
  }

  close(): void {
    this.#endAttempt();
    this.#connection?.close();
  }

  #start(): void {
    const addresses = this.#host.first.addresses?.();
    if (addresses === undefined) return;
    const { clock, random } = this.#host.platform;
    const stops = [clock.after(EXTRA_OPEN_TIMEOUT_MS, () => this.#endAttempt())];
    this.#attempt = { remoteAddress: addresses.remote, handshakes: [], stops, hasDialled: false };
    void this.#listen(this.#attempt, addresses.local, random.bytes(DIRECT_KEY_BYTES));
  }

  async #listen(attempt: Attempt, address: string, key: Bytes): Promise<void> {
    const onSocket = (socket: DirectSocket) => this.#shake(attempt, socket, 'server');
    const listener = await this.#port.listen({ address, key }, onSocket);
    if (this.#attempt !== attempt) return listener?.close();
    if (listener === undefined) return this.#host.sendSignal({ type: 'direct' });
    attempt.stops.push(() => listener.close());
    this.#host.sendSignal({ type: 'direct', port: listener.port, key });
  }

  #shake(attempt: Attempt, socket: DirectSocket, role: 'client' | 'server'): void {
    if (this.#attempt !== attempt || attempt.handshakes.length >= DIRECT_HANDSHAKES_MAX) {
      socket.close();
      return;
    }
    const handshake = new DirectHandshake(this.#host, socket, role, (connection) => {
      this.#connection = connection;
      this.#endAttempt(handshake);
    });
    attempt.handshakes.push(handshake);
  }

  #endAttempt(chosen?: DirectHandshake): void {
    const attempt = this.#attempt;
    this.#attempt = undefined;
    for (const stop of attempt?.stops ?? []) stop();
    for (const handshake of attempt?.handshakes ?? []) if (handshake !== chosen) handshake.close();
  }
}
