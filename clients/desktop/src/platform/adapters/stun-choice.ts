// Chooses a STUN server for each connection. The native library uses only one server, without checking that the server
// works. The library therefore gets a server that answered recently, so that a connection learns its public address
// even if a node is down or this network does not support a server's address family.

import { probeStun, type StunProbeOptions, type StunProbeResult } from '@rockpool/stun';
import { parseStunUrl } from './stun-url.ts';

const PROBE_TIMEOUT_MS = 1_000;
/** Probe results older than this are used one more time, while the servers are probed again. */
const PROBE_AGE_MAX_MS = 15_000;

type Answer = Extract<StunProbeResult, { ok: true }>;

export class StunChoice {
  readonly #probe: (options: StunProbeOptions) => Promise<StunProbeResult>;
  /** The map's keys are server URLs. Servers that did not answer have no entry. */
  readonly #answers = new Map<string, Answer>();
  #probedMs = -Infinity;
  #nextServer = 0;

  constructor(probe = probeStun) {
    this.#probe = probe;
  }

  /** Probes all servers. Resolves when the first server answers over IPv4, or when all probes have ended. Never rejects. */
  async probeAll(urls: readonly string[]): Promise<void> {
    this.#probedMs = performance.now();
    const probes = urls.map(async (url) => {
      if (!(await this.#answersOverIpv4(url))) throw new Error('no answer over IPv4');
    });
    // It is normal that no server answers while the device is offline.
    await Promise.any(probes).catch(() => {});
  }

  /**
   * Returns at most one URL: the fastest server that answered over IPv4, where addresses are usually translated, or
   * else the fastest over IPv6. If no server answered, successive calls rotate through the servers.
   */
  pick(urls: readonly string[]): readonly string[] {
    if (performance.now() - this.#probedMs > PROBE_AGE_MAX_MS) void this.probeAll(urls);
    const answers = urls.flatMap((url) => {
      const answer = this.#answers.get(url);
      return answer === undefined ? [] : [{ url, ...answer }];
    });
    const [best] = answers.sort((a, b) => a.family - b.family || a.rttMs - b.rttMs);
    if (best !== undefined) return [best.url];
    const usable = urls.filter((url) => parseStunUrl(url) !== undefined);
    return usable.splice(this.#nextServer++ % usable.length, 1);
  }

  async #answersOverIpv4(url: string): Promise<boolean> {
    const server = parseStunUrl(url);
    if (server === undefined) return false;
    const result = await this.#probe({ ...server, timeoutMs: PROBE_TIMEOUT_MS });
    if (result.ok) this.#answers.set(url, result);
    else this.#answers.delete(url);
    return result.ok && result.family === 4;
  }
}
