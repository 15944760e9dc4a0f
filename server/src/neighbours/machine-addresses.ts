// Looks up the public addresses of a cluster that runs on several machines. Nodes give these addresses to browsers,
// because a browser sends STUN and TURN requests to only one address of a host name, even if that machine is gone.
// Nodes also use the addresses to recognise requests that another machine has forwarded.

import type { IncomingHttpHeaders } from 'node:http';
import { isIP, isIPv4 } from 'node:net';
import { type Cluster, parseAddress } from '@rockpool/cluster';
import { addressesByDns, CLIENT_ADDRESS_HEADER } from './other-machines.ts';

export const LOOKUP_EVERY_MS = 15_000;
/** At most this many IP addresses are added for a STUN or TURN URL, because each costs every connection a request. */
const NAMED_ADDRESSES_MAX = 3;
/** `turns:` URLs are left out, because their certificate needs the host name. */
const NAMED_SERVER = /^(?:stun|turn):([a-z\d][^:]*):/i;
/** A frame to a client has space for only this many URLs. */
const URLS_MAX = 16;

/** Describes the STUN servers and relays that are announced to clients. */
interface Servers {
  urls(): readonly string[];
  isSilent(url: string, address: string): boolean;
}

export class MachineAddresses {
  readonly #host: string;
  readonly #servers: Servers | undefined;
  /** Maps a host name to its addresses. The list is empty unless the name has several addresses. */
  readonly #addresses = new Map<string, readonly string[]>();

  constructor(host: string, servers?: Servers) {
    this.#host = host;
    this.#servers = servers;
  }

  /**
   * Starts regular lookups, and returns a function that stops them. `addressesOf` may skip DNS, so it is used only
   * while the nodes run on one machine.
   */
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

  /**
   * Keeps the known addresses while DNS fails. IPv6 addresses are left out, because containers and every network that
   * needs STUN or TURN have IPv4.
   */
  async lookUp(addressesOf = addressesByDns): Promise<void> {
    const named = this.#servers?.urls().flatMap((url) => NAMED_SERVER.exec(url)?.[1] ?? []) ?? [];
    for (const host of new Set([this.#host, ...named])) {
      const found = await addressesOf(host).catch(() => []);
      // The addresses are sorted, so that all nodes name the same relays and two devices meet in the same relay.
      const addresses = [...new Set(found.filter(isIPv4))].sort();
      if (found.length > 0) this.#addresses.set(host, addresses.length > 1 ? addresses : []);
    }
  }

  /**
   * Returns the address under which a request is rate-limited. Only a machine of the cluster may name an address other
   * than its own.
   */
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

  /**
   * Returns the URLs, plus copies in which the host name is replaced by IP addresses that answer. The cluster survives
   * one failed machine, or two out of five, so two or three addresses are added.
   */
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
