// Chooses the address at which phones on the local network reach `rockpool up --phone`.

import { BlockList, isIPv4 } from 'node:net';
import type { NetworkInterfaceInfo } from 'node:os';

/** RFC 1918, the most likely ones for a home network first. */
const PRIVATE_NETWORKS = [
  subnet('192.168.0.0', 16),
  subnet('10.0.0.0', 8),
  subnet('172.16.0.0', 12),
];
/** Shared by the members of a VPN (RFC 6598), and loopback. These are used only if they are named. */
const OTHER_NETWORKS = [subnet('100.64.0.0', 10), subnet('127.0.0.0', 8)];
/** Interfaces of containers, virtual machines and tunnels, which no phone is on. */
const VIRTUAL = /^(docker|br-|veth|virbr|vmnet|vboxnet|lxc|lxd|cni|podman|u?tun|tap|wg|bridge)/i;

export function findPhoneAddress(
  interfaces: NodeJS.Dict<readonly Pick<NetworkInterfaceInfo, 'address'>[]>,
): string | undefined {
  const addresses = Object.entries(interfaces)
    .flatMap(([name, infos = []]) => (VIRTUAL.test(name) ? [] : infos))
    .map(({ address }) => address);
  return PRIVATE_NETWORKS.flatMap((network) => addresses.filter((it) => network.check(it)))[0];
}

/** Not a public address, and not the one at which this machine itself opens Rockpool. */
export function isPhoneAddress(address: string): boolean {
  if (!isIPv4(address) || address === '127.0.0.1') return false;
  return [...PRIVATE_NETWORKS, ...OTHER_NETWORKS].some((network) => network.check(address));
}

function subnet(address: string, prefixBits: number): BlockList {
  const list = new BlockList();
  list.addSubnet(address, prefixBits);
  return list;
}
