// Explains why an online device cannot be reached, and what helps, in texts for people. They are shown only
// while no member relays for the pair.

import type { SeenCandidates } from '../../base/network/seen-candidates.ts';
import type { PathTrouble, PathTroubleCode } from '../../view/pool.ts';

const OTHER_WAYS =
  'A third device of the pool that reaches both and relays for others can connect you, such as an always-on device. Or connect one of the two devices to another network, such as a phone’s hotspot, or both to the same one.';

const TROUBLES: Readonly<Record<PathTroubleCode, Omit<PathTrouble, 'code'>>> = {
  ownBlocked: {
    reason: 'Your network lets no direct connections out.',
    help: 'Use another network, such as a phone’s hotspot, or let UDP through the firewall of this one.',
  },
  otherBlocked: {
    reason: 'The other device’s network lets no direct connections out.',
    help: 'The other device has to use another network, such as a phone’s hotspot.',
  },
  noAnswer: {
    reason: 'The other device does not answer.',
    help: 'It may be asleep, or run an older version that does not know your device. Rockpool tries again by itself.',
  },
  strictRouters: {
    reason: 'The routers of your two networks do not let the devices find each other.',
    help: OTHER_WAYS,
  },
  noPath: { reason: 'No direct way between your two networks was found.', help: OTHER_WAYS },
  noRelay: {
    reason: 'Your own device hides its address, and your server has no relay for it.',
    help: 'Ask whoever runs the server for a relay (TURN), or stop hiding the address.',
  },
  relaySilent: {
    reason: 'Your own device hides its address, and your server’s relay does not answer.',
    help: 'Rockpool tries again by itself. Tell whoever runs the server, or stop hiding the address.',
  },
};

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
  return { code, ...TROUBLES[code] };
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
