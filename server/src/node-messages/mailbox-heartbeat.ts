// [STBY-1] Defines the messages between the mailboxes of several machines and their nodes.

import { createHmac, timingSafeEqual } from 'node:crypto';
import { array, map, oneOf, type SchemaType, text, uint } from '@rockpool/protocol';
import { mailboxHealthFields } from '../observability/service-health.ts';

export const HEARTBEAT_PATH = '/mailbox-heartbeat';
export const HEARTBEAT_EVERY_MS = 2_000;
export const MAILBOXES_MAX = 64;
export const HEARTBEAT_ANSWER_BYTES_MAX = 32 * 1024;

/**
 * The nodes' choice of an active mailbox has a term, and the highest term wins. New, empty mailboxes start at `first`.
 * A mailbox that has served without standbys has `servedAlone`, so it stays active and keeps its mail when the cluster
 * grows. Each failover uses a still higher term.
 */
export const TERMS = { first: 1, servedAlone: 2 } as const;

const address = text(262);
/** The id belongs to the data directory, so a mailbox that has lost its disk counts as a different mailbox. */
const mailbox = { id: text(36), address };

export const choiceSchema = map({ term: uint(), ...mailbox });
export type Choice = SchemaType<typeof choiceSchema>;

/** As in a Raft log, a replication position is the term of a mailbox's newest change, and the count of its changes. */
export const positionSchema = map({ term: uint(), index: uint() });
export type Position = SchemaType<typeof positionSchema>;
export const NO_POSITION: Position = { term: 0, index: 0 };

/**
 * Lists the mailboxes that have every acknowledged change: the active mailbox and the standbys in sync. `since` is the
 * position at which the active mailbox began to serve, and `count` numbers its reports from then on.
 */
export const inSyncMailboxesSchema = map({
  since: positionSchema,
  count: uint(),
  ids: array(mailbox.id, MAILBOXES_MAX),
});
export type InSyncMailboxes = SchemaType<typeof inSyncMailboxesSchema>;

/**
 * Describes a mailbox's replication state.
 * - `percent`: how far a standby has got in comparing its data with the active mailbox's.
 * - `needsLeader`: the Raft leader must receive the heartbeat before it is answered.
 * - `hasSurplus`: the standby has data for which the active mailbox had no space. Is absent until it has compared.
 * - `isInDoubt`: the standby is comparing again, because it or the active mailbox has found damage.
 * - `isRefused`: the active mailbox's port is closed.
 */
const replicationStateSchema = map(
  { position: positionSchema, percent: uint(100) },
  {
    holders: inSyncMailboxesSchema,
    needsLeader: oneOf(1),
    hasSurplus: uint(1),
    isInDoubt: oneOf(1),
    isRefused: oneOf(1),
  },
);

export const heartbeatSchema = map(
  {
    ...mailbox,
    /**
     * `cutOff` means that the sender cannot reach the active mailbox, `behind` that it fails to copy, and `broken` that
     * its disk fails.
     */
    state: oneOf('well', 'cutOff', 'behind', 'broken', 'stopping'),
    /** This is the last time at which the sender had all the backups, or 0 if it never had. */
    copiedMs: uint(),
  },
  /** [STBY-8] A node of 0.5.0 may pass a heartbeat on without `copy`. */
  { choice: choiceSchema, copy: replicationStateSchema, ...mailboxHealthFields },
);
export type Heartbeat = SchemaType<typeof heartbeatSchema>;

export const heartbeatAnswerSchema = map(
  { others: array(address, MAILBOXES_MAX) },
  { choice: choiceSchema },
);
export type HeartbeatAnswer = SchemaType<typeof heartbeatAnswerSchema>;

export function termAfter(choice: Choice | undefined): number {
  return choice ? Math.max(choice.term, TERMS.servedAlone) + 1 : TERMS.first;
}

/** Two Raft leaders may each choose an active mailbox with the same term, so the mailboxes' ids break the tie. */
export function newerChoice(one: Choice | undefined, other: Choice | undefined) {
  if (one === undefined || other === undefined) return one ?? other;
  return other.term > one.term || (other.term === one.term && other.id > one.id) ? other : one;
}

export function keyFor(purpose: 'heartbeat' | 'link', clusterSecret: string): Buffer {
  return createHmac('sha256', clusterSecret).update(`rockpool/mailbox-${purpose}/v1`).digest();
}

/** Returns the `authorization` header with which a mailbox calls its nodes. */
export function mailboxToken(clusterSecret: string): string {
  return `Bearer ${keyFor('heartbeat', clusterSecret).toString('hex')}`;
}

export function isMailboxToken(
  shown: string | undefined,
  clusterSecret: string | undefined,
): boolean {
  if (shown === undefined || clusterSecret === undefined) return false;
  const [given, right] = [Buffer.from(shown), Buffer.from(mailboxToken(clusterSecret))];
  return given.length === right.length && timingSafeEqual(given, right);
}
