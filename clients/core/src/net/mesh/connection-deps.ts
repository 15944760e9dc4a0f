// Defines the dependencies of a connection to one device. `DirectAttempts`, which opens the connection, provides them.

import type { Bytes, Head, PeerSignal } from '@rockpool/protocol';
import type { IcePaths, Platform } from '../../base/ports.ts';
import type { PeerHandlers } from './peer.ts';
import type { Score } from './scores.ts';

export interface ConnectionDeps<Connection> {
  readonly platform: Platform;
  sign(message: Bytes): Promise<Bytes>;
  poolHead(): Head;
  /** Returns undefined while no connection is allowed. */
  paths(): IcePaths | undefined;
  readonly score: Score;
  /** True if neither device is a browser, so that the connection may be able to move from WebRTC to TLS. */
  readonly isBetweenPrograms: boolean;
  /** False if either device is an agent. Its WebRTC library, libdatachannel, needs a new connection for a new path. */
  readonly canRestartIce: boolean;
  /** Lists the times at which the most recent connections to the remote device moved to TLS. */
  readonly movedMs: number[];
  /** An offer waits this long for an answer. */
  readonly answerTimeoutMs: number;
  sendSignal(signal: PeerSignal): Promise<void>;
  /**
   * This is called once the other device is authenticated. `head` is the newest entry of the pool's chain that the
   * other device knows.
   */
  onAuthenticated(connection: Connection, head: Head): PeerHandlers;
  onClosed(connection: Connection): void;
  onPathChanged(): void;
  /**
   * Asks for a new connection, because a transfer on a connection that moved to TLS makes no progress, or because the
   * path is lost and ICE cannot restart.
   */
  onStalled(): void;
}
