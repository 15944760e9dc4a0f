// Decides whether a refused request is worth another try, and to which node a client connects next. Pure.

import { ERRORS, type ErrorCode } from '@rockpool/protocol';
import { fraction } from '../../base/backoff.ts';
import type { Random } from '../../base/ports.ts';
import type { NodeStatuses } from './node-status.ts';

/** Another try would be refused too, before something else happens. */
const FINAL: ReadonlySet<ErrorCode> = new Set<ErrorCode>([
  'CHAIN_CONFLICT',
  'CHAIN_STALE',
  'CHAIN_GRACE',
  'SIGNAL_OFFLINE',
]);

export type NextTry = 'none' | 'here' | 'elsewhere';

/** Whether the same request may succeed later: there was no majority, too much load, or a rate limit. */
export function isPassing(code: ErrorCode): boolean {
  return ERRORS[code].retry !== 'never' && !FINAL.has(code);
}

/** `others`: the running nodes but the one that refused. */
export function nextTry(code: ErrorCode, others: NodeStatuses): NextTry {
  if (!isPassing(code)) return 'none';
  // A node may be cut off from the one that leads, while another one reaches both.
  const isCutOff = code === 'CLUSTER_UNAVAILABLE' && others.length > 0;
  return isCutOff || ERRORS[code].retry === 'elsewhere' ? 'elsewhere' : 'here';
}

/** One of these running nodes; every third time, whichever the front door picks. */
export function nextPath(others: NodeStatuses, attempt: number, random: Random): string {
  const pick = others[Math.floor(fraction(random) * others.length)];
  return pick === undefined || attempt % 3 === 0 ? '/ws' : `/n/${pick.name}/ws`;
}

export function otherNodes(nodes: NodeStatuses, than: string | undefined): NodeStatuses {
  return nodes.filter(({ up, name }) => up && name !== than);
}
