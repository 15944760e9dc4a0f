// The system functions that a node uses. A simulation replaces them, and can then run everything but sockets
// and the real disk.

import { randomBytes } from 'node:crypto';
import { type Clock, SYSTEM_CLOCK } from './driver/clock.ts';
import type { Address } from './format/address.ts';
import type { FrameKind } from './format/peer-frame.ts';
import type { PeerPorts } from './peer/peer-ports.ts';
import { PeerTransport } from './peer/peer-transport.ts';
import type { PeerError } from './ports.ts';

export interface Transport {
  /** Resolves with the listening port. */
  start(listen: Address): Promise<number>;
  isConnected(nodeId: string): boolean;
  /** Number of refusals by the peer port since the start, by code. */
  readonly refusals: Readonly<Record<string, number>>;
  /** Why the peer is not connected; undefined if it is. */
  errorWith(nodeId: string): PeerError | undefined;
  /** False when the peer is not connected or its queue is full. */
  send(nodeId: string, kind: FrameKind, payload: Uint8Array): boolean;
  /** Nodes were added or removed, or changed their address. */
  membersChanged(): void;
  /** Closes the peer's connection to this node. The peer makes a new one. */
  reconnect(nodeId: string): void;
  stop(): Promise<void>;
}

export interface Machine {
  readonly clock: Clock;
  randomBytes(length: number): Uint8Array;
  makeTransport(ports: PeerPorts): Transport;
  /** An invariant is broken: this process must stop. */
  crash(error: unknown): void;
}

export const THIS_MACHINE: Machine = {
  clock: SYSTEM_CLOCK,
  randomBytes,
  makeTransport: (ports) => new PeerTransport(ports),
  crash: (error) => {
    queueMicrotask(() => {
      throw error;
    });
  },
};
