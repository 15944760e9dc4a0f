// Defines what extra connections, which speed up file transfers, need from the first connection between two devices.

import type { Bytes } from '@rockpool/protocol';
import type { ExtraSignal } from '@rockpool/protocol/extra';
import type { PathMeasurement } from '../../../base/network/measurement.ts';
import type { IcePaths, PeerConnection, Platform } from '../../../base/ports.ts';
import type { ConnectionParties } from '../hello.ts';
import type { MovableChannel } from '../movable-channel.ts';
import type { PeerHandlers } from '../peer.ts';

export interface ExtraComponents {
  readonly platform: Platform;
  readonly parties: ConnectionParties;
  readonly first: Pick<PeerConnection, 'remoteAddress' | 'stats' | 'close'>;
  /** The control and bulk channels of the first connection. */
  readonly channels: readonly MovableChannel[];
  readonly isBetweenPrograms: boolean;
  /** The times at which the most recent connections with this device moved to TLS. The list outlives the connections. */
  readonly movedMs: number[];
  readonly handlers: PeerHandlers;
  sign(message: Bytes): Promise<Bytes>;
  paths(): IcePaths | undefined;
  /**
   * Called when the connection has moved to TLS and nothing more will arrive over WebRTC. `measure` replaces the WebRTC
   * statistics.
   */
  onMoved(measure: () => PathMeasurement): void;
  /** Asks for a new connection, which replaces the stalled connection if it opens. */
  onStalled(): void;
  /** Closes the whole connection to the other device. */
  close(): void;
}

export interface ExtraDeps extends ExtraComponents {
  /** Called when part of a file block has arrived, which shows that the other device is still sending. */
  onBulkMoved(): void;
  sendSignal(signal: ExtraSignal): void;
}
