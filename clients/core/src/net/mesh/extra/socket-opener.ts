// [EXT-3] Opens TLS sockets between two agents. Both listen for a short time, exchange their ports and dial, so only
// one of them has to be reachable. Each dials the remote address of the WebRTC connection, never one that it is told.

import type { Bytes } from '@rockpool/protocol';
import { DIRECT_KEY_BYTES, type ExtraSignal } from '@rockpool/protocol/extra';
import type { TlsPort, TlsSocket } from '../../../base/ports.ts';
import type { ExtraDeps } from './extra-deps.ts';
import { EXTRA_OPEN_TIMEOUT_MS, TLS_SOCKETS_PER_WANTED_MAX } from './limits.ts';
import type { Role, TlsStream } from './tls-stream.ts';

export type PortSignal = Extract<ExtraSignal, { type: 'direct' | 'sockets' }>;

/** Gives the address that an attempt dials, and the function that wraps each of its sockets in a stream. */
export interface SocketAttemptOptions {
  readonly address: string | undefined;
  streamOf(socket: TlsSocket, role: Role): TlsStream;
}

interface Attempt extends SocketAttemptOptions {
  readonly address: string;
  readonly streams: TlsStream[];
  /** Functions that stop the timer, the listening and the dialling. */
  readonly stops: (() => void)[];
  hasDialled: boolean;
}

export class SocketOpener {
  /** The streams in this set stay open when their attempt ends. */
  readonly kept = new WeakSet<TlsStream>();
  readonly #deps: ExtraDeps;
  readonly #port: TlsPort;
  readonly #type: PortSignal['type'];
  readonly #wanted: number;
  #attempt: Attempt | undefined;
  #lastAnswerMs = Number.NEGATIVE_INFINITY;

  constructor(deps: ExtraDeps, port: TlsPort, type: PortSignal['type'], wanted: number) {
    this.#deps = deps;
    this.#port = port;
    this.#type = type;
    this.#wanted = wanted;
  }

  /** Returns the streams of the running attempt. */
  get streams(): readonly TlsStream[] {
    return this.#attempt?.streams ?? [];
  }

  /** Starts an attempt, unless an attempt is already running. */
  start({ address, streamOf }: SocketAttemptOptions): void {
    const { clock, random } = this.#deps.platform;
    if (address === undefined || this.#attempt !== undefined) return;
    const stops = [clock.after(EXTRA_OPEN_TIMEOUT_MS, () => this.end())];
    this.#attempt = { address, streamOf, stops, streams: [], hasDialled: false };
    void this.#listen(this.#attempt, random.bytes(DIRECT_KEY_BYTES));
  }

  onSignal({ port, key }: PortSignal, use: SocketAttemptOptions): void {
    if (this.#attempt === undefined) {
      // Attempts that the other device asks for are rate-limited, or it could keep this device dialling and listening.
      const nowMs = this.#deps.platform.clock.nowMs();
      if (Math.abs(nowMs - this.#lastAnswerMs) < EXTRA_OPEN_TIMEOUT_MS) return;
      this.#lastAnswerMs = nowMs;
      this.start(use);
    }
    const attempt = this.#attempt;
    if (attempt === undefined || attempt.hasDialled || !port || key === undefined) return;
    attempt.hasDialled = true;
    const target = { address: attempt.address, port, key };
    const dial = () => this.#port.dial(target, (socket) => this.#add(attempt, socket, 'client'));
    attempt.stops.push(...Array.from({ length: this.#wanted }, dial));
  }

  end(): void {
    const attempt = this.#attempt;
    this.#attempt = undefined;
    for (const stop of attempt?.stops ?? []) stop();
    for (const stream of attempt?.streams ?? []) if (!this.kept.has(stream)) stream.close();
  }

  async #listen(attempt: Attempt, key: Bytes): Promise<void> {
    const onSocket = (socket: TlsSocket) => this.#add(attempt, socket, 'server');
    const listener = await this.#port.listen(key, onSocket);
    if (this.#attempt !== attempt) return listener?.close();
    if (listener === undefined) return this.#deps.sendSignal({ type: this.#type });
    attempt.stops.push(() => listener.close());
    this.#deps.sendSignal({ type: this.#type, port: listener.port, key });
  }

  #add(attempt: Attempt, socket: TlsSocket, role: Role): void {
    const isFull = attempt.streams.length >= TLS_SOCKETS_PER_WANTED_MAX * this.#wanted;
    if (this.#attempt !== attempt || isFull) socket.close();
    else attempt.streams.push(attempt.streamOf(socket, role));
  }
}
