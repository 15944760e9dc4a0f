// Browsers send STUN and TURN requests to only one address of a host name, and try no other one if that machine is gone. A
// cluster on several machines therefore names its addresses too.

import { isIPv4 } from 'node:net';
import { type Cluster, parseAddress } from '@rockpool/cluster';
import { addressesByDns } from './other-machines.ts';

const LOOKUP_EVERY_MS = 15_000;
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

  /** Keeps the known addresses while DNS fails. Those of IPv6 are left out: every network that needs help has IPv4. */
  async lookUp(addressesOf = addressesByDns): Promise<void> {
    const found = await addressesOf(this.#host).catch(() => this.#addresses);
    const addresses = [...new Set(found.filter(isIPv4))];
    this.#addresses = addresses.length > 1 ? addresses.slice(0, NAMED_ADDRESSES) : [];
  }

  /** These URLs, and those with the host name once more for each address. Not `turns:`, whose certificate needs the name. */
  addTo(urls: readonly string[]): readonly string[] {
    const own = urls.filter((url) => /^(?:stun|turn):([^:]+):/.exec(url)?.[1] === this.#host);
    const added = own.flatMap((url) =>
      this.#addresses.map((address) => url.replace(`:${this.#host}:`, `:${address}:`)),
    );
    return [...urls, ...added].slice(0, URLS_MAX);
  }
}
