// [EXT-3] Opens the two TLS sockets to which two agents move the control and bulk channels of their WebRTC connection.
// A `choice` frame on a socket assigns that socket to one of the channels.

import type { PathMeasurement } from '../../../base/network/measurement.ts';
import type { TlsPort, TlsSocket } from '../../../base/ports.ts';
import type { ExtraDeps } from './extra-deps.ts';
import { MOVES_MAX, MOVES_PERIOD_MS } from './limits.ts';
import { TlsMove } from './move.ts';
import { ParallelSockets } from './parallel-sockets.ts';
import { type PortSignal, type SocketAttemptOptions, SocketOpener } from './socket-opener.ts';
import { STREAM_KIND } from './stream-frames.ts';
import { type Role, TlsStream } from './tls-stream.ts';

/** A `choice` frame is padded to this size, so that a path that drops full packets is noticed before leaving WebRTC. */
const CHOICE_BYTES = 4096;

interface Attempt {
  readonly address: string | undefined;
  readonly path: PathMeasurement;
  /** The streams that this device has chosen, indexed by channel number. */
  offered: readonly TlsStream[];
  /** The streams that the other device has chosen, by channel number. */
  readonly named: Map<number, TlsStream>;
}

export class TlsSockets {
  /** The additional sockets for files exist only once the move to TLS has begun. */
  parallel: ParallelSockets | undefined;
  readonly #deps: ExtraDeps;
  readonly #port: TlsPort;
  readonly #opener: SocketOpener;
  #move: TlsMove | undefined;

  constructor(deps: ExtraDeps, port: TlsPort) {
    this.#deps = deps;
    this.#port = port;
    this.#opener = new SocketOpener(deps, port, 'direct', deps.channels.length);
  }

  get hasMoved(): boolean {
    return this.#move?.hasBegun === true;
  }

  /**
   * Starts opening the sockets, unless that is in progress or this device has reached MOVES_MAX. Requests from the
   * other device are exempt from that limit, because its network may have changed. `path` holds the WebRTC statistics.
   */
  open(path: PathMeasurement): void {
    const { platform, movedMs } = this.#deps;
    const recent = movedMs.filter((ms) => Math.abs(platform.clock.nowMs() - ms) < MOVES_PERIOD_MS);
    if (recent.length < MOVES_MAX) this.#opener.start(this.#newAttemptOptions(path));
  }

  onSignal(signal: PortSignal, path: PathMeasurement): void {
    this.#opener.onSignal(signal, this.#newAttemptOptions(path));
  }

  close(): void {
    this.#opener.end();
    this.#move?.close();
    this.parallel?.close();
  }

  #newAttemptOptions(path: PathMeasurement): SocketAttemptOptions {
    const address = this.#deps.first.remoteAddress?.();
    const attempt: Attempt = { address, path, offered: [], named: new Map() };
    return { address, streamOf: (socket, role) => this.#streamOf(attempt, socket, role) };
  }

  #streamOf(attempt: Attempt, socket: TlsSocket, role: Role): TlsStream {
    const stream: TlsStream = new TlsStream(this.#deps, socket, role, {
      onVerified: () => this.#chooseSockets(attempt),
      onFrame: (kind, [channel = -1]) => {
        if (kind !== STREAM_KIND.choice || !this.#onChoice(attempt, stream, channel))
          stream.close();
      },
    });
    return stream;
  }

  /** [EXT-8] Both devices dial, so there may be surplus sockets. The WebRTC connection's initiator chooses two. */
  #chooseSockets(attempt: Attempt): void {
    const { parties, channels } = this.#deps;
    const verified = this.#opener.streams.filter(({ isVerified }) => isVerified);
    if (!parties.initiator || verified.length < channels.length || attempt.offered.length > 0)
      return;
    attempt.offered = verified.slice(0, channels.length);
    attempt.offered.forEach(sendChoice);
  }

  /** Handles the other device's choice frame. Returns false if that device may not choose this stream for this channel. */
  #onChoice(attempt: Attempt, stream: TlsStream, channel: number): boolean {
    const { parties, channels } = this.#deps;
    const { named, offered, path } = attempt;
    const isNew = !named.has(channel) && ![...named.values()].includes(stream);
    const isAllowed = parties.initiator ? offered[channel] === stream : channel in channels;
    if (!isNew || !isAllowed) return false;
    named.set(channel, stream);
    const streams = channels.flatMap((_, number) => named.get(number) ?? []);
    if (streams.filter(({ isVerified }) => isVerified).length < channels.length) return true;
    this.#move = new TlsMove(this.#deps, streams, path, () => this.#onBegun(attempt, streams));
    if (parties.initiator) this.#move.begin();
    else streams.forEach(sendChoice);
    return true;
  }

  #onBegun({ address }: Attempt, streams: readonly TlsStream[]): void {
    const { movedMs, platform } = this.#deps;
    if (movedMs.push(platform.clock.nowMs()) > MOVES_MAX) movedMs.shift();
    for (const stream of streams) this.#opener.kept.add(stream);
    this.#opener.end();
    this.parallel = new ParallelSockets(this.#deps, this.#port, address);
  }
}

function sendChoice(stream: TlsStream, channel: number): void {
  const content = new Uint8Array(CHOICE_BYTES);
  content[0] = channel;
  stream.write(STREAM_KIND.choice, content);
}
