// [EXT-11] Opens additional TLS sockets for files, once a connection has moved to TLS. Under CUBIC, which most systems
// use, each lost packet shrinks a socket's window. So on a long path with loss, each socket adds throughput.

import type { Bytes } from '@rockpool/protocol';
import type { TlsPort, TlsSocket } from '../../../base/ports.ts';
import { ExtraConnection } from './extra-connection.ts';
import type { ExtraDeps } from './extra-deps.ts';
import { EXTRA_RETRY_MS, PARALLEL_SOCKETS_MAX } from './limits.ts';
import { type PortSignal, type SocketAttemptOptions, SocketOpener } from './socket-opener.ts';
import { STREAM_KIND } from './stream-frames.ts';
import { type Role, TlsStream } from './tls-stream.ts';

export class ParallelSockets {
  /** The connections on which the other device has sent at least one frame. */
  readonly usable = new Set<ExtraConnection>();
  readonly #chosen = new Set<ExtraConnection>();
  readonly #deps: ExtraDeps;
  readonly #opener: SocketOpener;
  readonly #use: SocketAttemptOptions;
  #attemptMs = Number.NEGATIVE_INFINITY;

  constructor(deps: ExtraDeps, port: TlsPort, address: string | undefined) {
    this.#deps = deps;
    this.#opener = new SocketOpener(deps, port, 'sockets', PARALLEL_SOCKETS_MAX);
    this.#use = { address, streamOf: (socket, role) => this.#streamOf(socket, role) };
  }

  open(): void {
    const nowMs = this.#deps.platform.clock.nowMs();
    if (Math.abs(nowMs - this.#attemptMs) < EXTRA_RETRY_MS || !this.#mayAddSockets) return;
    this.#attemptMs = nowMs;
    this.#opener.start(this.#use);
  }

  onSignal(signal: PortSignal): void {
    if (this.#mayAddSockets) this.#opener.onSignal(signal, this.#use);
  }

  close(): void {
    this.#opener.end();
    for (const connection of this.#chosen) connection.close();
  }

  get #mayAddSockets(): boolean {
    return this.#chosen.size < PARALLEL_SOCKETS_MAX && this.#deps.paths()?.relayOnly === false;
  }

  /**
   * Both devices dial, so there may be surplus sockets. The device that initiated the WebRTC connection chooses which
   * to keep, and the other device keeps those on which it receives a first ping.
   */
  #streamOf(socket: TlsSocket, role: Role): TlsStream {
    const stream: TlsStream = new TlsStream(this.#deps, socket, role, {
      onVerified: () => {
        if (this.#deps.parties.initiator) this.#choose(stream);
      },
      onFrame: (kind, content) => {
        this.#choose(stream);
        stream.events.onFrame(kind, content);
      },
    });
    return stream;
  }

  #choose(stream: TlsStream): void {
    const { platform, handlers } = this.#deps;
    const writerOf = (kind: number) => ({
      send: (frame: Bytes) => stream.write(kind, frame),
      get bufferedBytes() {
        return stream.bufferedBytes;
      },
    });
    const [control, bulk] = [writerOf(STREAM_KIND.control), writerOf(STREAM_KIND.frame)];
    const transport = { control, bulk, close: () => stream.close() };
    const connection = new ExtraConnection(platform.clock, transport, handlers);
    stream.events = {
      onFrame: (kind, content) => this.#onFrame(connection, kind, content),
      onPart: (kind) => {
        if (kind !== STREAM_KIND.frame) return;
        connection.onBulkPart();
        this.#deps.onBulkMoved();
      },
      onDrained: () => connection.onDrained(),
      onClosed: () => {
        this.#chosen.delete(connection);
        this.usable.delete(connection);
        connection.close();
      },
    };
    this.#opener.kept.add(stream);
    if (this.#chosen.add(connection).size >= PARALLEL_SOCKETS_MAX) this.#opener.end();
  }

  #onFrame(connection: ExtraConnection, kind: number, content: Bytes): void {
    if (kind === STREAM_KIND.frame) connection.onBulk(content);
    // A control frame is copied, because the decoded frame may keep references to the reused buffer.
    else if (kind === STREAM_KIND.control) connection.onControl(content.slice());
    else connection.close();
    if (!connection.bulkOpen || this.usable.has(connection)) return;
    this.usable.add(connection);
    this.#deps.handlers.onBulkOpen();
  }
}
