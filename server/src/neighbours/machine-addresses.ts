// The public addresses of a cluster on several machines. Nodes name them to browsers, which send STUN and TURN requests to only one
// address of a host name, and try no other one if that machine is gone. Nodes also know by them which requests another machine has passed on.

import type { IncomingHttpHeaders } from 'node:http';
import { isIP, isIPv4 } from 'node:net';
import { type Cluster, parseAddress } from '@rockpool/cluster';
import { addressesByDns, VISITOR_HEADER } from './other-machines.ts';

export const LOOKUP_EVERY_MS = 15_000;
/** One of two outlives the loss of any machine, and each further one costs every connection a request. */
const NAMED_ADDRESSES = 2;
/** What fits into a frame. */
const URLS_MAX = 16;

export class MachineAddresses {
  readonly #host: string;
  #addresses: readonly string[] = [];

  constructor(host: string) {
    this.#host = host;
  }

  /** Returns a function that stops. */
  start({ nodes }: Pick<Cluster, 'nodes'>): () => void {
    const refresh = () => {
      const machines = new Set(
        nodes.peers().map(({ node }) => parseAddress(node.peerAddress)?.host),
      );
      if (machines.size > 1) void this.lookUp();
    };
    refresh();
    const timer = setInterval(refresh, LOOKUP_EVERY_MS).unref();
    return () => clearInterval(timer);
  }

  /** Keeps the known addresses while DNS fails. Those of IPv6 are left out: containers and every network that needs help have IPv4. */
  async lookUp(addressesOf = addressesByDns): Promise<void> {
    const found = await addressesOf(this.#host).catch(() => this.#addresses);
    const addresses = [...new Set(found.filter(isIPv4))];
    this.#addresses = addresses.length > 1 ? addresses : [];
  }

  /** The address by which a request is limited. Only a machine of the cluster may name another one than its own. */
  visitorOf({
    ip,
    headers,
  }: {
    readonly ip: string;
    readonly headers: IncomingHttpHeaders;
  }): string {
    const named = String(headers[VISITOR_HEADER]);
    return isIP(named) !== 0 && this.#addresses.includes(ip) ? named : ip;
  }

  /** These URLs, and those with the host name once more for each address. Not `turns:`, whose certificate needs the name. */
  addTo(urls: readonly string[]): readonly string[] {
    const own = urls.filter((url) => /^(?:stun|turn):([^:]+):/.exec(url)?.[1] === this.#host);
    const added = own.flatMap((url) =>
      this.#addresses
        .slice(0, NAMED_ADDRESSES)
        .map((address) => url.replace(`:${this.#host}:`, `:${address}:`)),
    );
    return [...urls, ...added].slice(0, URLS_MAX);
  }
}
