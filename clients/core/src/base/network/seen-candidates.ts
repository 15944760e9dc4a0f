// Infers properties of a device's network from its ICE candidates.

import {
  type Candidate,
  candidatesInDescription,
  isPublicAddress,
  parseCandidate,
} from './candidate.ts';

const CANDIDATES_MAX = 128;

/** Says whether the router maps a socket to one public port for all destinations ('steady') or to several ports ('changing'). */
export type Mapping = 'steady' | 'changing' | 'unknown';

export class SeenCandidates {
  readonly #seen = new Map<string, Candidate>();

  track(line: string): void {
    const candidate = parseCandidate(line);
    if (candidate === undefined || this.#seen.size >= CANDIDATES_MAX) return;
    const { kind, address, port, base, foundation } = candidate;
    this.#seen.set([kind, address, port, base, foundation].join(' '), candidate);
  }

  noteDescription(sdp: string): void {
    for (const line of candidatesInDescription(sdp)) this.track(line);
  }

  get any(): boolean {
    return this.#seen.size > 0;
  }

  get hasRelay(): boolean {
    return [...this.#seen.values()].some(({ kind }) => kind === 'relay');
  }

  /** Returns whether any candidate has an address that is reachable from outside. */
  get isSeenOutside(): boolean {
    return [...this.#seen.values()].some(({ kind, address }) => {
      return kind !== 'host' || isPublicAddress(address);
    });
  }

  /**
   * Classifies the NAT. It is 'changing' if STUN servers saw one local socket at different public ports. If they saw
   * only one port, it is 'steady', provided that at least two servers answered.
   */
  mapping(serversAnswered: number): Mapping {
    const ports = new Map<string, Set<string>>();
    for (const { kind, ipv6, address, port, base, foundation } of this.#seen.values()) {
      if (kind !== 'srflx' || ipv6) continue;
      const socket = base === '' ? `foundation ${foundation}` : base;
      const seen = ports.get(socket) ?? new Set();
      ports.set(socket, seen.add(`${address} ${port}`));
    }
    if ([...ports.values()].some(({ size }) => size > 1)) return 'changing';
    return ports.size > 0 && serversAnswered > 1 ? 'steady' : 'unknown';
  }
}
