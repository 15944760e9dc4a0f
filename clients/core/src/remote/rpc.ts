// Calls functions in another tab or process. Arguments and results are copied. A function among them, such as the
// `read` of a file, stays on its own side, and the other side gets an asynchronous proxy for it.

import { isPlainObject } from './patch.ts';

export type Callable = (...args: unknown[]) => unknown;

/** Carries copies of values to the other side, in order. */
export interface RpcChannel {
  post(packet: Packet): void;
  listen(receive: (packet: Packet) => void): void;
  close(): void;
}

export type Packet = readonly [number: number, message: Message];

type Message =
  /** `target` is the name of a function that the receiver offers, or the number of a callback that it sent earlier. */
  | { readonly call: number; readonly target: string | number; readonly args: unknown }
  | { readonly answer: number; readonly value: unknown }
  | { readonly answer: number; readonly error: string }
  /** The sender has dropped its proxy for the callback with this number, so the receiver can forget the callback. */
  | { readonly release: number }
  /** The sender has missed a message. */
  | { readonly isBroken: true };

const CALLBACK_MARKER = 'rockpool-passed-function';
const CLOSED = 'the other side does not answer any more';

export class Rpc {
  readonly #channel: RpcChannel;
  readonly #functions: Map<string | number, Callable>;
  readonly #waiting = new Map<number, PromiseWithResolvers<unknown>>();
  readonly #proxyFinalizer = new FinalizationRegistry<number>((release) => this.#post({ release }));
  #lastNumber = 0;
  #sent = 0;
  #received = 0;
  #isClosed = false;

  /**
   * Chromium drops the messages for a page that is paused, so messages are numbered, and both sides close when a
   * message is missing.
   */
  constructor(channel: RpcChannel, offered: Readonly<Record<string, Callable>>) {
    this.#functions = new Map(Object.entries(offered));
    this.#channel = channel;
    channel.listen(([number, message]) => {
      if (number === this.#received++) return void this.#receive(message).catch(() => this.close());
      this.#post({ isBroken: true });
      this.close();
    });
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Rejects if the function throws, or if the channel is closed before it returns. */
  async call(target: string | number, ...args: unknown[]): Promise<unknown> {
    if (this.#isClosed) throw new Error(CLOSED);
    const call = ++this.#lastNumber;
    const answer = Promise.withResolvers();
    this.#post({ call, target, args: this.#pack(args) });
    this.#waiting.set(call, answer);
    return answer.promise;
  }

  close(): void {
    this.#isClosed = true;
    this.#channel.close();
    for (const { reject } of this.#waiting.values()) reject(new Error(CLOSED));
    this.#waiting.clear();
  }

  #post(message: Message): void {
    if (this.#isClosed) return;
    this.#channel.post([this.#sent, message]);
    this.#sent++;
  }

  async #receive(message: Message): Promise<void> {
    if ('isBroken' in message) return this.close();
    if ('release' in message) return void this.#functions.delete(message.release);
    if ('answer' in message) {
      const waiting = this.#waiting.get(message.answer);
      if ('error' in message) waiting?.reject(new Error(message.error));
      else waiting?.resolve(this.#unpack(message.value));
      // The call is forgotten last, so that `close` rejects the call if the answer cannot be read.
      return void this.#waiting.delete(message.answer);
    }
    try {
      const run = this.#functions.get(message.target);
      if (run === undefined) throw new Error(`the other side has no function ${message.target}`);
      const value = await run(...(this.#unpack(message.args) as unknown[]));
      this.#post({ answer: message.call, value: this.#pack(value) });
    } catch (cause) {
      this.#post({ answer: message.call, error: String(cause) });
    }
  }

  #pack(value: unknown): unknown {
    if (typeof value !== 'function') return mapParts(value, (part) => this.#pack(part));
    this.#functions.set(++this.#lastNumber, value as Callable);
    return { [CALLBACK_MARKER]: this.#lastNumber };
  }

  #unpack(value: unknown): unknown {
    const passed = isPlainObject(value) ? value[CALLBACK_MARKER] : undefined;
    if (typeof passed !== 'number') return mapParts(value, (part) => this.#unpack(part));
    const call = (...args: unknown[]) => this.call(passed, ...args);
    this.#proxyFinalizer.register(call, passed);
    return call;
  }
}

function mapParts(value: unknown, change: (part: unknown) => unknown): unknown {
  if (Array.isArray(value)) return value.map(change);
  if (!isPlainObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, change(part)]));
}
