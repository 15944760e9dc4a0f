// Where a node finds the services that clients use. Many routers do not lead a machine to its own public address, so the variables
// HEALTH_… name shorter ways. They lack the prefix of settings, because the compose file of 0.5.0 passes them so.

import { networkInterfaces } from 'node:os';
import type { Environment } from '@rockpool/cli';
import { readDefaultGateway } from '@rockpool/stun';
import { isLocalhost } from '../host-name.ts';
import { addressesByDns } from '../neighbours/other-machines.ts';
import { parseYesNo, splitList } from '../setting-values.ts';

/** Names and addresses for examples and tests (RFC 2606, 5737, 3849). Whatever answers there belongs to somebody else. */
const RESERVED =
  /(^|\.)(example(\.(com|net|org))?|invalid|test)\.?$|^(192\.0\.2|198\.51\.100|203\.0\.113)\.\d+$|^2001:db8:/;
const ADDRESSES_MAX = 16;

export interface NetworkView {
  /** The front door of this machine, by its address in a private network. */
  readonly reverseProxy: URL | undefined;
  /** The address of the machine around this container, if the host is a name of that machine. */
  machineOf(host: string): string | undefined;
  /** Empty if the host cannot or must not be asked. */
  addressesOf(host: string): Promise<readonly string[]>;
  /** No router lies between this node and such an address. */
  isLocal(address: string): boolean;
}

/** Without an environment, as in a program that embeds a node, nothing is asked. */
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
      // A container has a loopback of its own.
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
    return []; // a sandbox may forbid the question
  }
}
