// Declares the cluster interface and the timers that background work uses, so that tests can provide both.

import { SLOTS } from '@rockpool/protocol';
import type { Bytes, GroupReader, RowReader } from '../directory/ports.ts';

export interface BackgroundCluster extends RowReader, GroupReader {
  submit(slot: number, command: Bytes): Promise<{ readonly reply: Bytes }>;
  barrier(slot: number): Promise<void>;
  readonly groups: readonly number[];
  isLeader(group: number): boolean;
  onEvent(listener: (event: { readonly group: number; readonly event: Bytes }) => void): void;
  onLeadership(listener: (group: number, leader: boolean) => void): void;
}

export interface Timers {
  /** Calls `run` once after the delay. The returned function cancels the call. */
  after(delayMs: number, run: () => void): () => void;
}

/** Maps each shard's Raft group to one of its slots. Commands for a whole group are sent to that slot. */
export function slotsOfGroups(cluster: Pick<RowReader, 'groupOf'>): ReadonlyMap<number, number> {
  const slots = new Map<number, number>();
  for (let slot = 0; slot < SLOTS; slot++) slots.set(cluster.groupOf(slot), slot);
  return slots;
}
