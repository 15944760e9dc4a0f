// [EXT-4] One TLS socket between two devices. Both sign its exporter value. Then the device that began the first connection
// chooses the socket by sending on it, because each side may have reached the other.

import type { Bytes } from '@rockpool/protocol';
import { directSignInput } from '@rockpool/protocol/extra';
import type { DirectSocket } from '../../ports.ts';
import { ExtraConnection } from './extra-connection.ts';
import type { ExtraHost } from './extra-host.ts';
import { STREAM_KIND, StreamReader, streamHeader } from './stream-frames.ts';

const SIGNATURE_BYTES = 64;
/** Frames that wait while the signature is verified. An honest device sends a ping and its first requests. */
const EARLY_FRAMES_MAX = 256;

type Role = 'client' | 'server';

export class DirectHandshake {
  readonly #host: ExtraHost;
  readonly #socket: DirectSocket;
  readonly #role: Role;
  readonly #onOpen: (connection: ExtraConnection) => void;
  readonly #signed: Promise<void>;
  readonly #early: Bytes[] = [];
  #state: 'new' | 'verifying' | 'verified' | 'closed' = 'new';
  #connection: ExtraConnection | undefined;

  constructor(
    host: ExtraHost,
    socket: DirectSocket,
    role: Role,
    onOpen: (connection: ExtraConnection) => void,
  ) {
    this.#host = host;
    this.#socket = socket;
    this.#role = role;
    this.#onOpen = onOpen;
    const reader = new StreamReader((kind, content) => this.#onFrame(kind, content));
    socket.listen({
      onData: (chunk) => {
        this.#connection?.markAlive();
        if (this.#state !== 'closed' && !reader.add(chunk)) this.close();
      },
      onDrained: () => this.#connection?.onDrained(),
      onClose: () => this.close(),
    });
    this.#signed = this.#sign().catch(() => this.close());
  }

  close(): void {
    if (this.#state === 'closed') return;
    this.#state = 'closed';
    this.#socket.close();
    this.#connection?.close();
  }

  #signInput(from: Bytes, to: Bytes, role: Role): Bytes {
    const { pool } = this.#host.parties;
    return directSignInput({ exporter: this.#socket.exporter, from, to, pool, role });
  }

  async #sign(): Promise<void> {
    const { self, remote } = this.#host.parties;
    const signature = await this.#host.sign(this.#signInput(self, remote, this.#role));
    this.#write(STREAM_KIND.signature, signature);
  }

  async #verify(signature: Bytes): Promise<void> {
    const { platform, parties } = this.#host;
    const role = this.#role === 'client' ? 'server' : 'client';
    const input = this.#signInput(parties.remote, parties.self, role);
    const isValid = await platform.crypto.verifyP256(parties.remotePoint, input, signature);
    await this.#signed;
    if (!isValid || this.#state === 'closed') return this.close();
    this.#state = 'verified';
    if (parties.initiator || this.#early.length > 0) this.#open();
  }

  #onFrame(kind: number, content: Bytes): void {
    const connection = this.#connection;
    if (connection !== undefined) {
      if (kind === STREAM_KIND.bulk) connection.onBulk(content);
      // Decoded frames may keep parts of their bytes.
      else if (kind === STREAM_KIND.control) connection.onControl(content.slice());
    } else if (this.#state === 'new') {
      if (kind !== STREAM_KIND.signature || content.length !== SIGNATURE_BYTES) this.close();
      else {
        this.#state = 'verifying';
        this.#verify(content.slice()).catch(() => this.close());
      }
    } else if (kind !== STREAM_KIND.control || this.#early.length >= EARLY_FRAMES_MAX) {
      this.close();
    } else {
      this.#early.push(content.slice());
      if (this.#state === 'verified') this.#open();
    }
  }

  #open(): void {
    const bufferedBytes = () => this.#socket.bufferedBytes;
    const connection = new ExtraConnection(
      this.#host.platform.clock,
      {
        sendControl: (frame) => this.#write(STREAM_KIND.control, frame),
        sendBulk: (frame) => this.#write(STREAM_KIND.bulk, frame),
        controlBufferedBytes: bufferedBytes,
        bulkBufferedBytes: bufferedBytes,
        close: () => this.close(),
      },
      this.#host.handlers,
    );
    this.#connection = connection;
    this.#onOpen(connection);
    for (const frame of this.#early.splice(0)) connection.onControl(frame);
  }

  #write(kind: number, content: Bytes): boolean {
    if (this.#state === 'closed') return false;
    this.#socket.write(streamHeader(kind, content.length));
    this.#socket.write(content);
    return true;
  }
}
