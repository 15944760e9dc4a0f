// Removes this device's addresses from everything that it sends to others, and keeps only relay candidates, if the user
// hides the address. The platform is already configured to produce no other candidates; this module is a second
// safeguard, which also removes the address from relay candidates and descriptions (raddr, o=, c=, ports).

import type {
  IcePaths,
  PeerConnection,
  PeerConnectionEvents,
  PeerConnectionPort,
} from '../../base/ports.ts';

const RELAY_CANDIDATE =
  /^(candidate:\S+ \d+ \S+ \d+ \S+ \d+ typ relay)(?: raddr \S+ rport \d+)?((?: [\w-]+ [\w+/-]+)*)$/i;
/** Matches the candidate extension fields with which browsers identify a network of this device. */
const NETWORK_FIELDS = / network-(?:id|cost) \d+/gi;

/** Returns the candidate without the device's own address, or undefined if it is not a relay candidate. */
export function relayCandidateOnly(candidate: string): string | undefined {
  const [, relay, extensions = ''] = RELAY_CANDIDATE.exec(candidate) ?? [];
  if (relay === undefined) return undefined;
  return `${relay} raddr 0.0.0.0 rport 0${extensions.replaceAll(NETWORK_FIELDS, '')}`;
}

/** Returns the session description without any address of this device. */
export function withoutOwnAddresses(sdp: string): string {
  const kept = sdp.split('\r\n').flatMap((line) => {
    if (line.startsWith('a=candidate:')) {
      const candidate = relayCandidateOnly(line.slice(2));
      return candidate === undefined ? [] : [`a=${candidate}`];
    }
    if (line.startsWith('a=rtcp:')) return [];
    return [
      line
        .replace(/^(o=\S+ \S+ \S+) IN IP[46] \S+$/, '$1 IN IP4 0.0.0.0')
        .replace(/^c=IN IP[46] \S+$/, 'c=IN IP4 0.0.0.0')
        .replace(/^m=application \d+ /, 'm=application 9 '),
    ];
  });
  return kept.join('\r\n');
}

/**
 * Opens a connection. If `paths` allows only relays, the connection sends only relay candidates, whatever the platform
 * produces.
 */
export function openConnection(
  port: PeerConnectionPort,
  paths: IcePaths,
  events: PeerConnectionEvents,
): PeerConnection {
  if (!paths.relayOnly) return port.create(paths, events);
  const connection = port.create(paths, {
    ...events,
    onCandidate(candidate, mid) {
      const shown = candidate === '' ? '' : relayCandidateOnly(candidate);
      if (shown !== undefined) events.onCandidate(shown, mid);
    },
  });
  const createDescription = connection.setLocalDescription.bind(connection);
  connection.setLocalDescription = async () => {
    const { type, sdp } = await createDescription();
    return { type, sdp: withoutOwnAddresses(sdp) };
  };
  return connection;
}
