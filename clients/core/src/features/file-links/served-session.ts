// Sends a file to one visitor: first its name and size, and then the ranges that the visitor requests.

import { type Bytes, encodeCbor } from '@rockpool/protocol';
import { decodeAnonymousSessionRequest } from '@rockpool/protocol/file-link';
import { logOf } from '../../base/log.ts';
import type { Platform } from '../../base/ports.ts';
import type { FileSource } from '../../blocks/files/file-source.ts';
import { Sender } from '../../net/sender.ts';
import { ANONYMOUS_SESSION_IDLE_MS, ANONYMOUS_SESSION_READS_MAX } from './limits.ts';
import { SessionConnection, type SessionConnectionDeps } from './session-connection.ts';

export interface ServedSessionDeps extends Pick<SessionConnectionDeps, 'paths' | 'id' | 'send'> {
  readonly platform: Platform;
  readonly file: FileSource;
  /** Called before each read. Returning false ends the session. */
  mayRead(): boolean;
  /** `isComplete` is true if the visitor has saved the file, or was sent as many bytes as the file has. */
  onEnd(isComplete: boolean): void;
}

export class ServedSession {
  readonly connection: SessionConnection;
  /** The flag is true once the visitor has requested content. */
  hasBegun = false;
  readonly #deps: ServedSessionDeps;
  readonly #reads: { readonly offset: number; readonly length: number }[] = [];
  #sentBytes = 0;
  /** This much of `#sentBytes` may still be in the channel's buffer. */
  #bufferedBytes = 0;
  #isDone = false;
  #isSending = false;
  #cancelIdle = () => {};

  constructor(deps: ServedSessionDeps) {
    const { name, size, mediaType: type } = deps.file;
    this.#deps = deps;
    this.connection = new SessionConnection({
      ...deps,
      onOpen: () => {
        this.#restartIdleTimer();
        this.connection.channel?.send(encodeCbor({ name, size, type }));
      },
      onMessage: (message) => this.#onRequest(message),
      onDrained: () => {
        this.#bufferedBytes = 0;
        this.#restartIdleTimer();
        void this.#send();
      },
      onClose: () => {
        this.#cancelIdle();
        deps.onEnd(
          this.#isDone || (this.hasBegun && this.#sentBytes - this.#bufferedBytes >= size),
        );
      },
    });
  }

  #onRequest(message: Bytes): void {
    const decoded = decodeAnonymousSessionRequest(message);
    const request = decoded.ok ? decoded.value : undefined;
    this.#isDone = request?.type === 'done';
    if (request?.type !== 'read' || this.#reads.length >= ANONYMOUS_SESSION_READS_MAX) {
      this.connection.close();
      return;
    }
    this.#restartIdleTimer();
    this.#reads.push(request);
    void this.#send();
  }

  async #send(): Promise<void> {
    const { channel } = this.connection;
    if (this.#isSending || channel === undefined) return;
    this.#isSending = true;
    const send = (frame: Bytes) => {
      // If the upload rate is limited, answering a single request may take longer than the idle timeout.
      this.#restartIdleTimer();
      return channel.send(frame);
    };
    const outlet = { send, bufferedBytes: () => channel.bufferedBytes };
    const sender = new Sender(outlet, this.#deps.platform.transferLimits);
    while (!this.connection.isClosed && sender.hasSpace) {
      const read = this.#reads.shift();
      if (read === undefined) break;
      const data = await this.#read(read.offset, read.length);
      if (data?.length !== read.length) return this.connection.close();
      if (!(await sender.send(data))) return this.connection.close();
      this.#sentBytes += data.length;
      this.#bufferedBytes = channel.bufferedBytes;
    }
    this.#isSending = false;
  }

  async #read(offset: number, length: number): Promise<Bytes | undefined> {
    if (!this.#deps.mayRead()) return undefined;
    this.hasBegun = true;
    return this.#deps.file
      .read(offset, length)
      .catch(
        logOf(this.#deps.platform, 'file-links').warning('The file of a link could not be read.'),
      );
  }

  /** Idle sessions are closed, because a device serves only a few at once. The visitor's page reconnects if needed. */
  #restartIdleTimer(): void {
    this.#cancelIdle();
    if (this.connection.isClosed) return;
    this.#cancelIdle = this.#deps.platform.clock.after(ANONYMOUS_SESSION_IDLE_MS, () =>
      this.connection.close(),
    );
  }
}
