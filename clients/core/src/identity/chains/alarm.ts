// Derives the warning about a pool's chains from what is known about them.

import { type Failure, failed } from '../../base/result.ts';
import { worded } from '../../base/text/wording.ts';
import type { Alarm } from '../../view/pool.ts';
import { say } from '../texts.ts';

export interface ChainFacts {
  /** Two validly signed histories of the pool's or a member's chain were received. */
  readonly isForked: boolean;
  /** A peer reports another history, but has not sent the chain entries that prove it. */
  readonly isContradicted: boolean;
  /** A peer knows a newer chain entry than the servers show. */
  readonly isServerBehind: boolean;
  /** The chain of the pool or of a member has an entry that this version does not understand. */
  readonly isNewer: boolean;
  /** A member's chain is missing or invalid. */
  readonly hasUnreadChain: boolean;
}

export function alarmOf(facts: ChainFacts): Alarm | undefined {
  if (facts.isForked) {
    return {
      level: 'stop',
      ...worded({ message: say('alarm.forked') }),
    };
  }
  // Sending stops, because the unknown chain entry may remove a member or a device that must receive nothing more.
  if (facts.isNewer) {
    return {
      level: 'stop',
      ...worded({ message: say('alarm.newer') }),
      needsUpdate: true,
    };
  }
  if (facts.isContradicted) {
    return {
      level: 'check',
      ...worded({ message: say('alarm.contradicted') }),
    };
  }
  if (facts.isServerBehind) {
    return {
      level: 'check',
      ...worded({ message: say('alarm.serverBehind') }),
    };
  }
  if (facts.hasUnreadChain) {
    return {
      level: 'notice',
      ...worded({ message: say('alarm.unverified') }),
    };
  }
  return undefined;
}

/** Returns the failure with which sending is refused while the alarm stops it. */
export function pausedFailure(alarm: Alarm | undefined): Failure {
  return failed(alarm?.needsUpdate ? 'UPDATE_NEEDED' : 'CHAIN_FORK');
}
