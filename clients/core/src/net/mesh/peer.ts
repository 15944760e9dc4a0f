// Defines the interface through which the rest of the engine exchanges frames with a connected device.

import type { Bytes, ChannelFrame } from '@rockpool/protocol';
import type { Score } from './scores.ts';

/** A connection on which blocks are requested and sent. A request is answered on the connection on which it came. */
export interface FileConnection {
  /** Returns false if the connection is closed. */
  send(frame: ChannelFrame): boolean;
  sendBulk(frame: Bytes): boolean;
  readonly bulkBufferedBytes: number;
  readonly bulkOpen: boolean;
}

/** Controls the connections that are opened in addition to the first connection, to make large transfers faster. */
export interface Extra {
  /** Opens the extra connections that would help. It is safe to call this method for every block. */
  open(): void;
  /** The connections on which blocks should be requested. Undefined means the first connection. */
  readonly preferred: readonly FileConnection[] | undefined;
}

export interface Peer extends FileConnection {
  /** The pool, device and user ids are in hex. */
  readonly pool: string;
  readonly device: string;
  readonly user: string;
  readonly controlBufferedBytes: number;
  /** Undefined if this connection is a circuit, which is relayed by a third device. */
  readonly extra?: Extra | undefined;
  /** True if the data goes through a TURN server. */
  readonly relayed: boolean;
  /** If this connection is a circuit, the id (hex) of the device that relays it. */
  readonly through?: string;
  /** The score records how reliable the other device has been, on any connection. */
  readonly score?: Score;
  readonly roundTripMs: number | undefined;
  /**
   * The last time at which any bulk data arrived from the device. While such data flows, a newly requested block may be
   * late only because it is queued behind that data.
   */
  bulkMovedMs?: number;
  /** The time at which the peer last finished sending a block that this device had requested. */
  blockArrivedMs?: number;
  close(): void;
}

/** Handlers for the events of a connected device. */
export interface PeerHandlers {
  /** `via` is the extra connection on which the frame came. */
  onFrame(frame: ChannelFrame, via?: FileConnection): void;
  /** `frame` is valid only during the call. */
  onBulk(frame: Bytes): void;
  /** Called when the bulk channel opens, and again for each parallel connection. */
  onBulkOpen(): void;
  onBulkDrained(): void;
  onControlDrained(): void;
  onExtraClosed(connection: FileConnection): void;
  onClosed(): void;
}
