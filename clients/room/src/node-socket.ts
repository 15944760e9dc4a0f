// One socket to a node, from its opening to its end.

import { encodeCbor, readFrame } from '@rockpool/protocol';
import {
  APP_ERRORS,
  APP_FRAME_BYTES_MAX,
  APP_SOCKET_PATH,
  APP_WIRE_VERSION,
  type AppErrorCode,
  type AppFrame,
  type AppNodeFrame,
  appNodeFrameSchema,
} from '@rockpool/protocol/app';
import type { Platform } from './platform.ts';
import { RoomError } from './room-error.ts';

const ANSWER_TIMEOUT_MS = 8000;
const PING_MS = 15_000;

export type Hello = Extract<AppNodeFrame, { type: 'hello' }>;

export class NodeSocket {
  /** Undefined if the socket ends first. */
  readonly hello: Promise<Hello | undefined>;
  readonly ended: Promise<RoomError>;
  onFrame: (frame: AppNodeFrame) => void = () => {};
  readonly #socket: WebSocket;
  readonly #pings = setInterval(() => this.probe(), PING_MS);
  #end: (error: RoomError) => void = () => {};
  #deadline: ReturnType<typeof setTimeout> | undefined;

  constructor(platform: Platform, server: string) {
    const socket = platform.openSocket(server.replace(/^http/, 'ws') + APP_SOCKET_PATH);
    this.#socket = socket;
    this.ended = new Promise((resolve) => {
      this.#end = resolve;
    });
    this.hello = new Promise((resolve) => {
      void this.ended.then(() => resolve(undefined));
      socket.onmessage = ({ data }) => {
        clearTimeout(this.#deadline);
        this.#deadline = undefined;
        const read = readFrame(new Uint8Array(data), appNodeFrameSchema, APP_FRAME_BYTES_MAX);
        if (!read.ok) {
          if (read.code !== 'PROTOCOL_UNKNOWN_FRAME') this.close('APP_VERSION');
        } else if (read.value.type !== 'hello') this.onFrame(read.value);
        else if (read.value.version === APP_WIRE_VERSION) resolve(read.value);
        else this.close('APP_VERSION');
      };
    });
    socket.binaryType = 'arraybuffer';
    // A `close` event follows each error. Without a listener, Node would throw it.
    socket.onerror = () => {};
    socket.onclose = ({ reason }) => {
      this.close(Object.hasOwn(APP_ERRORS, reason) ? (reason as AppErrorCode) : 'APP_UNREACHABLE');
    };
    this.probe();
  }

  send(frame: AppFrame): void {
    if (this.#socket.readyState === this.#socket.OPEN)
      this.#socket.send(encodeCbor(frame) as Uint8Array<ArrayBuffer>);
  }

  /** Ends the socket unless the node answers. After a change of network, nothing else would. */
  probe(): void {
    if (this.#socket.onclose === null) return;
    this.send({ type: 'ping' });
    this.#deadline ??= setTimeout(() => this.close('APP_UNREACHABLE'), ANSWER_TIMEOUT_MS);
  }

  close(code: AppErrorCode): void {
    clearInterval(this.#pings);
    clearTimeout(this.#deadline);
    this.#socket.onmessage = null;
    this.#socket.onclose = null;
    this.#socket.close();
    this.#end(new RoomError(code));
  }
}
