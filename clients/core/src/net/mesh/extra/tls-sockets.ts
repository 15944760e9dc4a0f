// [EXT-3] Opens the two TLS sockets to which two programs move their connection. Both listen for a short time and tell the other
// their port, and both dial, so it is enough that one is reachable. No address is taken from a signal.

import type { Bytes } from '@rockpool/protocol';
import { DIRECT_KEY_BYTES, type ExtraSignal } from '@rockpool/protocol/extra';
import type { PathMeasurement } from '../../../base/network/measurement.ts';
import type { TlsPort, TlsSocket } from '../../../base/ports.ts';
import type { ExtraHost } from './extra-host.ts';
import { EXTRA_OPEN_TIMEOUT_MS, MOVES_MAX, MOVES_PERIOD_MS, TLS_SOCKETS_MAX } from './limits.ts';
import { Move } from './move.ts';
import { STREAM_KIND } from './stream-frames.ts';
import { type Role, TlsStream } from './tls-stream.ts';

/** A choice frame fills several packets, so that a path which drops large packets is noticed while WebRTC is still in use. */
const CHOICE_BYTES = 4096;

interface Attempt {
  readonly remoteAddress: string;
  readonly path: PathMeasurement;
  readonly streams: TlsStream[];
  /** The stream of each channel by its number, as this device has chosen it. */
  offered: readonly TlsStream[];
  /** The stream of each channel, as the other device has named it. */
  readonly named: Map<number, TlsStream>;
  /** Functions that stop the timer, the listening and the dialling. */
  readonly stops: (() => void)[];
  hasDialled: boolean;
}

export class TlsSockets {
  readonly #host: ExtraHost;
  readonly #port: TlsPort;
  #attempt: Attempt | undefined;
  #move: Move | undefined;
  #lastAnswerMs = Number.NEGATIVE_INFINITY;

  constructor(host: ExtraHost, port: TlsPort) {
    this.#host = host;
    this.#port = port;
  }

  get hasMoved(): boolean {
    return this.#move?.hasBegun === true;
  }

  /**
   * Starts an attempt, unless one runs. `path` is that of the WebRTC connection. MOVES_MAX limits only the attempts
   * that this device starts: the other device may be starting one because its network has changed.
   */
  open(path: PathMeasurement): void {
    const { platform, movedMs } = this.#host;
    const recent = movedMs.filter((ms) => Math.abs(platform.clock.nowMs() - ms) < MOVES_PERIOD_MS);
    if (this.#attempt === undefined && recent.length < MOVES_MAX) this.#start(path);
  }

  onSignal({ port, key }: Extract<ExtraSignal, { type: 'direct' }>, path: PathMeasurement): void {
    if (this.#attempt === undefined) {
      // Otherwise another device could make this one dial and listen without end.
      const nowMs = this.#host.platform.clock.nowMs();
      if (Math.abs(nowMs - this.#lastAnswerMs) < EXTRA_OPEN_TIMEOUT_MS) return;
      this.#lastAnswerMs = nowMs;
      this.#start(path);
    }
    const attempt = this.#attempt;
    if (attempt === undefined || attempt.hasDialled || !port || key === undefined) return;
    attempt.hasDialled = true;
    const target = { address: attempt.remoteAddress, port, key };
    const dial = () => this.#port.dial(target, (socket) => this.#add(attempt, socket, 'client'));
    attempt.stops.push(...this.#host.channels.map(dial));
  }

  close(): void {
    this.#endAttempt();
    this.#move?.close();
  }

  #start(path: PathMeasurement): void {
    const { first, platform } = this.#host;
    const { clock, random } = platform;
    const remoteAddress = first.remoteAddress?.();
    if (remoteAddress === undefined) return;
    const stops = [clock.after(EXTRA_OPEN_TIMEOUT_MS, () => this.#endAttempt())];
    const sockets = { streams: [], offered: [], named: new Map(), hasDialled: false };
    this.#attempt = { remoteAddress, path, stops, ...sockets };
    void this.#listen(this.#attempt, random.bytes(DIRECT_KEY_BYTES));
  }

  async #listen(attempt: Attempt, key: Bytes): Promise<void> {
    const onSocket = (socket: TlsSocket) => this.#add(attempt, socket, 'server');
    const listener = await this.#port.listen(key, onSocket);
    if (this.#attempt !== attempt) return listener?.close();
    if (listener === undefined) return this.#host.sendSignal({ type: 'direct' });
    attempt.stops.push(() => listener.close());
    this.#host.sendSignal({ type: 'direct', port: listener.port, key });
  }

  #add(attempt: Attempt, socket: TlsSocket, role: Role): void {
    if (this.#attempt !== attempt || attempt.streams.length >= TLS_SOCKETS_MAX) {
      socket.close();
      return;
    }
    const stream: TlsStream = new TlsStream(this.#host, socket, role, {
      onVerified: () => this.#offer(attempt),
      onFrame: (kind, [channel = -1]) => {
        if (kind !== STREAM_KIND.choice || !this.#onChoice(attempt, stream, channel))
          stream.close();
      },
    });
    attempt.streams.push(stream);
  }

  /** [EXT-8] One device chooses, because each side may have reached the other. */
  #offer(attempt: Attempt): void {
    const { parties, channels } = this.#host;
    const verified = attempt.streams.filter(({ isVerified }) => isVerified);
    if (!parties.initiator || verified.length < channels.length || attempt.offered.length > 0)
      return;
    attempt.offered = verified.slice(0, channels.length);
    attempt.offered.forEach(sendChoice);
  }

  /** False if the other device may not name this stream for this channel. */
  #onChoice(attempt: Attempt, stream: TlsStream, channel: number): boolean {
    const { parties, channels } = this.#host;
    const { named, offered, path } = attempt;
    const isNew = !named.has(channel) && ![...named.values()].includes(stream);
    const isAllowed = parties.initiator ? offered[channel] === stream : channel in channels;
    if (!isNew || !isAllowed) return false;
    named.set(channel, stream);
    const streams = channels.flatMap((_, number) => named.get(number) ?? []);
    if (streams.filter(({ isVerified }) => isVerified).length < channels.length) return true;
    this.#move = new Move(this.#host, streams, path, () => this.#onBegun(streams));
    if (parties.initiator) this.#move.begin();
    else streams.forEach(sendChoice);
    return true;
  }

  #onBegun(streams: readonly TlsStream[]): void {
    const { movedMs, platform } = this.#host;
    if (movedMs.push(platform.clock.nowMs()) > MOVES_MAX) movedMs.shift();
    this.#endAttempt(streams);
  }

  #endAttempt(kept: readonly TlsStream[] = []): void {
    const attempt = this.#attempt;
    this.#attempt = undefined;
    for (const stop of attempt?.stops ?? []) stop();
    for (const stream of attempt?.streams ?? []) if (!kept.includes(stream)) stream.close();
  }
}

function sendChoice(stream: TlsStream, channel: number): void {
  const content = new Uint8Array(CHOICE_BYTES);
  content[0] = channel;
  stream.write(STREAM_KIND.choice, content);
}
