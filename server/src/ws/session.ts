// A session wraps one client's socket: it reads frames, sends answers and notifications, and limits both. The router's
// handlers make all decisions about users and pools.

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

/** At most this many requests of one socket may be pending at the same time. */
export const REQUESTS_PENDING_MAX = 32;
/** A socket with more unsent bytes is too slow and is closed. */
export const SOCKET_BUFFER_BYTES_MAX = 4 * 1024 * 1024;
/** A socket that is being closed has this long to receive its last bytes. */
const CLOSE_GRACE_MS = 1000;
/** Errors without a close code in the error table use the WebSocket code for a policy violation (RFC 6455 7.4.1). */
const POLICY_VIOLATION_CLOSE_CODE = 1008;
const PENDING_RETRY_AFTER_MS = 1000;

/** A session needs only these members of a WebSocket. */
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

/** These properties of a socket are known from its upgrade request. */
export interface SessionOrigin {
  readonly origin: string;
  /** The client's address is in the form that the rate limits use. */
  readonly address: string;
  /** This nonce is sent in the socket's hello frame. */
  readonly nonce: Bytes;
  readonly openedAtMs: number;
}

type WithoutRe<F> = F extends { readonly re: number } ? Omit<F, 're'> : never;
/** Handlers return an answer without `re`; the session adds the request's number. */
export type Answer = WithoutRe<ServerFrame>;
export type RefusedAnswer = Refusal & { readonly retryAfterMs?: number };
export type Outcome = Answer | RefusedAnswer;
/** A route answers synchronously if it can. That is cheaper, and does not count towards REQUESTS_PENDING_MAX. */
export type Route = (session: Session, frame: ClientFrame) => Outcome | Promise<Outcome>;

/**
 * Limits the frames of any kind on a socket that is not authenticated. The per-request rate limits miss invalid frames,
 * which also cost time to read and refuse. Signing in and reading a long chain takes a few dozen frames.
 */
export const ANONYMOUS_FRAME_LIMIT: BucketLimit = { burst: 240, perSecond: 4 };
/**
 * Limits the frames on an authenticated socket, and closes the socket beyond that. The limit is above the per-device
 * rate limits, so that a client first reaches those, which only answer with an error.
 */
const DEVICE_FRAME_LIMIT: BucketLimit = { burst: 6000, perSecond: 100 };

export class Session implements HubSocket {
  readonly from: SessionOrigin;
  readonly #socket: SocketPort;
  readonly #route: Route;
  readonly #log: SessionLog;
  readonly #counters: SessionCounters;
  state: SessionState = NEW_SESSION;
  /** Is true if the client has sent something since the last heartbeat. */
  alive = true;
  /** This is the last day, counted from 1970, on which the account was recorded as in use. */
  usedDay: number | undefined;
  /** Signals are charged to the rate limit in batches. This many of the current batch are left. */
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

  /**
   * Must be called for every frame from the client, including WebSocket pings and pongs. Returns false if the frame
   * must be ignored.
   */
  countFrame(): boolean {
    if (this.#ended) return false;
    this.alive = true;
    const frames = this.state.device === undefined ? this.#anonymousFrames : this.#deviceFrames;
    if (!frames.consume(performance.now())) this.end('LIMIT_RATE');
    // The buffer is checked here too, because the WebSocket library answers pings by itself.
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
    this.#socket.close(ERRORS[code].close || POLICY_VIOLATION_CLOSE_CODE, code);
    setTimeout(() => this.#socket.terminate(), CLOSE_GRACE_MS).unref();
  }

  /** Records that the connection has closed. */
  closed(): void {
    this.#ended = true;
  }

  /** Closes the socket if the client has sent nothing since the last heartbeat. */
  heartbeat(): void {
    if (this.#ended) return;
    if (this.alive) this.ping();
    else this.#socket.terminate();
  }

  /** Pings the client, which must then send something before the next heartbeat. */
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
