// [EXT-4] Wraps one TLS socket between two devices as a stream of frames. Both devices sign the socket's TLS exporter
// value before any other frame is accepted.

import type { Bytes } from '@rockpool/protocol';
import { directSignInput } from '@rockpool/protocol/extra';
import type { TlsSocket } from '../../../base/ports.ts';
import type { ExtraDeps } from './extra-deps.ts';
import { STREAM_KIND, StreamReader, streamHeader } from './stream-frames.ts';

const SIGNATURE_BYTES = 64;

export type Role = 'client' | 'server';

export interface StreamEvents {
  onVerified?(): void;
  /** `content` is valid only during the call. */
  onFrame(kind: number, content: Bytes): void;
  /** Called when part of a frame has arrived. */
  onPart?(kind: number): void;
  onDrained?(): void;
  onClosed?(): void;
}

export type Stream = Omit<TlsStream, 'isVerified'>;

export class TlsStream {
  events: StreamEvents;
  bytesSent = 0;
  bytesReceived = 0;
  readonly #deps: ExtraDeps;
  readonly #socket: TlsSocket;
  readonly #role: Role;
  readonly #signed: Promise<void>;
  /**
   * Buffers a frame that arrives while the other device's signature is being verified. One is enough, because that
   * device sends no second frame until this device has replied.
   */
  #earlyFrame: readonly [kind: number, content: Bytes] | undefined;
  #state: 'new' | 'verifying' | 'verified' | 'closed' = 'new';

  constructor(deps: ExtraDeps, socket: TlsSocket, role: Role, events: StreamEvents) {
    this.#deps = deps;
    this.#socket = socket;
    this.#role = role;
    this.events = events;
    const reader = new StreamReader((kind, content) => this.#onFrame(kind, content));
    socket.listen({
      onData: (chunk) => {
        this.bytesReceived += chunk.length;
        if (this.#state === 'closed') return;
        if (!reader.add(chunk)) this.close();
        else if (reader.partialKind !== undefined) this.events.onPart?.(reader.partialKind);
      },
      onDrained: () => this.events.onDrained?.(),
      onClose: () => this.close(),
    });
    this.#signed = this.#sign().catch(() => this.close());
  }

  get isVerified(): boolean {
    return this.#state === 'verified';
  }

  get bufferedBytes(): number {
    return this.#socket.bufferedBytes;
  }

  write(kind: number, content: Bytes): boolean {
    if (this.#state === 'closed') return false;
    const header = streamHeader(kind, content.length);
    this.#socket.write(header);
    this.#socket.write(content);
    this.bytesSent += header.length + content.length;
    return true;
  }

  close(): void {
    if (this.#state === 'closed') return;
    this.#state = 'closed';
    this.#socket.close();
    this.events.onClosed?.();
  }

  #signInput(from: Bytes, to: Bytes, role: Role): Bytes {
    const { pool } = this.#deps.parties;
    return directSignInput({ exporter: this.#socket.exporter, from, to, pool, role });
  }

  async #sign(): Promise<void> {
    const { self, remote } = this.#deps.parties;
    const signature = await this.#deps.sign(this.#signInput(self, remote, this.#role));
    this.write(STREAM_KIND.signature, signature);
  }

  async #verify(signature: Bytes): Promise<void> {
    const { platform, parties } = this.#deps;
    const role = this.#role === 'client' ? 'server' : 'client';
    const input = this.#signInput(parties.remote, parties.self, role);
    const isValid = await platform.crypto.verifyP256(parties.remotePoint, input, signature);
    await this.#signed;
    if (!isValid || this.#state === 'closed') return this.close();
    this.#state = 'verified';
    this.events.onVerified?.();
    if (this.#earlyFrame !== undefined) this.#onFrame(...this.#earlyFrame);
    this.#earlyFrame = undefined;
  }

  #onFrame(kind: number, content: Bytes): void {
    const isSignature = kind === STREAM_KIND.signature && content.length === SIGNATURE_BYTES;
    if (this.#state === 'verified') this.events.onFrame(kind, content);
    else if (this.#state === 'new' && isSignature) {
      this.#state = 'verifying';
      this.#verify(content.slice()).catch(() => this.close());
    } else if (this.#state === 'verifying' && !this.#earlyFrame)
      this.#earlyFrame = [kind, content.slice()];
    else this.close();
  }
}
