// A connected device as the rest of the engine sees it: frames in and out.

import type { Bytes, ChannelFrame } from '@rockpool/protocol';
import type { Score } from './scores.ts';

/** A connection on which blocks are requested and sent. A request is answered on the connection on which it came. */
export interface FileConnection {
  /** False when the connection is closed. */
  send(frame: ChannelFrame): boolean;
  sendBulk(frame: Bytes): boolean;
  readonly bulkBufferedBytes: number;
  readonly bulkOpen: boolean;
}

/** Connections beside the first one, which make large transfers faster. */
export interface Extra {
  /** Opens the extra connections that would help. May be called for each block. */
  open(): void;
  /** Where blocks should be requested now; undefined for the first connection. */
  readonly preferred: readonly FileConnection[] | undefined;
}

export interface Peer extends FileConnection {
  /** Hex ids. */
  readonly pool: string;
  readonly device: string;
  readonly user: string;
  readonly controlBufferedBytes: number;
  /** A circuit has none. */
  readonly extra?: Extra | undefined;
  /** Whether the data goes through a relay server. */
  readonly relayed: boolean;
  /** The device (hex) that relays, if this is a circuit. */
  readonly through?: string;
  /** What this device has seen of the other, on any connection. */
  readonly score?: Score;
  readonly roundTripMs: number | undefined;
  /** When blocks of any transfer or circuit were last on their way from the device. A new block waits behind those. */
  bulkMovedMs?: number;
  /** When the device last finished sending a block that this device had requested. */
  blockArrivedMs?: number;
  close(): void;
}

/** Handlers for the events of a connected device. */
export interface PeerHandlers {
  /** `via` is the extra connection on which the frame came. */
  onFrame(frame: ChannelFrame, via?: FileConnection): void;
  /** `frame` is valid only during the call. */
  onBulk(frame: Bytes): void;
  /** Also called for each parallel connection. */
  onBulkOpen(): void;
  onBulkDrained(): void;
  onControlDrained(): void;
  onExtraClosed(connection: FileConnection): void;
  onClosed(): void;
}
