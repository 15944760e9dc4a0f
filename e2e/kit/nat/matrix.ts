// The pairs of networks for the journey `nat`, and the expected outcome of each.
import type { Home } from './nat-lab.ts';
import { NAT_KINDS, type NatKind } from './router-rules.ts';

/** The path, where `member` is a circuit, or the reason that the first device reports (clients/core/src/net/paths/path-error.ts). */
export type Outcome =
  | 'direct'
  | 'member'
  | 'ownBlocked'
  | 'otherBlocked'
  | 'strictRouters'
  | 'noPath';

export interface Pair {
  readonly a: Home;
  /** 'same LAN': the second client is behind the router of the first one. */
  readonly b: Home | 'same LAN';
  /** Any of these is correct: a device that asked only one STUN server cannot recognise a strict router. */
  readonly expected: readonly Outcome[];
}

const STRICT: readonly Outcome[] = ['strictRouters', 'noPath'];
/** Routers that accept packets from any port of a known address, as a symmetric NAT needs. */
const REACHABLE_FROM_SYMMETRIC: readonly NatKind[] = ['none', 'full cone', 'address-restricted'];

function expectedOf(a: NatKind, b: NatKind): readonly Outcome[] {
  if (a === 'UDP blocked') return ['ownBlocked'];
  if (b === 'UDP blocked') return ['otherBlocked'];
  if (a === 'symmetric') return REACHABLE_FROM_SYMMETRIC.includes(b) ? ['direct'] : STRICT;
  if (b === 'symmetric') return REACHABLE_FROM_SYMMETRIC.includes(a) ? ['direct'] : STRICT;
  return ['direct'];
}

/**
 * Two clients on one LAN, every pair of routers once, and IPv6 for a pair that cannot connect by IPv4. The LAN comes first,
 * because a browser announces its mDNS names only on the networks that it had at its start.
 */
export const PAIRS: readonly Pair[] = [
  { a: { nat: 'port-restricted' }, b: 'same LAN', expected: ['direct'] },
  { a: { nat: 'UDP blocked' }, b: 'same LAN', expected: ['direct'] },
  ...NAT_KINDS.flatMap((a, at) =>
    NAT_KINDS.slice(at).map(
      (b): Pair => ({ a: { nat: a }, b: { nat: b }, expected: expectedOf(a, b) }),
    ),
  ),
  {
    a: { nat: 'symmetric', ipv6: true },
    b: { nat: 'symmetric', ipv6: true },
    expected: ['direct'],
  },
];

/** The same pair once a third member is online; undefined if it connects directly. Nobody reaches a network without UDP. */
export function withThirdMember(pair: Pair): Pair | undefined {
  if (pair.expected.includes('direct')) return undefined;
  return pair.expected === STRICT ? { ...pair, expected: ['member'] } : pair;
}

/** The pairs whose name, such as `symmetric, full cone`, contains these words. */
export function pairsNamed(words: string): readonly Pair[] {
  return PAIRS.filter(({ a, b }) => `${nameOf(a)}, ${nameOf(b)}`.includes(words));
}

export function nameOf(home: Home | 'same LAN'): string {
  if (home === 'same LAN') return home;
  return home.ipv6 === true ? `${home.nat} + IPv6` : home.nat;
}

/** The result of one pair: the connections to the other person's browser and agent. */
export interface Row {
  readonly pair: Pair;
  readonly browser: Seen;
  readonly agent: Seen;
}

export interface Seen {
  readonly outcome: string;
  /** From opening the page to this outcome. */
  readonly seconds: number;
}

export function isAsExpected({ pair, browser, agent }: Row): boolean {
  const expected: readonly string[] = pair.expected;
  return [browser, agent].every(({ outcome }) => expected.includes(outcome));
}

const WORDS: Readonly<Record<string, string>> = {
  direct: 'direct',
  member: 'through a member',
  ownBlocked: 'no: own network blocks UDP',
  otherBlocked: 'no: other network blocks UDP',
  strictRouters: 'no: a router changes addresses',
  noPath: 'no: no way found',
};

export function rowInWords({ pair, browser, agent }: Row): readonly string[] {
  return [nameOf(pair.a), nameOf(pair.b), ...[browser, agent].map(seenInWords)];
}

function seenInWords({ outcome, seconds }: Seen): string {
  return `${WORDS[outcome] ?? outcome}, ${seconds.toFixed(1)} s`;
}
