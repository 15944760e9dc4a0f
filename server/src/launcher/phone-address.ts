// Chooses the address at which phones on the local network reach `rockpool up --phone`.

import { BlockList, isIPv4 } from 'node:net';
import type { NetworkInterfaceInfo } from 'node:os';

/** These are the private networks of RFC 1918, with the most likely home networks first. */
const PRIVATE_NETWORKS = [
  subnet('192.168.0.0', 16),
  subnet('10.0.0.0', 8),
  subnet('172.16.0.0', 12),
];
/**
 * These networks are the shared address space that VPNs use (RFC 6598), and loopback. An address in them is used only
 * if the user names it.
 */
const OTHER_NETWORKS = [subnet('100.64.0.0', 10), subnet('127.0.0.0', 8)];
/** Matches the interfaces of containers, virtual machines and tunnels, which no phone is on. */
const VIRTUAL = /^(docker|br-|veth|virbr|vmnet|vboxnet|lxc|lxd|cni|podman|u?tun|tap|wg|bridge)/i;

export function findPhoneAddress(
  interfaces: NodeJS.Dict<readonly Pick<NetworkInterfaceInfo, 'address'>[]>,
): string | undefined {
  const addresses = Object.entries(interfaces)
    .flatMap(([name, infos = []]) => (VIRTUAL.test(name) ? [] : infos))
    .map(({ address }) => address);
  return PRIVATE_NETWORKS.flatMap((network) => addresses.filter((it) => network.check(it)))[0];
}

/** Refuses public addresses. Also refuses 127.0.0.1, where Rockpool already listens for this machine's own browser. */
export function isPhoneAddress(address: string): boolean {
  if (!isIPv4(address) || address === '127.0.0.1') return false;
  return [...PRIVATE_NETWORKS, ...OTHER_NETWORKS].some((network) => network.check(address));
}

function subnet(address: string, prefixBits: number): BlockList {
  const list = new BlockList();
  list.addSubnet(address, prefixBits);
  return list;
}
