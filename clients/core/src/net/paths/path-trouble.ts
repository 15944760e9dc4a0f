// Explains why an online device cannot be reached, and what helps, in texts for people. They are shown only
// while no member relays for the pair.

import type { SeenCandidates } from '../../base/network/seen-candidates.ts';
import type { PathTrouble, PathTroubleCode } from '../../view/pool.ts';
import { say } from '../texts.ts';

/** What was observed during a failed attempt. */
export interface FailedAttempt {
  readonly own: SeenCandidates;
  readonly other: SeenCandidates;
  /** The other device sent a description. */
  readonly answered: boolean;
  /** This side hides its address. */
  readonly relayOnly: boolean;
}

export function explainTrouble(attempt: FailedAttempt): PathTrouble {
  return trouble(codeOf(attempt));
}

export function trouble(code: PathTroubleCode): PathTrouble {
  return { code, reason: say(`${code}.reason`).english, help: say(`${code}.help`).english };
}

function codeOf({ own, other, answered, relayOnly }: FailedAttempt): PathTroubleCode {
  if (!own.isSeenOutside && relayOnly) return 'relaySilent';
  // Descriptions travel by the servers, so silence says nothing about a network.
  if (!answered) return 'noAnswer';
  if (!own.isSeenOutside) return 'ownBlocked';
  if (!other.isSeenOutside) return 'otherBlocked';
  const changing = [own, other].some((side) => side.mapping(0) === 'changing');
  return changing ? 'strictRouters' : 'noPath';
}
