// Turns the relay measurement into a finding in plain words.

import type { RelayMeasurement } from '../../base/network/measurement.ts';
import { type Finding, finding, type Verdict } from './network-findings.ts';
import { say } from './texts.ts';

/**
 * 'none' means that the servers have no relay. 'membersOnly' means that this device is not a member, so it could not
 * request the relay.
 */
export type RelayFacts = RelayMeasurement | 'none' | 'membersOnly';

export function relayFinding(relay: RelayFacts): Finding {
  return finding('relay', verdictOn(relay));
}

function verdictOn(relay: RelayFacts): Verdict {
  if (relay === 'none') {
    return {
      tone: 'unknown',
      title: say('relay.none.title'),
      words: say('relay.none.words'),
      help: say('relay.none.help'),
    };
  }
  if (relay === 'membersOnly') {
    return {
      tone: 'unknown',
      title: say('relay.membersOnly.title'),
      words: say('relay.membersOnly.words'),
      help: say('relay.membersOnly.help'),
    };
  }
  const { url, outcome } = relay;
  switch (outcome) {
    case 'works':
      return {
        tone: 'good',
        title: say('relay.works.title'),
        words: say('relay.works.words', { url }),
      };
    case 'closed':
      return {
        tone: 'bad',
        title: say('relay.closed.title'),
        words: say('relay.closed.words', { url }),
        help: say('relay.closed.help'),
      };
    case 'sameNetwork':
      return {
        tone: 'unknown',
        title: say('relay.sameNetwork.title'),
        words: say('relay.sameNetwork.words', { url }),
        help: say('relay.sameNetwork.help'),
      };
    case 'refused':
      return {
        tone: 'bad',
        title: say('relay.refused.title'),
        words: say('relay.refused.words', { url }),
        help: say('relay.refused.help'),
      };
    case 'silent':
      return {
        tone: 'bad',
        title: say('relay.silent.title'),
        words: say('relay.silent.words', { url }),
        help: say('relay.silent.help'),
      };
  }
}
