// A client's socket to a node, with the features that the bench needs.
import { once } from 'node:events';
import {
  type Bytes,
  type ClientFrame,
  decodeServerFrame,
  encodeCbor,
  type Ref,
  type ServerFrame,
  type ServerHello,
  socketProofBytes,
} from '@rockpool/protocol';
import { WebSocket } from 'ws';
import { LOOPBACK } from './loopback.ts';

type WithoutRe<F> = F extends { readonly re: number } ? Omit<F, 're'> : never;
export type SignalFrame = Extract<ServerFrame, { type: 'signal' }>;

export interface NodeAddress {
  readonly port: number;
  /** The value of the Origin header. */
  readonly origin: string;
  /** The value of the Host header, which the reverse proxy needs. */
  readonly host?: string;
}

/** A device that can sign. */
export interface DeviceSigner {
  readonly id: Bytes;
  sign(message: Bytes): Bytes;
}

const PROOF_LIFE_MS = 60_000;

export class RockpoolSocket {
  readonly #socket: WebSocket;
  readonly #origin: string;
  readonly #answers = new Map<number, PromiseWithResolvers<ServerFrame>>();
  readonly #greeted = Promise.withResolvers<ServerHello>();
  #re = 0;
  onSignal: (frame: SignalFrame) => void = () => {};
  onPush: (frame: ServerFrame) => void = () => {};
  /** Called if the socket closes unexpectedly, or a request of post() is refused. */
  onError: (reason: string) => void = () => {};

  private constructor(socket: WebSocket, origin: string) {
    this.#socket = socket;
    this.#origin = origin;
    socket.on('message', (data: Buffer) => this.#take(data));
    socket.on('close', (code, reason) => this.#lost(`closed with ${code} ${reason}`));
    socket.on('error', (error) => this.#lost(error.message));
  }

  /** Resolves when the node's hello frame has arrived. */
  static async open(
    { port, origin, host }: NodeAddress,
    localAddress: string,
  ): Promise<RockpoolSocket> {
    const address = `ws://${LOOPBACK}:${port}/ws`;
    const headers = host === undefined ? {} : { host };
    const socket = new WebSocket(address, {
      origin,
      headers,
      localAddress,
      perMessageDeflate: false,
    });
    const opened = new RockpoolSocket(socket, origin);
    await opened.#greeted.promise;
    return opened;
  }

  get hello(): Promise<ServerHello> {
    return this.#greeted.promise;
  }

  /** Resolves to the answer. Rejects if it is an error. */
  async request(frame: WithoutRe<ClientFrame>): Promise<ServerFrame> {
    const answer = Promise.withResolvers<ServerFrame>();
    this.#answers.set(this.post(frame), answer);
    return answer.promise;
  }

  /** Sends a request without waiting for the answer. Errors go to `onError`. */
  post(frame: WithoutRe<ClientFrame>): number {
    this.#re += 1;
    this.#socket.send(encodeCbor({ ...frame, re: this.#re }));
    return this.#re;
  }

  async authenticate(user: Ref, device: DeviceSigner): Promise<void> {
    const { realm, node, nonce, time } = await this.hello;
    const expiry = time + PROOF_LIFE_MS;
    const proof = { realm, node, origin: this.#origin, nonce, device: device.id, expiry };
    const sig = device.sign(socketProofBytes(proof));
    await this.request({ type: 'auth', user, device: device.id, expiry, sig });
  }

  async close(): Promise<void> {
    this.onError = () => {};
    this.#socket.close();
    await once(this.#socket, 'close');
  }

  /** Closes the connection without a close frame, like a network failure. */
  terminate(): void {
    this.onError = () => {};
    this.#socket.terminate();
  }

  stopReading(): void {
    this.#socket.pause();
  }

  #take(data: Buffer): void {
    const decoded = decodeServerFrame(new Uint8Array(data));
    if (!decoded.ok) this.#lost(`an invalid frame: ${decoded.detail}`);
    else if (decoded.value.type === 'signal') this.onSignal(decoded.value);
    else if (decoded.value.type === 'hello') this.#greeted.resolve(decoded.value);
    else if ('re' in decoded.value) this.#settle(decoded.value);
    else this.onPush(decoded.value);
  }

  #settle(answer: Extract<ServerFrame, { re: number }>): void {
    const awaited = this.#answers.get(answer.re);
    this.#answers.delete(answer.re);
    if (answer.type !== 'error') {
      awaited?.resolve(answer);
      return;
    }
    const reason = `${answer.code} ${answer.detail}`;
    if (awaited === undefined) this.onError(reason);
    else awaited.reject(new Error(reason));
  }

  #lost(reason: string): void {
    const error = new Error(`a socket to the node: ${reason}`);
    this.#greeted.reject(error);
    for (const answer of this.#answers.values()) answer.reject(error);
    this.#answers.clear();
    this.onError(error.message);
  }
}
