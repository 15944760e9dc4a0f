// What a connection to one device needs from the attempts that open it.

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
  /** This is true if both devices are programs, which may be able to move the connection to TLS. */
  readonly isBetweenPrograms: boolean;
  /**
   * This is false if either device is a program. libdatachannel cannot restart ICE, so only a new connection finds a
   * new path.
   */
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
