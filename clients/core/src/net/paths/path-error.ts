// Explains to the user why an online device cannot be reached, and what helps. The texts are shown only while no member
// relays between the two devices.

import type { RelayFault } from '@rockpool/protocol';
import type { SeenCandidates } from '../../base/network/seen-candidates.ts';
import { worded } from '../../base/text/wording.ts';
import type { PathError, PathErrorCode } from '../../view/pool.ts';
import { say } from '../texts.ts';

/** What was observed during a failed attempt. */
export interface FailedAttempt {
  readonly own: SeenCandidates;
  readonly other: SeenCandidates;
  /** True if the other device sent a description. */
  readonly answered: boolean;
  /** True if this device hides its address. */
  readonly relayOnly: boolean;
  /** True if the servers have named a TURN relay. */
  readonly knowsRelay: boolean;
}

export function explainError(attempt: FailedAttempt): PathError {
  const fault = relayFaultOf(attempt);
  return {
    ...error(codeOf(attempt)),
    ...(fault && !attempt.relayOnly && worded({ help: say(`relayFault.${fault}`) })),
  };
}

/** Returns why the attempt failed through TURN too, or undefined if the cause may lie with the other device. */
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
  // Descriptions travel through the servers, so a missing answer says nothing about either device's network.
  if (!answered) return 'noAnswer';
  if (!own.isSeenOutside) return 'ownBlocked';
  if (!other.isSeenOutside) return 'otherBlocked';
  const changing = [own, other].some((side) => side.mapping(0) === 'changing');
  return changing ? 'strictRouters' : 'noPath';
}
