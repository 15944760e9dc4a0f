// The input and output of the load process, both as JSON.
import type { Groups } from './load-shape.ts';

/** The protocol of the server. */
export type ServerKind = 'rockpool' | 'relay' | 'peerjs';

export interface LoadOptions {
  readonly kind: ServerKind;
  /** One port and one process id for each server. Clients take the ports in turn. */
  readonly ports: readonly number[];
  readonly pids: readonly number[];
  readonly groups: Groups;
  readonly seconds: number;
  /** The file with the members' keys for our node; empty for other servers. */
  readonly membersPath: string;
}

export interface LoadReport {
  /** The server's memory with few sockets and with many. */
  readonly kibFew: number;
  readonly kibMany: number;
  /** Signals that arrived correctly during the measurement. */
  readonly delivered: number;
  readonly wrong: number;
  readonly lost: number;
  readonly cpuSeconds: number;
  readonly elapsedSeconds: number;
}
