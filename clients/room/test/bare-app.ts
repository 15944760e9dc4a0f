// An app's socket without the module, for what the module would never send.

import { type Bytes, decodeCbor, encodeCbor } from '@rockpool/protocol';
import {
  APP_FRAME_BYTES_MAX,
  APP_SOCKET_PATH,
  type AppNodeFrame,
  appNodeFrameSchema,
  appSocketSignInput,
  cardSignInput,
  peerIdOf,
  roomHash,
} from '@rockpool/protocol/app';
import { createTestKey } from '@rockpool/protocol/testing';
import { until } from '@rockpool/system/testing';
import WebSocket from 'ws';
import type { TestPass } from './kit.ts';

export const NO_QUERY = { pool: 0, users: [], passes: [] };

export function cardOf({ pass, key }: TestPass, name: string) {
  const ecdh = createTestKey().point;
  const [room, id] = [roomHash(pass.pool[1], name), peerIdOf({ pass, ecdh })];
  return { room, id, card: { pass, ecdh, sig: key.sign(cardSignInput(room, id)) } };
}

export class BareApp {
  readonly frames: AppNodeFrame[] = [];
  /** The reason with which the node closes the socket. */
  readonly closed: Promise<string>;
  reason: string | undefined;
  readonly #socket: WebSocket;

  constructor(server: string, origin?: string) {
    this.#socket = new WebSocket(server + APP_SOCKET_PATH, origin ? { origin } : {});
    this.closed = new Promise((resolve) => this.#socket.on('close', (_, why) => resolve(`${why}`)));
    void this.closed.then((reason) => {
      this.reason = reason;
    });
    this.#socket.on('message', (data: Buffer) => {
      const read = decodeCbor(new Uint8Array(data), appNodeFrameSchema, APP_FRAME_BYTES_MAX);
      if (!read.ok) throw new Error(read.detail);
      this.frames.push(read.value);
    });
  }

  async next<T extends AppNodeFrame['type']>(type: T) {
    const at = () => this.frames.findIndex((it) => it.type === type);
    await until(`the frame ${type}`, () => at() >= 0);
    return this.frames.splice(at(), 1)[0] as Extract<AppNodeFrame, { type: T }>;
  }

  send(frame: object): void {
    this.#socket.send(encodeCbor(frame));
  }

  /** Returns the peer's id. */
  async enter(pass: TestPass, name: string, otherNonce?: Bytes): Promise<Bytes> {
    const { nonce } = await this.next('hello');
    const { room, id, card } = cardOf(pass, name);
    const sig = pass.key.sign(appSocketSignInput(otherNonce ?? nonce, id));
    this.send({ type: 'enter', room, card, sig, ...NO_QUERY });
    return id;
  }
}
