// Turns the relay measurement into a finding in plain words.

import type { RelayMeasurement } from '../../base/network/measurement.ts';
import type { Finding } from './network-findings.ts';

/**
 * 'none': the servers have no relay. 'membersOnly': this device is no member, so the relay could not be
 * requested.
 */
export type RelayFacts = RelayMeasurement | 'none' | 'membersOnly';

export function relayFinding(relay: RelayFacts): Finding {
  const about = 'relay';
  if (relay === 'none') {
    return {
      about,
      tone: 'unknown',
      title: 'Your server has no relay',
      words:
        'Devices on some networks can reach each other only through a third device of their pool, or a relay.',
      help: 'Whoever runs the server can start a relay there with ROCKPOOL_RELAY=yes.',
    };
  }
  if (relay === 'membersOnly') {
    return {
      about,
      tone: 'unknown',
      title: 'Relay not tested',
      words: 'Only members may use the relay, so this test needs a device of an account.',
      help: 'Start an agent here with "rockpool agent", and test again without naming servers.',
    };
  }
  const { url, outcome } = relay;
  switch (outcome) {
    case 'works':
      return {
        about,
        tone: 'good',
        title: 'The relay of your server works',
        words: `Devices without a direct way to each other connect through ${url}.`,
      };
    case 'closed':
      return {
        about,
        tone: 'bad',
        title: 'Nothing comes through the relay of your server',
        words: `${url} accepts this device, but data sent through it does not arrive.`,
        help: 'Ask whoever runs the server to open the relay’s UDP ports, 49152 to 53247.',
      };
    case 'sameNetwork':
      return {
        about,
        tone: 'unknown',
        title: 'The relay of your server answers',
        words: `${url} accepts this device. Whether data arrives through it cannot be tested from the server’s own network.`,
        help: 'Test again from another network, such as a phone’s hotspot.',
      };
    case 'refused':
      return {
        about,
        tone: 'bad',
        title: 'The relay of your server refuses this device',
        words: `${url} answers, but rejects the password that the server issued.`,
        help: 'Ask whoever runs the server to restart nodes and relay, so that they have the same secret, and to check their clocks.',
      };
    case 'silent':
      return {
        about,
        tone: 'bad',
        title: 'The relay of your server does not answer',
        words: `${url} did not answer.`,
        help: 'Ask whoever runs the server to check that the relay runs, and to open its UDP port.',
      };
  }
}
