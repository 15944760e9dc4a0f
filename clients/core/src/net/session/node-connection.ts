// Runs one WebSocket to one node: the hello, numbered requests with their responses, and the heartbeat. Reconnecting to
// other nodes is the job of `Session`.

import {
  type Bytes,
  encodeCbor,
  isErrorCode,
  readHelloVersion,
  readServerFrame,
  refuse,
  type ServerFrame,
  type ServerHello,
  WIRE_VERSION,
} from '@rockpool/protocol';

import type { Clock, Socket, SocketPort } from '../../base/ports.ts';
import {
  HEARTBEAT_MS,
  HEARTBEAT_SILENCE_MS,
  HELLO_TIMEOUT_MS,
  NETWORK_CHANGE_SILENCE_MS,
  REQUEST_TIMEOUT_MS,
  REQUESTS_PENDING_MAX,
  RESTING_HEARTBEAT_MS,
  SIGNAL_REFUSAL_MS,
  SIGNAL_SILENCE_MS,
  SIGNALS_PENDING_MAX,
} from '../limits.ts';
import type { NodeRequest, NodeResponse } from './node-request.ts';

/**
 * The outcome is 'closed' if the socket ended before the response, in which case it is unknown whether the node
 * executed the request.
 */
export type RequestOutcome = NodeResponse | 'closed';

export interface NodeConnectionEvents {
  onHello(hello: ServerHello): void;
  /**
   * Called when the node speaks another protocol version, just before the socket is closed. `hello` is set if this
   * version can decode the frame.
   */
  onOtherVersion?(version: number, hello: ServerHello | undefined): void;
  onPush(frame: ServerFrame): void;
  onEnd(code: number): void;
  /** Returns true if the heartbeat may slow down, because it does no harm to notice a dead socket later. */
  mayRest?(): boolean;
}

interface Pending {
  readonly settle: (answer: RequestOutcome) => void;
  readonly cancelTimer: () => void;
}

export class NodeConnection {
  hello: ServerHello | undefined;
  readonly #clock: Clock;
  readonly #events: NodeConnectionEvents;
  readonly #socket: Socket;
  readonly #pending = new Map<number, Pending>();
  /**
   * Signals are tracked separately and do not count against the limit of pending requests, because most signals get no
   * answer.
   */
  readonly #signals = new Map<number, Pending>();
  #isCheckingSilence = false;
  #next = 1;
  #framesReceived = 0;
  #lastFrameMs = Number.POSITIVE_INFINITY;
  /** True while the heartbeat is slowed down, so that the next ping comes more than HEARTBEAT_MS after the last frame. */
  #isHeartbeatSlow = false;
  #ended = false;
  readonly #endListeners = new Set<() => void>();
  #cancelHeartbeat: () => void;

