// Defines the grace period after a restore or recovery. The cluster may lack chain entries that clients still have, so
// until the period ends nothing is appended, and the entries that clients bring back are collected. Each group has its
// own row. The period starts when the group has a leader, and is measured in log time, so that it does not pass while
// the cluster is stopped.

import { bytes, GRACE_MAX_MS, map, oneOf, type SchemaType, uint } from '@rockpool/protocol';
import { GRACE_KEY } from './keys.ts';
import type { Rows } from './outcome.ts';
import { type Unversioned, versioned } from './rows.ts';

const graceSchema = map(
  {
    v: oneOf(1),
    /** Each restore or recovery gets a new random id. */
    id: bytes(16),
    lengthMs: uint(GRACE_MAX_MS),
    /** The log time of the group's newest Raft entry when the period was opened. Lost chain entries are newer than this time. */
    lostFrom: uint(),
  },
  /** The log times of the period's start and end. Lost chain entries are older than the start. */
  { begun: uint(), until: uint() },
);
export type GraceRow = Unversioned<SchemaType<typeof graceSchema>>;

export const graceRow = versioned(graceSchema);

/** Returns undefined if the group has never had a grace period. */
export function graceIn(rows: Rows): GraceRow | undefined {
  const row = rows(GRACE_KEY);
  return row && graceRow.decode(row);
}

/** Returns true if the grace period is open at this time, so that chain entries are collected and not appended. */
export function isCollecting(grace: GraceRow | undefined, timeMs: number): grace is GraceRow {
  return grace !== undefined && (grace.until === undefined || timeMs < grace.until);
}

/** Clamps the log time that a client claims for a lost chain entry to the period in which entries were lost. */
export function lostChainEntryTime(
  { lostFrom, begun }: GraceRow,
  claimedMs: number,
  nowMs: number,
): number {
  return Math.max(lostFrom, Math.min(claimedMs, begun ?? nowMs));
}

/**
 * Returns the end of the grace period, which is an estimate if the period has not started. Returns undefined if the
 * period is over.
 */
export function graceEndMs(grace: GraceRow | undefined, timeMs: number): number | undefined {
  if (!isCollecting(grace, timeMs)) return undefined;
  return grace.until ?? timeMs + grace.lengthMs;
}
