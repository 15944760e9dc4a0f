// Derives the warning about a pool's chains from what is known about them.

import type { Alarm } from '../../view/pool.ts';

export interface ChainFacts {
  /** Two validly signed histories of the pool's or a member's chain were received. */
  readonly isForked: boolean;
  /** A peer reports another history, but has not sent its links. */
  readonly isContradicted: boolean;
  /** A peer knows a newer link than the servers show. */
  readonly isServerBehind: boolean;
  /** The chain of the pool or of a member has a link that this version does not know. */
  readonly isNewer: boolean;
  /** A member's chain is missing or invalid. */
  readonly hasUnreadChain: boolean;
}

export function alarmOf(facts: ChainFacts): Alarm | undefined {
  if (facts.isForked) {
    return {
      level: 'stop',
      message:
        'This device received two different histories of this pool or of a member. Either this is an attack, or the ' +
        'servers were restored from an older state. Sending is paused. Before you go on, compare the list of members ' +
        'with another member, and ask whoever runs the servers.',
    };
  }
  if (facts.isNewer) {
    return {
      level: 'check',
      message:
        'This pool has changes that this version of Rockpool cannot read. Update it to see all members and messages.',
      needsUpdate: true,
    };
  }
  if (facts.isContradicted) {
    return {
      level: 'check',
      message:
        'The device of a member received another history of this pool. ' +
        'Compare your list of members with theirs.',
    };
  }
  if (facts.isServerBehind) {
    return {
      level: 'check',
      message:
        'Another member knows of a newer change to this pool than the servers. This usually resolves itself.',
    };
  }
  if (facts.hasUnreadChain) {
    return {
      level: 'notice',
      message:
        'The devices of a member could not be verified yet, so this device does not connect to them.',
    };
  }
  return undefined;
}
