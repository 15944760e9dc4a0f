// Tells a node where to find the services that clients use. Many routers do not route a machine to its own public
// address, so the HEALTH_… variables name direct routes. These variables lack the prefix ROCKPOOL_, because the compose
// file of 0.5.0 passes them without it.

import { networkInterfaces } from 'node:os';
import type { Environment } from '@rockpool/cli';
import { readDefaultGateway } from '@rockpool/stun';
import { isLocalhost } from '../host-name.ts';
import { addressesByDns } from '../neighbours/other-machines.ts';
import { parseYesNo, splitList } from '../setting-values.ts';

/**
 * Matches the names and addresses reserved for examples and tests (RFC 2606, 5737, 3849). These are never contacted,
 * because whatever answers there belongs to somebody else.
 */
const RESERVED =
  /(^|\.)(example(\.(com|net|org))?|invalid|test)\.?$|^(192\.0\.2|198\.51\.100|203\.0\.113)\.\d+$|^2001:db8:/;
const ADDRESSES_MAX = 16;

export interface NetworkView {
  /** The URL of this machine's reverse proxy in a private network. */
  readonly reverseProxy: URL | undefined;
  /** Returns the address of the machine that runs this container, if `host` is a name of that machine. */
  machineOf(host: string): string | undefined;
  /** Resolves to an empty list if the host cannot or must not be contacted. */
  addressesOf(host: string): Promise<readonly string[]>;
  /** Returns true if no router lies between this node and the address. */
  isLocal(address: string): boolean;
}

/** Without an environment, as in a program that embeds a node, no service is contacted. */
export function networkView(env: Environment | undefined, lookUp = addressesByDns): NetworkView {
  const isOn = env !== undefined && parseYesNo(env['HEALTH_CHECKS'] || 'yes') !== false;
  const { HEALTH_FRONT_DOOR = '', HEALTH_OWN_HOSTS = '' } = isOn ? env : {};
  const ownHosts = splitList(HEALTH_OWN_HOSTS.toLowerCase());
  const reverseProxy = URL.parse(HEALTH_FRONT_DOOR);
  return {
    reverseProxy: reverseProxy?.hostname ? reverseProxy : undefined,
    machineOf: (host) => (ownHosts.includes(host) ? readDefaultGateway()?.join('.') : undefined),
    async addressesOf(host) {
      if (!isOn || RESERVED.test(host)) return [];
      // Localhost is not checked from a container, because a container has its own loopback interface.
      if (isLocalhost(host)) return ownHosts.length > 0 ? [] : ['127.0.0.1'];
      const found = await lookUp(host).catch(() => []);
      return found
        .filter((address) => ownHosts.length === 0 || !isLoopback(address))
        .slice(0, ADDRESSES_MAX);
    },
    isLocal: (address) => isLoopback(address) || ownAddresses().includes(address),
  };
}

function isLoopback(address: string): boolean {
  return address.startsWith('127.') || address === '::1';
}

function ownAddresses(): readonly string[] {
  try {
    return Object.values(networkInterfaces()).flatMap((list = []) =>
      list.map(({ address }) => address),
    );
  } catch {
    return []; // a sandbox may forbid listing the network interfaces
  }
}
