// What a connection to one device needs from the attempts that open it.

import type { Bytes, Head, PeerSignal } from '@rockpool/protocol';
import type { IcePaths, Platform } from '../../base/ports.ts';
import type { PeerHandlers } from './peer.ts';
import type { Score } from './scores.ts';

export interface ConnectionDeps<Connection> {
  readonly platform: Platform;
  sign(message: Bytes): Promise<Bytes>;
  poolHead(): Head;
  /** Undefined while no connection is allowed. */
  paths(): IcePaths | undefined;
  readonly score: Score;
  /** Whether both devices are programs, which may be able to move the connection to TLS. */
  readonly isBetweenPrograms: boolean;
  /** False if either device is a program: libdatachannel cannot restart ICE, so only a new connection finds a new path. */
  readonly canRestartIce: boolean;
  /** The times at which the most recent connections with this device moved to TLS. */
  readonly movedMs: number[];
  /** Timeout for an offer without an answer. */
  readonly answerTimeoutMs: number;
  sendSignal(signal: PeerSignal): Promise<void>;
  /** The other device is authenticated. `head` is the newest link of the pool's chain that it knows. */
  onAuthenticated(connection: Connection, head: Head): PeerHandlers;
  onClosed(connection: Connection): void;
  onPathChanged(): void;
  /** Asks for a new connection: a transfer on a moved one makes no progress, or the path is lost and ICE cannot restart. */
  onStalled(): void;
}
