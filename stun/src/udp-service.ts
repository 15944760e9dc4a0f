/* The interfaces that both UDP implementations have: one datagram at a time (portable-udp.ts), and batches (batched/). */

import type { BindingOutcome } from './binding-responder.ts';
import type { SourceLimit } from './source-limiter.ts';
import type { StunLogger } from './stun-error.ts';
import type { AnswerCounts } from './translation-detector.ts';

/** A bound socket. */
export interface UdpSocket {
  readonly address: string;
  readonly port: number;
  close(): Promise<void>;
}

/** Counts since the start. */
export interface UdpMetrics {
  readonly outcomes: Readonly<Record<BindingOutcome, number>>;
  /** Success answers by the kind of address that they contain. */
  readonly named: AnswerCounts;
  /** Answers that were dropped because the send queue was full. */
  readonly sendDropped: number;
  /** Socket errors. Each kind is logged once. */
  readonly socketErrors: number;
}

/** Options for answering over UDP or TCP. */
export interface AnswerOptions {
  readonly limit: SourceLimit;
  /** The table of the source limiter. UDP and TCP share it, so that a source has one limit for both. */
  readonly limiterMemory: SharedArrayBuffer;
  /** Logs each warning once. */
  readonly logger: StunLogger;
}

export interface UdpServiceOptions extends AnswerOptions {
  /**
   * True if the server supports NAT behaviour discovery. It then has four sockets, in the order that
   * nat-discovery.ts expects.
   */
  readonly natDiscovery: boolean;
}

export const SOCKET_ERROR_WARNING = 'a STUN socket reported an error';

export interface UdpService {
  metrics(): UdpMetrics;
  close(): Promise<void>;
}

/** An implementation of UDP sockets. */
export interface UdpTransport<S extends UdpSocket> {
  readonly batched: boolean;
  /** Rejects with an error that has the system's `code`, such as EADDRINUSE. */
  bind(address: string, port: number, sharePort: boolean): Promise<S>;
  /** Starts answering. Closing the service also closes the sockets. */
  serve(sockets: readonly S[], options: UdpServiceOptions): Promise<UdpService>;
}
