// Decides whether a refused request is worth another try, and to which node a client connects next. The functions are
// pure.

import { fraction } from '@rockpool/async/backoff';
import { ERRORS, type ErrorCode } from '@rockpool/protocol';
import type { Random } from '../../base/ports.ts';
import type { NodeStatuses } from './node-status.ts';

/** Repeating a request does not help after these errors, because a chain or the recipient's state must change first. */
const NON_RETRYABLE_CODES: ReadonlySet<ErrorCode> = new Set<ErrorCode>([
  'CHAIN_CONFLICT',
  'CHAIN_STALE',
  'CHAIN_GRACE',
  'SIGNAL_OFFLINE',
]);

export type NextTry = 'none' | 'here' | 'elsewhere';

/**
 * Returns true if the error is transient, so that the same request may succeed later: there was no majority, too much
 * load, or a rate limit.
 */
export function isTransient(code: ErrorCode): boolean {
  return ERRORS[code].retry !== 'never' && !NON_RETRYABLE_CODES.has(code);
}

/** `others` are the running nodes except the node that refused the request. */
export function nextTry(code: ErrorCode, others: NodeStatuses): NextTry {
  if (!isTransient(code)) return 'none';
  // This node may be cut off from the Raft leader, while another node can still reach the leader.
  const isCutOff = code === 'CLUSTER_UNAVAILABLE' && others.length > 0;
  return isCutOff || ERRORS[code].retry === 'elsewhere' ? 'elsewhere' : 'here';
}

/** Returns the URL path of a random running node. On every third attempt, the reverse proxy picks the node instead. */
export function nextPath(others: NodeStatuses, attempt: number, random: Random): string {
  const pick = others[Math.floor(fraction(random) * others.length)];
  return pick === undefined || attempt % 3 === 0 ? '/ws' : `/n/${pick.name}/ws`;
}

export function otherNodes(nodes: NodeStatuses, than: string | undefined): NodeStatuses {
  return nodes.filter(({ up, name }) => up && name !== than);
}
