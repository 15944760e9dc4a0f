// Turns network measurements into findings in plain words.

import type { NetworkMeasurement } from '../../base/network/measurement.ts';
import { type Text, type Worded, worded } from '../../base/text/wording.ts';
import { say as sayOfNet } from '../../net/texts.ts';
import { say } from './texts.ts';

/**
 * 'fair' means that connections work with most networks. 'unknown' means that the test was not possible, which is not a
 * fault.
 */
export type Tone = 'good' | 'fair' | 'bad' | 'unknown';

export interface Finding extends Worded<'title' | 'words' | 'help'> {
  readonly about: 'way out' | 'router' | 'newer addresses' | 'address servers' | 'relay';
  readonly tone: Tone;
  readonly title: string;
  readonly words: string;
  /** Says what the person can do about the finding. */
  readonly help?: string;
}

/** Classifies how the router treats connections from outside. */
export type RouterKind =
  | 'none'
  | 'letsAnyone'
  | 'letsKnownAddresses'
  | 'letsKnownPorts'
  /** The router keeps one public port, but its filtering is unknown. */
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

/** Holds a finding's content as translatable texts. `finding` converts it into a `Finding`. */
export interface Verdict {
  readonly tone: Tone;
  readonly title: Text;
  readonly words: Text;
  readonly help?: Text;
}

export function finding(about: Finding['about'], { tone, title, words, help }: Verdict): Finding {
  return { about, tone, ...worded({ title, words, help }) };
}

const ROUTERS: Readonly<Record<RouterKind, Verdict>> = {
  none: {
    tone: 'good',
    title: say('router.none.title'),
    words: say('router.none.words'),
  },
  letsAnyone: {
    tone: 'good',
    title: say('router.easy.title'),
    words: say('router.letsAnyone.words'),
  },
  letsKnownAddresses: {
    tone: 'good',
    title: say('router.easy.title'),
    words: say('router.letsKnownAddresses.words'),
  },
  letsKnownPorts: {
    tone: 'fair',
    title: say('router.letsKnownPorts.title'),
    words: say('router.letsKnownPorts.words'),
  },
  steady: {
    tone: 'fair',
    title: say('router.steady.title'),
    words: say('router.steady.words'),
  },
  changing: {
    tone: 'bad',
    title: say('router.changing.title'),
    words: say('router.changing.words'),
    help: say('router.changing.help'),
  },
  blocked: {
    tone: 'unknown',
    title: say('router.untested.title'),
    words: say('router.blocked.words'),
  },
  unknown: {
    tone: 'unknown',
    title: say('router.untested.title'),
    words: say('router.unknown.words'),
  },
};

/** `serverOnline` says whether this device is connected to a node, and so has learned the node's STUN servers. */
export function networkFindings(
  measured: NetworkMeasurement,
  serverOnline = false,
  lacksRelay = false,
): readonly Finding[] {
  const helped = (verdict: Verdict) =>
    lacksRelay && verdict.tone === 'bad'
      ? { ...verdict, help: sayOfNet('relayFault.none') }
      : verdict;
  return [
    finding('way out', helped(outboundUdpVerdict(measured, serverOnline))),
    finding('router', helped(ROUTERS[routerKind(measured)])),
    finding('newer addresses', IPV6[measured.ipv6]),
    finding('address servers', addressServers(measured, serverOnline)),
  ];
}

function outboundUdpVerdict({ servers }: NetworkMeasurement, serverOnline: boolean): Verdict {
  if (servers.length === 0) {
    return {
      tone: 'unknown',
      title: say('wayOut.untested.title'),
      words: say('wayOut.untested.words'),
      help: serverOnline ? say('wayOut.untested.helpOnline') : say('wayOut.untested.helpOffline'),
    };
  }
  if (servers.some(({ answered }) => answered)) {
    return {
      tone: 'good',
      title: say('wayOut.open.title'),
      words: say('wayOut.open.words'),
    };
  }
  return {
    tone: 'bad',
    title: say('wayOut.blocked.title'),
    words: say('wayOut.blocked.words'),
    help: say('wayOut.blocked.help'),
  };
}

const IPV6: Readonly<Record<NetworkMeasurement['ipv6'], Verdict>> = {
  works: {
    tone: 'good',
    title: say('ipv6.works.title'),
    words: say('ipv6.works.words'),
  },
  address: {
    tone: 'good',
    title: say('ipv6.address.title'),
    words: say('ipv6.works.words'),
  },
  none: {
    tone: 'unknown',
    title: say('ipv6.none.title'),
    words: say('ipv6.none.words'),
  },
  unknown: {
    tone: 'unknown',
    title: say('ipv6.unknown.title'),
    words: say('ipv6.unknown.words'),
  },
};

function addressServers({ servers }: NetworkMeasurement, serverOnline: boolean): Verdict {
  const silent = servers.filter(({ answered }) => !answered).length;
  if (servers.length === 0) {
    return {
      tone: 'unknown',
      title: say('servers.none.title'),
      words: serverOnline ? say('servers.none.wordsOnline') : say('servers.none.wordsOffline'),
    };
  }
  return {
    tone: silent === 0 ? 'good' : silent === servers.length ? 'bad' : 'fair',
    title: say('servers.answered.title', { count: servers.length - silent, total: servers.length }),
    words: say('servers.answered.words'),
  };
}
