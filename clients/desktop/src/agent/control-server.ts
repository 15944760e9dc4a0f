// Serves the agent's control socket. The socket is in the data directory, and only the agent's own user can use it.

import { rm } from 'node:fs/promises';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { freeBuffer } from '@rockpool/client-core/free-buffer';
import type { Bytes } from '@rockpool/protocol';
import { isTooLongForSocket, listenLocally } from '@rockpool/system/local-socket';
import { AgentError } from '../platform/agent-errors.ts';
import { agentFailure, failureOf } from '../platform/failure.ts';
import {
  encodeMessage,
  encodeSlice,
  type Frame,
  FrameReader,
  FrameTooLong,
} from '../platform/frames.ts';
import type { AgentProgress, Answer, RequestMessage } from './control-messages.ts';
import { answerMessage, CONTROL_SOCKET, READ_FAILURE, readRequest } from './control-messages.ts';

const CONNECTIONS_MAX = 64;

/** A connected command. */
export interface Caller {
  /** This signal aborts when the command disconnects. */
  readonly gone: AbortSignal;
  sendProgress(event: AgentProgress): void;
  /**
   * Reads a slice of the file that the command offers. Pass `short` for a pipe, whose last slice may be shorter than
   * `length`.
   */
  read(offset: number, length: number, short?: 'or fewer'): Promise<Bytes>;
}

/** Handles a request. Resolves to a value, or to a slice of a file. Rejects with AGENT_VERSION if the request is invalid. */
export type RequestHandler = (
  request: RequestMessage,
  caller: Caller,
) => Promise<{ readonly value: unknown } | { readonly slice: Bytes }>;

export interface ControlServer {
  close(): Promise<void>;
}

/**
 * Replaces any existing socket file. That is safe because the caller has locked the data directory, so the agent that
 * created the old socket has exited.
 */
export async function startControlServer(
  dataDirectory: string,
  handle: RequestHandler,
): Promise<ControlServer> {
  const path = join(dataDirectory, CONTROL_SOCKET);
  if (isTooLongForSocket(path)) throw new AgentError('AGENT_SOCKET', path);
  await rm(path, { force: true });
  const open = new Set<Socket>();
  const accept = (socket: Socket) => {
    if (open.size >= CONNECTIONS_MAX) {
      socket.end(encodeMessage(answerMessage(errorAnswer(new AgentError('AGENT_BUSY')))));
      return;
    }
    open.add(socket);
    socket.on('close', () => open.delete(socket));
    new Connection(socket, handle);
  };
  return listenLocally(path, accept).catch((cause: unknown) => {
    throw new AgentError('AGENT_SOCKET', path, { cause });
  });
}

class Connection implements Caller {
  readonly #socket: Socket;
  readonly #handle: RequestHandler;
  readonly #reader = new FrameReader();
  readonly #gone = new AbortController();
  #busy = false;
  #reading:
    | { fits(length: number): boolean; readonly done: PromiseWithResolvers<Bytes> }
    | undefined;

  constructor(socket: Socket, handle: RequestHandler) {
    this.#socket = socket;
    this.#handle = handle;
    socket.on('close', () => {
      this.#gone.abort();
      this.#reading?.done.reject(new AgentError('SEND_CHANGED'));
    });
    socket.on('data', (chunk) => {
      const frames = this.#reader.push(chunk as Bytes & Buffer);
      freeBuffer(chunk as Bytes & Buffer);
      if (frames === undefined) this.#refuse();
      for (const frame of frames ?? []) this.#receive(frame);
    });
  }

  get gone(): AbortSignal {
    return this.#gone.signal;
  }

  sendProgress(event: AgentProgress): void {
    this.#send({ type: 'event', event });
  }

  read(offset: number, length: number, short?: 'or fewer'): Promise<Bytes> {
    if (this.gone.aborted || this.#reading !== undefined) throw new AgentError('SEND_CHANGED');
    const done = Promise.withResolvers<Bytes>();
    this.#reading = { fits: (got) => (short ? got <= length : got === length), done };
    this.#send({ type: 'read', offset, length });
    return done.promise;
  }

  #receive(frame: Frame): void {
    const request = frame.kind === 'slice' ? undefined : readRequest(frame.value);
    if (frame.kind === 'slice') this.#receiveSlice(frame.bytes);
    else if (request === undefined) this.#refuse();
    else if (request.op === READ_FAILURE.op) this.#receiveSlice(undefined);
    else if (this.#busy) this.#refuse();
    else this.#run(request);
  }

  #run(request: RequestMessage): void {
    this.#busy = true;
    this.#handle(request, this)
      .then((outcome) => {
        if ('slice' in outcome) this.#write(encodeSlice(outcome.slice));
        else this.#send({ type: 'done', value: outcome.value });
      })
      .catch((error: unknown) => {
        if (failureOf(error)?.code === 'AGENT_VERSION') this.#refuse();
        else this.#send(errorAnswer(error));
      })
      .finally(() => {
        this.#busy = false;
      });
  }

  /** `bytes` is undefined if the command could not read the requested slice. */
  #receiveSlice(bytes: Bytes | undefined): void {
    const reading = this.#reading;
    this.#reading = undefined;
    if (reading === undefined) this.#refuse();
    else if (bytes !== undefined && reading.fits(bytes.length)) reading.done.resolve(bytes);
    else reading.done.reject(new AgentError('SEND_CHANGED'));
  }

  #send(answer: Answer): void {
    this.#write(encodeMessage(answerMessage(answer)));
  }

  #write(bytes: Bytes): void {
    if (!this.#socket.destroyed) this.#socket.write(bytes);
  }

  /** Closes the connection after an invalid or unexpected frame, which another version of the command may send. */
  #refuse(): void {
    if (this.#socket.destroyed) return;
    this.#socket.removeAllListeners('data');
    this.#socket.end(encodeMessage(answerMessage(errorAnswer(new AgentError('AGENT_VERSION')))));
  }
}

function errorAnswer(error: unknown): Answer {
  const detail =
    error instanceof FrameTooLong ? 'The answer is too large for the control socket.' : undefined;
  return {
    type: 'error',
    failure: failureOf(error) ?? agentFailure(new AgentError('AGENT_FAILED', detail)),
  };
}
