// Implements the connection between two nearby programs: TLS 1.3 without certificates, carrying the frame format of the
// control socket. This file also validates the messages. The rules are in docs/internals/protocol/nearby.md.

import { createHash } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import { Sender } from '@rockpool/client-core';
import type { Bytes } from '@rockpool/protocol';
import { AgentError } from '../../platform/agent-errors.ts';
import { encodeMessage, encodeSlice, type Frame, FrameReader } from '../../platform/frames.ts';

/** This pre-shared key is public. The key only lets TLS run without a certificate; secrecy comes from the TLS key exchange. */
export const OPEN_KEY = createHash('sha256').update('rockpool/nearby/v1').digest();
export const TLS = { minVersion: 'TLSv1.3', ciphers: 'TLS_AES_128_GCM_SHA256' } as const;
/** This timeout applies to waiting for a person's answer, for a large folder to be saved, or for a slice to be written out. */
export const LONG_WAIT_MS = 5 * 60_000;
/** This timeout applies to every wait that does not use `LONG_WAIT_MS`. */
export const SILENCE_MS = 30_000;

/**
 * Resolves when the person's limits allow the transfer of this many bytes of a file. During a pause, rejects with
 * NEARBY_PAUSED, because the other side would not wait.
 */
export type Pace = (direction: 'up' | 'down', bytes: number) => Promise<void>;

export type Fields = Readonly<Record<string, unknown>>;

export class NearbyConnection {
  /** The TLS exporter value is equal on both sides, unless there is a man in the middle. */
  readonly exporter: Bytes;
  readonly closed: AbortSignal;
  readonly #socket: TLSSocket;
  readonly #chunks: AsyncIterator<Buffer>;
  readonly #reader = new FrameReader();
  #frames: Frame[] = [];

  constructor(socket: TLSSocket) {
    this.#socket = socket;
    this.#chunks = socket[Symbol.asyncIterator]();
    this.exporter = socket.exportKeyingMaterial(32, 'EXPORTER-rockpool-nearby', Buffer.alloc(0));
    const closing = new AbortController();
    this.closed = closing.signal;
    socket.on('error', () => {}).once('close', () => closing.abort());
  }

  send(type: string, fields: Fields = {}): Promise<void> {
    return this.#write(encodeMessage({ type, ...fields }));
  }

  async sendSlice(bytes: Bytes, pace?: Pace): Promise<void> {
    const send = (piece: Bytes) => {
      this.#socket.write(piece);
      return !this.closed.aborted;
    };
    const outlet = { send, bufferedBytes: () => this.#socket.writableLength };
    const sender = new Sender(outlet, { acquire: (...args) => this.#paced(pace?.(...args)) });
    await sender.send(encodeSlice(bytes));
    // The empty write resolves when the slice has been written out. The timeout is long, because a receiver with a low
    // rate limit drains the system's buffers slowly.
    await this.#write(new Uint8Array(0), LONG_WAIT_MS);
  }

  /** Waits for a message of the given type. Rejects with the other side's reason if a `refusal` arrives instead. */
  async receive(type: string, waitMs = SILENCE_MS): Promise<Fields> {
    const frame = await this.#next(waitMs);
    const fields = fieldsOf(frame);
    if (fields['type'] === type) return fields;
    throw errorOf(fields);
  }

  /** At a low rate a slice takes a long time, so the timeout applies to each gap in the data and not to the whole slice. */
  async receiveSlice(pace?: Pace): Promise<Bytes> {
    while (this.#frames.length === 0) {
      const bytes = await this.#within(SILENCE_MS, () => this.#readChunk());
      await this.#paced(pace?.('down', bytes));
    }
    const frame = await this.#next(SILENCE_MS);
    if (frame.kind === 'slice') return frame.bytes;
    throw errorOf(fieldsOf(frame));
  }

  /** Closes the connection gracefully: buffered data is still sent, and incoming data is dropped. */
  close(): void {
    this.#socket.setTimeout(1_000, () => this.#socket.destroy());
    this.#socket.end();
  }

  abort(): void {
    this.#socket.destroy();
  }

  #write(bytes: Bytes, waitMs = SILENCE_MS): Promise<void> {
    return this.#within(waitMs, () => {
      return new Promise((resolve, reject) => {
        this.#socket.write(bytes, (error) => (error ? reject(error) : resolve()));
      });
    });
  }

  #next(waitMs: number): Promise<Frame> {
    return this.#within(waitMs, async () => {
      for (let frame = this.#frames.shift(); ; frame = this.#frames.shift()) {
        if (frame !== undefined) return frame;
        await this.#readChunk();
      }
    });
  }

  /** Reads one chunk from the socket, and resolves to the chunk's size in bytes. */
  async #readChunk(): Promise<number> {
    const { value, done } = await this.#chunks.next();
    const frames = done ? undefined : this.#reader.push(value as Bytes & Buffer);
    if (frames === undefined) throw new Error('the connection has ended');
    this.#frames = [...frames];
    return value.length;
  }

  /** Waits for the rate limiter, but stops waiting when the connection ends. The next read or write then fails. */
  #paced(queued: Promise<void> | undefined): Promise<void> | undefined {
    if (queued === undefined) return undefined;
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const onClosed = () => resolve();
    this.closed.addEventListener('abort', onClosed);
    if (this.closed.aborted) resolve();
    queued.then(resolve, reject);
    return promise.finally(() => this.closed.removeEventListener('abort', onClosed));
  }

  async #within<T>(waitMs: number, run: () => Promise<T>): Promise<T> {
    const timer = setTimeout(() => this.abort(), waitMs);
    try {
      return await run();
    } catch (cause) {
      throw new AgentError('NEARBY_BROKEN', '', { cause });
    } finally {
      clearTimeout(timer);
    }
  }
}

function fieldsOf(frame: Frame): Fields {
  const value = frame.kind === 'message' ? frame.value : undefined;
  return typeof value === 'object' && value !== null ? (value as Fields) : {};
}

const REFUSALS: Readonly<Record<string, AgentError['code']>> = {
  declined: 'NEARBY_DECLINED',
  ownOnly: 'NEARBY_OWN_ONLY',
  busy: 'NEARBY_BUSY',
  notSaved: 'NEARBY_NOT_SAVED',
  paused: 'NEARBY_PAUSED',
};

function errorOf({ type, reason }: Fields): AgentError {
  const isKnown =
    type === 'refusal' && typeof reason === 'string' && Object.hasOwn(REFUSALS, reason);
  return new AgentError((isKnown && REFUSALS[reason]) || 'NEARBY_BROKEN');
}

export function textField(fields: Fields, name: string, charactersMax: number): string {
  const value = fields[name];
  if (typeof value === 'string' && value.length <= charactersMax) return value;
  throw new AgentError('NEARBY_BROKEN');
}

export function countField(fields: Fields, name: string, max: number): number {
  const value = fields[name];
  if (Number.isSafeInteger(value) && Number(value) >= 0 && Number(value) <= max)
    return Number(value);
  throw new AgentError('NEARBY_BROKEN');
}
