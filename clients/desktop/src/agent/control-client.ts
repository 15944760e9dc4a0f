// Connects commands and the library to the agent's control socket. A connection sends one request at a time.

import type { Socket } from 'node:net';
import { join } from 'node:path';
import { freeBuffer } from '@rockpool/client-core/free-buffer';
import type { Bytes, Schema } from '@rockpool/protocol';
import { connectLocally } from '@rockpool/system/local-socket';
import { AgentError } from '../platform/agent-errors.ts';
import { ReportedError } from '../platform/failure.ts';
import {
  encodeMessage,
  encodeSlice,
  type Frame,
  FrameReader,
  FrameTooLong,
} from '../platform/frames.ts';
import type { AgentProgress, RequestMessage } from './control-messages.ts';
import { CONTROL_SOCKET, READ_FAILURE, readAnswer, requestMessage } from './control-messages.ts';
import type { Request } from './request.ts';

/** The agent triggers these callbacks while it handles a request. */
export interface RequestCallbacks {
  onProgress?(event: AgentProgress): void;
  /** Reads a slice of the offered file. Resolves to undefined if the file has changed. */
  read?(offset: number, length: number): Promise<Bytes | undefined>;
}

/** A request's input as the caller gives it. An optional field may be undefined, and is then omitted from the request. */
export type Given<Input> = {
  [Name in keyof Input]: Input[Name] | (undefined extends Input[Name] ? undefined : never);
};

interface Settlers {
  resolve(value: unknown): void;
  reject(error: Error): void;
}

interface Pending extends RequestCallbacks {
  readonly done: Settlers;
}

export class AgentConnection {
  readonly dataDirectory: string;
  readonly #socket: Socket;
  readonly #reader = new FrameReader();
  #pending: Pending | undefined;

  private constructor(socket: Socket, dataDirectory: string) {
    this.dataDirectory = dataDirectory;
    this.#socket = socket;
    socket.on('data', (chunk) => {
      const frames = this.#reader.push(chunk as Bytes & Buffer);
      if (frames === undefined) this.#fail(new AgentError('AGENT_VERSION'));
      for (const frame of frames ?? []) this.#receive(frame);
    });
    socket.on('error', () => socket.destroy());
    socket.on('close', () => this.#fail(new AgentError('AGENT_STOPPED')));
  }

  /** Rejects with AGENT_NOT_RUNNING if no agent listens on the socket. */
  static async open(dataDirectory: string): Promise<AgentConnection> {
    const socket = await connectLocally(join(dataDirectory, CONTROL_SOCKET)).catch((error) => {
      if (error.code === 'EPROTO') throw new AgentError('AGENT_VERSION');
      throw new AgentError('AGENT_NOT_RUNNING', dataDirectory);
    });
    return new AgentConnection(socket, dataDirectory);
  }

  /** Rejects with AgentError or ReportedError. */
  request<Input, Result>(
    { op, input: schema }: Request<Input, Result>,
    input: NoInfer<Given<Input>>,
    callbacks: RequestCallbacks = {},
  ): Promise<Result> {
    if (this.#pending !== undefined) throw new Error('another request is still running');
    const given = Object.entries(input ?? {}).filter(([, value]) => value !== undefined);
    const fields = Object.fromEntries(given);
    const wrong = wrongField(schema, fields);
    if (wrong !== undefined) return Promise.reject(new AgentError('ARGUMENT_WRONG', wrong));
    return new Promise((resolve, reject) => {
      const frame = requestFrame({ op, ...fields });
      this.#pending = { ...callbacks, done: { resolve, reject } };
      if (this.#socket.destroyed) this.#fail(new AgentError('AGENT_STOPPED'));
      else this.#socket.write(frame);
    });
  }

  close(): void {
    this.#socket.destroy();
  }

  #receive(frame: Frame): void {
    const answer = frame.kind === 'slice' ? frame : readAnswer(frame.value);
    if (answer === undefined) this.#fail(new AgentError('AGENT_VERSION'));
    else if ('kind' in answer) this.#settle((done) => done.resolve(answer.bytes));
    else if (answer.type === 'event') this.#pending?.onProgress?.(answer.event);
    else if (answer.type === 'read') void this.#sendSlice(answer.offset, answer.length);
    else if (answer.type === 'done') this.#settle((done) => done.resolve(answer.value));
    else this.#settle((done) => done.reject(new ReportedError(answer.failure)));
  }

  async #sendSlice(offset: number, length: number): Promise<void> {
    // If the read fails, the agent fails the request with SEND_CHANGED.
    const bytes = await this.#pending?.read?.(offset, length).catch(() => undefined);
    if (this.#socket.destroyed) return;
    const frame =
      bytes === undefined ? encodeMessage(requestMessage(READ_FAILURE)) : encodeSlice(bytes);
    this.#socket.write(frame, () => freeBuffer(frame));
  }

  #settle(settlePromise: (done: Settlers) => void): void {
    const pending = this.#pending;
    this.#pending = undefined;
    if (pending !== undefined) settlePromise(pending.done);
  }

  #fail(error: AgentError): void {
    this.#settle((done) => done.reject(error));
    this.#socket.destroy();
  }
}

/** Returns the name of the first field that the agent would reject, or undefined if the input is valid. */
function wrongField(schema: Schema<unknown>, fields: object): string | undefined {
  const problem = schema(fields);
  if (problem === undefined) return undefined;
  const known = Object.keys(schema.known?.(fields) ?? {});
  const unknown = Object.keys(fields).find((name) => !known.includes(name));
  return unknown ?? problem.replace(/^lacks /, '').split(' ')[0];
}

function requestFrame(request: RequestMessage): Bytes {
  try {
    return encodeMessage(requestMessage(request));
  } catch (cause) {
    // Encoding fails if the frame is too long, and also for values that JSON cannot represent, such as a BigInt.
    const isTooLong = cause instanceof FrameTooLong;
    throw new AgentError('ARGUMENT_WRONG', isTooLong ? 'It is too large.' : 'It is not JSON.');
  }
}
