// Explains why an online device cannot be reached, and what helps, in texts for people. They are shown only
// while no member relays for the pair.

import type { RelayFault } from '@rockpool/protocol';
import type { SeenCandidates } from '../../base/network/seen-candidates.ts';
import { worded } from '../../base/text/wording.ts';
import type { PathError, PathErrorCode } from '../../view/pool.ts';
import { say } from '../texts.ts';

/** What was observed during a failed attempt. */
export interface FailedAttempt {
  readonly own: SeenCandidates;
  readonly other: SeenCandidates;
  /** The other device sent a description. */
  readonly answered: boolean;
  /** This side hides its address. */
  readonly relayOnly: boolean;
  /** The servers have named a relay. */
  readonly knowsRelay: boolean;
}

export function explainError(attempt: FailedAttempt): PathError {
  const fault = relayFaultOf(attempt);
  return {
    ...error(codeOf(attempt)),
    ...(fault && !attempt.relayOnly && worded({ help: say(`relayFault.${fault}`) })),
  };
}

/** Undefined if only the other device can tell why no relay has helped. */
export function relayFaultOf({
  own,
  other,
  answered,
  knowsRelay,
}: FailedAttempt): RelayFault | undefined {
  if (!answered) return undefined;
  if (!knowsRelay) return 'none';
  if (!own.hasRelay) return 'unreached';
  return other.hasRelay ? 'closed' : undefined;
}

export function error(code: PathErrorCode): PathError {
  return { code, reason: say(`${code}.reason`).english, help: say(`${code}.help`).english };
}

function codeOf({ own, other, answered, relayOnly }: FailedAttempt): PathErrorCode {
  if (!own.isSeenOutside && relayOnly) return 'relaySilent';
  // Descriptions travel by the servers, so silence says nothing about a network.
  if (!answered) return 'noAnswer';
  if (!own.isSeenOutside) return 'ownBlocked';
  if (!other.isSeenOutside) return 'otherBlocked';
  const changing = [own, other].some((side) => side.mapping(0) === 'changing');
  return changing ? 'strictRouters' : 'noPath';
}
