// [STBY-1] What the mailboxes of several machines and their nodes tell each other.

import { createHmac, timingSafeEqual } from 'node:crypto';
import { array, map, oneOf, type SchemaType, text, uint } from '@rockpool/protocol';
import { mailboxHealthFields } from '../observability/service-health.ts';

export const HEARTBEAT_PATH = '/mailbox-heartbeat';
export const HEARTBEAT_EVERY_MS = 2_000;
export const MAILBOXES_MAX = 64;
export const HEARTBEAT_ANSWER_BYTES_MAX = 32 * 1024;

/**
 * A mailbox that has served alone outranks the first choice among empty ones, so that a cluster grows without losing
 * mail. Takeovers count on from there.
 */
export const TERMS = { first: 1, servedAlone: 2 } as const;

const address = text(262);
/** The id belongs to the data directory, so a mailbox that has lost its disk is another one. */
const mailbox = { id: text(36), address };

export const choiceSchema = map({ term: uint(), ...mailbox });
export type Choice = SchemaType<typeof choiceSchema>;

/** The term in which a mailbox's newest change was made, and the count of its changes. */
export const positionSchema = map({ term: uint(), index: uint() });
export type Position = SchemaType<typeof positionSchema>;
export const NO_POSITION: Position = { term: 0, index: 0 };

/**
 * The mailboxes that have all that was acknowledged: the active one and the standbys in step. `since` is the position at which it
 * began to serve, and `count` numbers its reports from then on.
 */
export const holdersSchema = map({
  since: positionSchema,
  count: uint(),
  ids: array(mailbox.id, MAILBOXES_MAX),
});
export type Holders = SchemaType<typeof holdersSchema>;

/**
 * `percent`: how far a standby has compared. `needsLeader`: the leader must hear this heartbeat before it is answered.
 * `hasSurplus`: whether it has mail or objects for which the active mailbox had no room; absent until it has compared.
 * `isInDoubt`: it compares again, because it or the active mailbox has found damage. `isRefused`: the active mailbox's port is closed.
 */
const copySchema = map(
  { position: positionSchema, percent: uint(100) },
  {
    holders: holdersSchema,
    needsLeader: oneOf(1),
    hasSurplus: uint(1),
    isInDoubt: oneOf(1),
    isRefused: oneOf(1),
  },
);

export const heartbeatSchema = map(
  {
    ...mailbox,
    /** `cutOff`: it does not reach the active mailbox. `behind`: it fails to copy. `broken`: its disk fails. */
    state: oneOf('well', 'cutOff', 'behind', 'broken', 'stopping'),
    /** When it last had all the backups; 0 if never. */
    copiedMs: uint(),
  },
  /** [STBY-8] A node of 0.5.0 may pass a heartbeat on without `copy`. */
  { choice: choiceSchema, copy: copySchema, ...mailboxHealthFields },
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

/** Two leaders may choose in the same term, so ids break the tie. */
export function newerChoice(one: Choice | undefined, other: Choice | undefined) {
  if (one === undefined || other === undefined) return one ?? other;
  return other.term > one.term || (other.term === one.term && other.id > one.id) ? other : one;
}

export function keyFor(purpose: 'heartbeat' | 'link', clusterSecret: string): Buffer {
  return createHmac('sha256', clusterSecret).update(`rockpool/mailbox-${purpose}/v1`).digest();
}

/** The `authorization` with which a mailbox asks its nodes. */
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
