// One client's socket: reads frames, sends answers and notifications, and limits both. Decisions about users and pools are made by the
// router's handlers.

import { randomUUID } from 'node:crypto';
import {
  type Bytes,
  type ClientFrame,
  ERRORS,
  type ErrorCode,
  encodeCbor,
  type Ref,
  type Refusal,
  refuse,
  type ServerFrame,
} from '@rockpool/protocol';
import { type BucketLimit, TokenBucket } from '../limits/token-bucket.ts';
import type { HubSocket } from '../signaling/hub-socket.ts';
import { readClientFrame, requestNumber } from './frame-reader.ts';
import {
  type AuthenticatedDevice,
  NEW_SESSION,
  refusalFor,
  type SessionState,
} from './session-state.ts';

/** Requests of one socket that may be pending at the same time. */
export const REQUESTS_PENDING_MAX = 32;
/** A socket with more unsent bytes is too slow and is closed. */
export const SOCKET_BUFFER_BYTES_MAX = 4 * 1024 * 1024;
/** Time for a socket that is being closed to receive its last bytes. */
const CLOSE_GRACE_MS = 1000;
/** WebSocket close code for errors without one in the error table: policy violation (RFC 6455 7.4.1). */
const CLOSE_POLICY = 1008;
const PENDING_RETRY_AFTER_MS = 1000;

/** The part of a WebSocket that a session uses. */
export interface SocketPort {
  readonly bufferedAmount: number;
  send(data: Bytes): void;
  close(code: number, reason: string): void;
  terminate(): void;
  ping(): void;
}

export interface SessionLog {
  debug(fields: object, message: string): void;
  error(fields: object, message: string): void;
}

export interface SessionCounters {
  received(bytes: number): void;
  sent(bytes: number): void;
  refused(code: string): void;
}

/** Properties of a socket that are known from its upgrade request. */
export interface SessionOrigin {
  readonly origin: string;
  /** The client's address in the form that the rate limits use. */
  readonly address: string;
  /** The nonce of its hello frame. */
  readonly nonce: Bytes;
  readonly openedAtMs: number;
}

type WithoutRe<F> = F extends { readonly re: number } ? Omit<F, 're'> : never;
/** An answer; the session adds the number of its request. */
export type Answer = WithoutRe<ServerFrame>;
export type RefusedAnswer = Refusal & { readonly retryAfterMs?: number };
export type Outcome = Answer | RefusedAnswer;
/** Returns no promise if it need not wait: such a request is cheaper, and never counts as pending. */
export type Route = (session: Session, frame: ClientFrame) => Outcome | Promise<Outcome>;

/**
 * How many frames one socket may send, of any kind: the rate limits count accepted requests only, but reading and refusing frames has a
 * cost too. Signing in and reading a long chain takes some dozens of frames.
 */
export const ANONYMOUS_FRAME_LIMIT: BucketLimit = { burst: 240, perSecond: 4 };
/** Higher than the rate limits by device, so that a client reaches those first: they answer with an error, while this limit closes the socket. */
const DEVICE_FRAME_LIMIT: BucketLimit = { burst: 6000, perSecond: 100 };

export class Session implements HubSocket {
  readonly from: SessionOrigin;
  readonly #socket: SocketPort;
  readonly #route: Route;
  readonly #log: SessionLog;
  readonly #counters: SessionCounters;
  state: SessionState = NEW_SESSION;
  /** The client has sent something since the last heartbeat. */
  alive = true;
  /** The last day (from 1970) of which it is stored that the account was in use. */
  usedDay: number | undefined;
  /** Signals that the rate limit has counted in advance. */
  remainingSignals = 0;
  readonly #anonymousFrames = new TokenBucket(ANONYMOUS_FRAME_LIMIT);
  readonly #deviceFrames = new TokenBucket(DEVICE_FRAME_LIMIT);
  #pending = 0;
  #ended = false;

  constructor(
    socket: SocketPort,
    from: SessionOrigin,
    route: Route,
    log: SessionLog,
    counters: SessionCounters,
  ) {
    this.#socket = socket;
    this.from = from;
    this.#route = route;
    this.#log = log;
    this.#counters = counters;
  }

  get ended(): boolean {
    return this.#ended;
  }

  get user(): Ref {
    return this.#authenticated().user;
  }

  get device(): Bytes {
    return this.#authenticated().entry.id;
  }