  constructor(
    sockets: SocketPort,
    clock: Clock,
    path: string,
    events: NodeConnectionEvents,
    helloTimeoutMs = HELLO_TIMEOUT_MS,
  ) {
    this.#clock = clock;
    this.#events = events;
    this.#cancelHeartbeat = clock.after(helloTimeoutMs, () => this.close());
    this.#socket = sockets.open(`${path}?version=${WIRE_VERSION}`, {
      onOpen: () => {},
      onFrame: (frame) => this.#receive(frame),
      onClose: (code) => this.#end(code),
    });
  }

  get ended(): boolean {
    return this.#ended;
  }

  /**
   * Returns true if the socket has been silent for longer than the heartbeat allows, so the device must have slept.
   * Always returns false while an operation such as pairing is bound to the socket by `onEnded`, so that the socket is
   * pinged rather than closed.
   */
  get hasSlept(): boolean {
    if (this.#endListeners.size > 0) return false;
    return this.#clock.nowMs() - this.#lastFrameMs > this.#pingIntervalMs + HEARTBEAT_SILENCE_MS;
  }

  get #pingIntervalMs(): number {
    return this.#isHeartbeatSlow ? RESTING_HEARTBEAT_MS : HEARTBEAT_MS;
  }

  /** Returns to the normal heartbeat rate. If the next ping is overdue at that rate, it is sent at once. */
  endRest(): void {
    if (!this.#isHeartbeatSlow || this.#ended) return;
    this.#isHeartbeatSlow = false;
    this.#pingAfter(Math.max(0, this.#lastFrameMs + HEARTBEAT_MS - this.#clock.nowMs()));
  }

  /** Calls `run` when the socket ends, or at once if it has ended. The returned function unsubscribes. */
  onEnded(run: () => void): () => void {
    if (this.#ended) run();
    else this.#endListeners.add(run);
    this.endRest();
    return () => void this.#endListeners.delete(run);
  }

  request(frame: NodeRequest, timeoutMs = REQUEST_TIMEOUT_MS): Promise<RequestOutcome> {
    if (this.#ended) return Promise.resolve('closed');
    if (frame.type === 'signal') return this.#signal(frame);
    if (this.#pending.size >= REQUESTS_PENDING_MAX) {
      return Promise.resolve(
        refuse('LIMIT_RATE', 'too many requests to the node are still unanswered'),
      );
    }
    const re = this.#next++;
    const receivedBefore = this.#framesReceived;
    return new Promise((resolve) => {
      const cancelTimer = this.#clock.after(timeoutMs, () => {
        // A node that has sent nothing at all since the request is unreachable. The socket is closed, so that another
        // node can answer the request.
        if (this.#framesReceived === receivedBefore) this.close();
        const detail = `the node did not answer the request ${frame.type} in time`;
        this.#settle(re, refuse('CLUSTER_TIMEOUT', detail));
      });
      this.#pending.set(re, { settle: resolve, cancelTimer });
      this.#socket.send(encodeCbor({ ...frame, re }));
    });
  }

  /**
   * Sends a ping at once, and closes the socket if no reply arrives soon. The timeout is longer while an operation such
   * as pairing is bound to the socket by `onEnded`, so that a slow network does not abort that operation.
   */
  async probe(): Promise<void> {
    const silenceMs =
      this.#endListeners.size > 0 ? HEARTBEAT_SILENCE_MS : NETWORK_CHANGE_SILENCE_MS;
    const answer = await this.request({ type: 'ping' }, silenceMs);
    if (answer !== 'closed' && !answer.ok) this.close();
  }

  close(): void {
    if (this.#ended) return;
    this.#socket.close(1000);
    this.#end(1000);
  }

  /**
   * Sends a WebRTC signal. A node replies only to refuse it (HUB-14), so no reply means success. If no frame at all
   * arrives in that time, a ping checks that the node is still reachable.
   */
  #signal(frame: NodeRequest): Promise<RequestOutcome> {
    if (this.#signals.size >= SIGNALS_PENDING_MAX)
      return Promise.resolve(refuse('LIMIT_RATE', 'too many signals were sent at once'));
    const re = this.#next++;
    const receivedBefore = this.#framesReceived;
    return new Promise((settle) => {
      const cancelTimer = this.#clock.after(SIGNAL_REFUSAL_MS, () => {
        this.#settle(re, { ok: true, value: { type: 'ok', re } });
        if (this.#framesReceived === receivedBefore) void this.#checkSilence();
      });
      this.#signals.set(re, { settle, cancelTimer });
      this.#socket.send(encodeCbor({ ...frame, re }));
    });
  }

  async #checkSilence(): Promise<void> {
    if (this.#isCheckingSilence) return;
    this.#isCheckingSilence = true;
    await this.request({ type: 'ping' }, SIGNAL_SILENCE_MS);
    this.#isCheckingSilence = false;
  }

  #receive(bytes: Bytes): void {
    if (this.#ended) return;
    this.#framesReceived += 1;
    const decoded = readServerFrame(bytes);
    const version = this.hello?.version ?? readHelloVersion(bytes) ?? WIRE_VERSION;
    if (version !== WIRE_VERSION) {
      const hello = decoded.ok && decoded.value.type === 'hello' ? decoded.value : undefined;
      this.#events.onOtherVersion?.(version, hello);
      this.close();
      return;
    }
    if (!decoded.ok) {
      if (decoded.code !== 'PROTOCOL_UNKNOWN_FRAME') this.close();
      return;
    }
    const frame = decoded.value;
    if (frame.type === 'hello') {
      if (this.hello !== undefined) return;
      this.hello = frame;
      this.#heartbeat();
      this.#events.onHello(frame);
      return;
    }
    if (this.hello === undefined) {
      this.close();
      return;
    }
    this.#heartbeat();
    if ('re' in frame) this.#settle(frame.re, toResponse(frame));
    else this.#events.onPush(frame);
  }

  /** Sends a ping after a pause of silence, and closes the socket if no reply arrives. */
  #heartbeat(): void {
    this.#lastFrameMs = this.#clock.nowMs();
    this.#isHeartbeatSlow = this.#endListeners.size === 0 && this.#events.mayRest?.() === true;
    this.#pingAfter(this.#pingIntervalMs);
  }

  #pingAfter(delayMs: number): void {
    this.#cancelHeartbeat();
    this.#cancelHeartbeat = this.#clock.after(delayMs, () => {
      this.#isHeartbeatSlow = false;
      void this.request({ type: 'ping' }, HEARTBEAT_SILENCE_MS + 1000);
      this.#cancelHeartbeat = this.#clock.after(HEARTBEAT_SILENCE_MS, () => this.close());
    });
  }

  #settle(re: number, answer: RequestOutcome): void {
    const pending = this.#pending.get(re) ?? this.#signals.get(re);
    if (pending === undefined) return;
    this.#pending.delete(re);
    this.#signals.delete(re);
    pending.cancelTimer();
    pending.settle(answer);
  }

  #end(code: number): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#cancelHeartbeat();
    for (const re of [...this.#pending.keys(), ...this.#signals.keys()]) this.#settle(re, 'closed');
    for (const run of this.#endListeners) run();
    this.#events.onEnd(code);
  }
}

function toResponse(frame: ServerFrame): NodeResponse {
  if (frame.type !== 'error') return { ok: true, value: frame };
  const { code, detail = code, retryAfterMs } = frame;
  const refused = refuse(isErrorCode(code) ? code : 'INTERNAL', detail);
  return retryAfterMs === undefined ? refused : { ...refused, retryAfterMs };
}

/** Rockpool's own close codes (4000 and up) and a normal close do not mean that the node crashed. */
export function isCrash(code: number): boolean {
  return code !== 1000 && code < 4000;
}
