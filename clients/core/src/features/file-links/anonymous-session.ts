// Connects a visitor to the device that serves a file link. Any node can forward the WebRTC signaling, and the file
// then flows directly.

import { SerialQueue } from '@rockpool/async/serial-queue';
import { type Bytes, encodeCbor, equalBytes, type ServerFrame } from '@rockpool/protocol';
import {
  type AnonymousSessionHeader,
  type AnonymousSessionRequest,
  decodeAnonymousSessionHeader,
  type FileLink,
} from '@rockpool/protocol/file-link';
import type { ActionResult } from '../../base/result.ts';
import { succeeded } from '../../base/result.ts';
import { SOURCE_SILENCE_MS } from '../../blocks/limits.ts';
import type { NodeConnection } from '../../net/session/node-connection.ts';
import { openNodeConnection } from '../../net/session/open-node-connection.ts';
import { failed } from './api.ts';
import { ANONYMOUS_SESSION_ANSWER_MS } from './limits.ts';
import { LinkKey, type LinkPlatform } from './link-key.ts';
import { SessionConnection } from './session-connection.ts';

interface PendingRead {
  readonly data: Bytes;
  received: number;
  resolve(data: Bytes | undefined): void;
}

export class AnonymousSession {
  /** Resolves once the device has described its file, or the session has failed. */
  readonly opened: Promise<ActionResult<AnonymousSessionHeader>>;
  isClosed = false;
  /** The last content arrived at this time. */
  lastDataMs = 0;
  readonly #platform: LinkPlatform;
  readonly #key: LinkKey;
  readonly #id: Bytes;
  readonly #node: Promise<NodeConnection | undefined>;
  readonly #reads: PendingRead[] = [];
  #connection: SessionConnection | undefined;
  #settle: (result: ActionResult<AnonymousSessionHeader>) => void = () => {};
  /** The visitor gets this error if the session ends before it is open. */
  #failure: Parameters<typeof failed>[0] = 'OFFLINE';
  #isOpen = false;
  readonly #signals = new SerialQueue();
  #cancelTimer = () => {};

  constructor(platform: LinkPlatform, { user, key }: FileLink, visitor: Bytes) {
    this.#platform = platform;
    this.#key = new LinkKey(platform, key);
    this.#id = platform.random.bytes(16);
    this.opened = new Promise((resolve) => {
      this.#settle = resolve;
    });
    this.#node = openNodeConnection(platform, {
      onPush: (frame) => this.#signals.push(() => this.#onPush(frame)),
      onEnd: () => {
        if (this.#failure !== 'FILE_LINK_NO_PATH') this.close();
      },
    });
    void this.#node.then((node) => {
      if (node === undefined) this.close();
      else if (!this.isClosed) this.#connect(node, user, visitor);
    });
  }

  /** Resolves to undefined if the connection ends before the data has arrived. */
  read(offset: number, length: number): Promise<Bytes | undefined> {
    if (this.isClosed) return Promise.resolve(undefined);
    return new Promise((resolve) => {
      if (this.#reads.length === 0) this.#closeAfter(3 * SOURCE_SILENCE_MS);
      this.#reads.push({ data: new Uint8Array(length), received: 0, resolve });
      this.send({ type: 'read', offset, length });
    });
  }

  send(request: AnonymousSessionRequest): void {
    if (this.#connection?.channel?.send(encodeCbor(request)) !== true) this.close();
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.#cancelTimer();
    this.#settle(failed(this.#failure));
    for (const { resolve } of this.#reads.splice(0)) resolve(undefined);
    this.#connection?.close();
    void this.#node.then((node) => node?.close());
  }

  #connect(node: NodeConnection, user: FileLink['user'], visitor: Bytes): void {
    this.#failure = 'FILE_LINK_SILENT';
    this.#closeAfter(ANONYMOUS_SESSION_ANSWER_MS);
    this.#connection = new SessionConnection(
      {
        platform: this.#platform,
        paths: { stun: node.hello?.stun ?? [], turn: undefined, relayOnly: false },
        id: this.#id,
        send: async (signal) =>
          node.request({
            type: 'visit',
            user,
            body: await this.#key.encrypt('visitor', signal),
          }),
        onOpen: () => {},
        onMessage: (message) => (this.#isOpen ? this.#onData(message) : this.#onHeader(message)),
        onDrained: () => {},
        onClose: () => this.close(),
      },
      visitor,
    );
  }

  async #onPush(frame: ServerFrame): Promise<void> {
    const signal = frame.type === 'signal' ? await this.#key.open('device', frame.body) : undefined;
    if (signal === undefined || !equalBytes(signal.connection, this.#id)) return;
    if (signal.type === 'refusal') {
      this.#failure = signal.reason === 'busy' ? 'FILE_LINK_BUSY' : 'FILE_LINK_GONE';
      this.close();
    } else if (signal.type === 'candidate') this.#connection?.onSignal(signal);
    else if (signal.type === 'answer' && this.#failure === 'FILE_LINK_SILENT') {
      this.#failure = 'FILE_LINK_NO_PATH';
      this.#closeAfter(3 * SOURCE_SILENCE_MS);
      this.#connection?.onSignal(signal);
    }
  }

  #onHeader(message: Bytes): void {
    const header = decodeAnonymousSessionHeader(message);
    if (!header.ok) {
      this.close();
      return;
    }
    this.#isOpen = true;
    this.#cancelTimer();
    void this.#node.then((node) => node?.close());
    this.#settle(succeeded(header.value));
  }

  #onData(message: Bytes): void {
    const [read] = this.#reads;
    if (read === undefined || read.received + message.length > read.data.length) {
      this.close();
      return;
    }
    this.lastDataMs = this.#platform.clock.nowMs();
    read.data.set(message, read.received);
    read.received += message.length;
    if (read.received === read.data.length) this.#reads.shift()?.resolve(read.data);
    if (this.#reads.length > 0) this.#closeAfter(3 * SOURCE_SILENCE_MS);
    else this.#cancelTimer();
  }

  #closeAfter(delayMs: number): void {
    this.#cancelTimer();
    this.#cancelTimer = this.#platform.clock.after(delayMs, () => this.close());
  }
}
