// The public addresses of a cluster on several machines. Nodes name them to browsers, which send STUN and TURN requests to only one
// address of a host name, and try no other one if that machine is gone. Nodes also know by them which requests another machine has passed on.

import type { IncomingHttpHeaders } from 'node:http';
import { isIP, isIPv4 } from 'node:net';
import { type Cluster, parseAddress } from '@rockpool/cluster';
import { addressesByDns, CLIENT_ADDRESS_HEADER } from './other-machines.ts';

export const LOOKUP_EVERY_MS = 15_000;
/** Each costs every connection a request. */
const NAMED_ADDRESSES_MAX = 3;
/** Not `turns:`, whose certificate needs the name. */
const NAMED_SERVER = /^(?:stun|turn):([a-z\d][^:]*):/i;
/** What fits into a frame. */
const URLS_MAX = 16;

/** The STUN servers and relays that clients are told. */
interface Servers {
  urls(): readonly string[];
  isSilent(url: string, address: string): boolean;
}

export class MachineAddresses {
  readonly #host: string;
  readonly #servers: Servers | undefined;
  /** By host name; empty unless it has several. */
  readonly #addresses = new Map<string, readonly string[]>();

  constructor(host: string, servers?: Servers) {
    this.#host = host;
    this.#servers = servers;
  }

  /** Returns a function that stops. `addressesOf` may decline, and is passed over once nodes run on several machines. */
  start({ nodes }: Pick<Cluster, 'nodes'>, addressesOf: typeof addressesByDns): () => void {
    const refresh = () => {
      const machines = new Set(
        nodes.peers().map(({ node }) => parseAddress(node.peerAddress)?.host),
      );
      void this.lookUp(machines.size > 1 ? addressesByDns : addressesOf);
    };
    refresh();
    nodes.onMembersChange(refresh);
    const timer = setInterval(refresh, LOOKUP_EVERY_MS).unref();
    return () => clearInterval(timer);
  }

  /** Keeps the known addresses while DNS fails. Those of IPv6 are left out: containers and every network that needs help have IPv4. */
  async lookUp(addressesOf = addressesByDns): Promise<void> {
    const named = this.#servers?.urls().flatMap((url) => NAMED_SERVER.exec(url)?.[1] ?? []) ?? [];
    for (const host of new Set([this.#host, ...named])) {
      const found = await addressesOf(host).catch(() => []);
      // Sorted, so that all nodes name the same relays, and two devices meet in one.
      const addresses = [...new Set(found.filter(isIPv4))].sort();
      if (found.length > 0) this.#addresses.set(host, addresses.length > 1 ? addresses : []);
    }
  }

  /** The address by which a request is limited. Only a machine of the cluster may name another one than its own. */
  clientAddressOf({
    ip,
    headers,
  }: {
    readonly ip: string;
    readonly headers: IncomingHttpHeaders;
  }): string {
    const named = String(headers[CLIENT_ADDRESS_HEADER]);
    return isIP(named) !== 0 && this.#addresses.get(this.#host)?.includes(ip) ? named : ip;
  }

  /** These URLs, and each again with living addresses of its name: one more than the machines that may fail. */
  addTo(urls: readonly string[]): readonly string[] {
    const added = urls.flatMap((url) => {
      const host = NAMED_SERVER.exec(url)?.[1] ?? '';
      const addresses = this.#addresses.get(host) ?? [];
      return addresses
        .filter((address) => !this.#servers?.isSilent(url, address))
        .slice(0, addresses.length < 5 ? 2 : NAMED_ADDRESSES_MAX)
        .map((address) => url.replace(`:${host}:`, `:${address}:`));
    });
    return [...urls, ...added].slice(0, URLS_MAX);
  }
}
