// Turns network measurements into findings in plain words.

import type { NetworkMeasurement } from '../../base/network/measurement.ts';

/** 'fair': works with most networks. 'unknown': could not be tested, which is no fault. */
export type Tone = 'good' | 'fair' | 'bad' | 'unknown';

export interface Finding {
  readonly about: 'way out' | 'router' | 'newer addresses' | 'address servers' | 'relay';
  readonly tone: Tone;
  readonly title: string;
  readonly words: string;
  /** What to do about it. */
  readonly help?: string;
}

/** How the router treats connections from outside. */
export type RouterKind =
  | 'none'
  | 'letsAnyone'
  | 'letsKnownAddresses'
  | 'letsKnownPorts'
  /** Keeps one public port; its filtering is unknown. */
  | 'steady'
  | 'changing'
  | 'blocked'
  | 'unknown';

export function routerKind(measured: NetworkMeasurement): RouterKind {
  const { servers, translated, mapping, filtering } = measured;
  if (!servers.some(({ answered }) => answered)) {
    return servers.length === 0 ? 'unknown' : 'blocked';
  }
  if (mapping === 'changing') return 'changing';
  if (translated === false) return 'none';
  if (mapping === 'unknown') return 'unknown';
  if (filtering === 'anyone') return 'letsAnyone';
  if (filtering === 'sameAddress') return 'letsKnownAddresses';
  return filtering === 'samePort' ? 'letsKnownPorts' : 'steady';
}

const ANOTHER_NETWORK = 'Use another network, such as a phone’s hotspot';

type Words = Pick<Finding, 'tone' | 'title' | 'words' | 'help'>;

const ROUTERS: Readonly<Record<RouterKind, Words>> = {
  none: {
    tone: 'good',
    title: 'No router in between',
    words:
      'The servers see this device under its own address. If that is an address on the internet, every other device can reach it.',
  },
  letsAnyone: {
    tone: 'good',
    title: 'A router that is easy to get through',
    words: 'The router keeps one address for this device, where every other device can reach it.',
  },
  letsKnownAddresses: {
    tone: 'good',
    title: 'A router that is easy to get through',
    words:
      'The router keeps one address for this device, and lets in devices that this one has written to.',
  },
  letsKnownPorts: {
    tone: 'fair',
    title: 'An ordinary router',
    words:
      'The router keeps one address for this device, and lets in answers only from the exact address and port that this device ' +
      'has written to. This works with most networks, but not with strict routers, which use a new address for each connection.',
  },
  steady: {
    tone: 'fair',
    title: 'An ordinary router, or none',
    words: 'This device keeps one address on the internet. This works with most networks.',
  },
  changing: {
    tone: 'bad',
    title: 'A strict router',
    words:
      'The router uses a new address for each connection, so that others cannot know where to answer. ' +
      'Only devices on the same network and on very open networks can be reached.',
    help: `${ANOTHER_NETWORK}, or ask whoever runs this one for newer addresses (IPv6), which need no such router.`,
  },
  blocked: {
    tone: 'unknown',
    title: 'Router not tested',
    words: 'No address server answered, so the router could not be tested.',
  },
  unknown: {
    tone: 'unknown',
    title: 'Router not tested',
    words: 'A test of the router needs answers from two address servers.',
  },
};

/** `serverOnline`: whether a node is connected, and so has named its address servers. */
export function networkFindings(
  measured: NetworkMeasurement,
  serverOnline = false,
): readonly Finding[] {
  return [
    wayOut(measured, serverOnline),
    { about: 'router', ...ROUTERS[routerKind(measured)] },
    newerAddresses(measured),
    addressServers(measured, serverOnline),
  ];
}

function wayOut({ servers }: NetworkMeasurement, serverOnline: boolean): Finding {
  const about = 'way out';
  if (servers.length === 0) {
    return {
      about,
      tone: 'unknown',
      title: 'Direct connections not tested',
      words: 'No address server is known for the test.',
      help: serverOnline
        ? 'Devices on the same network still find each other. For others, ask whoever runs the server for an address server.'
        : 'While the servers are out of reach, this is expected. Try again once they are back.',
    };
  }
  if (servers.some(({ answered }) => answered)) {
    return {
      about,
      tone: 'good',
      title: 'Direct connections get out',
      words: 'This network lets through the traffic (UDP) that devices exchange directly.',
    };
  }
  return {
    about,
    tone: 'bad',
    title: 'Direct connections do not get out',
    words:
      'No address server answered: this network blocks direct connections, or has no way to the internet. ' +
      'Devices on the same network can still be reached.',
    help: `${ANOTHER_NETWORK}, or let UDP through the firewall of this one.`,
  };
}

const IPV6: Readonly<Record<NetworkMeasurement['ipv6'], Words>> = {
  works: {
    tone: 'good',
    title: 'Newer addresses (IPv6) work',
    words: 'If both devices have one, their routers need not translate addresses.',
  },
  address: {
    tone: 'good',
    title: 'This device has a newer address (IPv6)',
    words: 'If both devices have one, their routers need not translate addresses.',
  },
  none: {
    tone: 'unknown',
    title: 'No newer addresses (IPv6)',
    words: 'This is common and no fault. With IPv6, a strict router would not prevent connections.',
  },
  unknown: {
    tone: 'unknown',
    title: 'Newer addresses (IPv6) not tested',
    words: 'No address server has an IPv6 address for the test.',
  },
};

function newerAddresses({ ipv6 }: NetworkMeasurement): Finding {
  return { about: 'newer addresses', ...IPV6[ipv6] };
}

function addressServers({ servers }: NetworkMeasurement, serverOnline: boolean): Finding {
  const silent = servers.filter(({ answered }) => !answered).length;
  const count = `${servers.length - silent} of ${servers.length}`;
  if (servers.length === 0) {
    return {
      about: 'address servers',
      tone: 'unknown',
      title: 'No address servers known',
      words: serverOnline
        ? 'The server that this device is connected to names none.'
        : 'This device learns them from a server once it is connected.',
    };
  }
  return {
    about: 'address servers',
    tone: silent === 0 ? 'good' : silent === servers.length ? 'bad' : 'fair',
    title: `${count} address servers answered`,
    words:
      'Address servers tell a device under which address others see it. One that answers is enough.',
  };
}
