// [STBY-1] What the mailboxes of several machines and their nodes tell each other.

import { createHmac, timingSafeEqual } from 'node:crypto';
import { array, map, oneOf, type ShapeType, text, uint } from '@rockpool/protocol';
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

export const choiceShape = map({ term: uint(), ...mailbox });
export type Choice = ShapeType<typeof choiceShape>;

/** The term in which a mailbox's newest change was made, and the count of its changes. */
export const positionShape = map({ term: uint(), index: uint() });
export type Position = ShapeType<typeof positionShape>;
export const NO_POSITION: Position = { term: 0, index: 0 };

/**
 * The mailboxes that have all that was acknowledged: the active one and the standbys in step. `since` is the position at which it
 * began to serve, and `count` numbers its reports from then on.
 */
export const holdersShape = map({
  since: positionShape,
  count: uint(),
  ids: array(mailbox.id, MAILBOXES_MAX),
});
export type Holders = ShapeType<typeof holdersShape>;

/**
 * `percent`: how far a standby has compared. `needsLeader`: the leader must hear this heartbeat before it is answered.
 * `hasSurplus`: whether it has mail or objects for which the active mailbox had no room; absent until it has compared.
 * `isInDoubt`: it compares again, because it or the active mailbox has found damage. `isRefused`: the active mailbox's port is closed.
 */
const copyShape = map(
  { position: positionShape, percent: uint(100) },
  {
    holders: holdersShape,
    needsLeader: oneOf(1),
    hasSurplus: uint(1),
    isInDoubt: oneOf(1),
    isRefused: oneOf(1),
  },
);

export const heartbeatShape = map(
  {
    ...mailbox,
    /** `cutOff`: it does not reach the active mailbox. `behind`: it fails to copy. `broken`: its disk fails. */
    state: oneOf('well', 'cutOff', 'behind', 'broken', 'stopping'),
    /** When it last had all the backups; 0 if never. */
    copiedMs: uint(),
  },
  /** [STBY-8] A node of 0.5.0 may pass a heartbeat on without `copy`. */
  { choice: choiceShape, copy: copyShape, ...mailboxHealthFields },
);
export type Heartbeat = ShapeType<typeof heartbeatShape>;

export const heartbeatAnswerShape = map(
  { others: array(address, MAILBOXES_MAX) },
  { choice: choiceShape },
);
export type HeartbeatAnswer = ShapeType<typeof heartbeatAnswerShape>;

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