  /** For every frame of the client, also the WebSocket's pings and pongs. False if it must be ignored. */
  countFrame(): boolean {
    if (this.#ended) return false;
    this.alive = true;
    const frames = this.state.device === undefined ? this.#anonymousFrames : this.#deviceFrames;
    if (!frames.consume(performance.now())) this.end('LIMIT_RATE');
    // The WebSocket library answers pings by itself.
    else if (this.#socket.bufferedAmount > SOCKET_BUFFER_BYTES_MAX) this.end('LIMIT_BACKPRESSURE');
    return !this.#ended;
  }

  receive(message: Bytes, binary: boolean): void {
    if (!this.countFrame()) return;
    this.#counters.received(message.length);
    const read = binary
      ? readClientFrame(message)
      : refuse('PROTOCOL_MALFORMED', 'the message is text, not binary');
    if (!read.ok) {
      if (read.code === 'PROTOCOL_UNKNOWN_FRAME') {
        const re = requestNumber(message);
        if (re !== undefined) this.#refuse(re, read);
        return;
      }
      this.#log.debug(
        { code: read.code, detail: read.detail },
        'refused an invalid frame of a client',
      );
      this.end(read.code);
      return;
    }
    const frame = read.value;
    const refused = refusalFor(this.state, frame);
    if (refused !== undefined) {
      this.#refuse(
        frame.re,
        refuse(refused, 'the frame is not allowed in this state of the socket'),
      );
    } else if (this.#pending >= REQUESTS_PENDING_MAX) {
      const busy = refuse('LIMIT_RATE', 'too many requests wait for answers');
      this.#refuse(frame.re, { ...busy, retryAfterMs: PENDING_RETRY_AFTER_MS });
    } else void this.#handle(frame);
  }

  send(frame: ServerFrame): void {
    this.push(encodeCbor(frame));
  }

  push(frame: Bytes): void {
    if (this.#ended) return;
    this.#socket.send(frame);
    this.#counters.sent(frame.length);
    if (this.#socket.bufferedAmount > SOCKET_BUFFER_BYTES_MAX) this.end('LIMIT_BACKPRESSURE');
  }

  /** Closes the socket with the code as reason. */
  end(code: ErrorCode): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#counters.refused(code);
    this.#socket.close(ERRORS[code].close || CLOSE_POLICY, code);
    setTimeout(() => this.#socket.terminate(), CLOSE_GRACE_MS).unref();
  }

  /** The connection has closed. */
  closed(): void {
    this.#ended = true;
  }

  /** Closes the socket if the client has sent nothing since the last heartbeat. */
  heartbeat(): void {
    if (this.#ended) return;
    if (this.alive) this.ping();
    else this.#socket.terminate();
  }

  /** The client must send something before the next heartbeat. */
  ping(): void {
    if (this.#ended) return;
    this.alive = false;
    this.#socket.ping();
  }

  async #handle(frame: ClientFrame): Promise<void> {
    this.#pending += 1;
    try {
      const routed = this.#route(this, frame);
      const answer = routed instanceof Promise ? await routed : routed;
      if ('code' in answer && 'ok' in answer) this.#refuse(frame.re, answer);
      else if (frame.type !== 'signal') this.send({ ...answer, re: frame.re });
    } catch (error) {
      const correlationId = randomUUID();
      this.#log.error(
        { err: error, correlationId, frame: frame.type },
        'the request of a client failed',
      );
      this.#refuse(frame.re, refuse('INTERNAL', correlationId));
    } finally {
      this.#pending -= 1;
    }
  }

  #refuse(re: number, { code, detail, retryAfterMs }: RefusedAnswer): void {
    this.#counters.refused(code);
    const more = retryAfterMs === undefined ? {} : { retryAfterMs: Math.ceil(retryAfterMs) };
    this.send({
      type: 'error',
      re,
      code,
      detail: plainDetail(detail),
      ...more,
    });
  }

  #authenticated(): AuthenticatedDevice {
    if (this.state.device === undefined) throw new Error('the socket is not authenticated');
    return this.state.device;
  }
}

const DETAIL_BYTES_MAX = 200;

/** Details may quote input of the client, but the frame's text field accepts only printable ASCII. */
function plainDetail(detail: string): string {
  return detail.replace(/[^\x20-\x7e]/g, '?').slice(0, DETAIL_BYTES_MAX);
}
