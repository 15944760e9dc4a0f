// The grace period after a restore or recovery. The cluster may lack links that clients still have, so until the period ends nothing is
// appended, and the links that clients bring back are collected. Each group has its own row. The period starts when the group has a leader,
// by the times of its log, so that it does not pass while the cluster is stopped.

import { bytes, GRACE_MAX_MS, map, oneOf, type SchemaType, uint } from '@rockpool/protocol';
import { GRACE_KEY } from './keys.ts';
import type { Rows } from './outcome.ts';
import { type Unversioned, versioned } from './rows.ts';

const graceSchema = map(
  {
    v: oneOf(1),
    /** A random id for each restore or recovery. */
    id: bytes(16),
    lengthMs: uint(GRACE_MAX_MS),
    /** Log time of the group's newest entry. Lost links are newer. */
    lostFrom: uint(),
  },
  /** Log times of start and end. Lost links are older than the start. */
  { begun: uint(), until: uint() },
);
export type GraceRow = Unversioned<SchemaType<typeof graceSchema>>;

export const graceRow = versioned(graceSchema);

/** Undefined if the group was never restored. */
export function graceIn(rows: Rows): GraceRow | undefined {
  const row = rows(GRACE_KEY);
  return row && graceRow.decode(row);
}

/** Whether the grace period is open at this time: links are collected and not appended. */
export function isCollecting(grace: GraceRow | undefined, timeMs: number): grace is GraceRow {
  return grace !== undefined && (grace.until === undefined || timeMs < grace.until);
}

/** The log time that a client claims for a lost link, limited to the period in which links were lost. */
export function lostChainEntryTime(
  { lostFrom, begun }: GraceRow,
  claimedMs: number,
  nowMs: number,
): number {
  return Math.max(lostFrom, Math.min(claimedMs, begun ?? nowMs));
}

/** When the grace period ends, estimated if it has not started; undefined if it is over. */
export function graceEndMs(grace: GraceRow | undefined, timeMs: number): number | undefined {
  if (!isCollecting(grace, timeMs)) return undefined;
  return grace.until ?? timeMs + grace.lengthMs;
}
