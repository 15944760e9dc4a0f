// Finds the IPv4 address at which a relay sends and receives, and the one that it tells its clients.

import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { isIPv4 } from 'node:net';
import { networkInterfaces } from 'node:os';

export interface RelayAddress {
  /** An address of this machine. */
  readonly own: string;
  /** It differs behind address translation, as in most clouds. Undefined if the host name does not tell. */
  readonly public: string | undefined;
}

/** `named`: the addresses of the host name. Undefined if this machine has no IPv4. */
export async function findRelayAddress(
  named: readonly string[],
  local = localAddresses(),
  sourceOf = sourceTowards,
): Promise<RelayAddress | undefined> {
  const isUsable = (address: string) => isIPv4(address) && !address.startsWith('127.');
  const addresses = [...new Set(named.filter(isUsable))].sort();
  const direct = addresses.find((address) => local.includes(address));
  if (direct !== undefined) return { own: direct, public: direct };
  const [first] = addresses;
  const own = (first && (await sourceOf(first))) ?? local.find(isUsable);
  if (own === undefined) return undefined;
  return { own, public: addresses.length === 1 ? first : undefined };
}

/** Lines of turnserver.conf. Two clients of the relay meet at its own address, which the other lines deny if it is private. */
export function addressLines(address: RelayAddress | undefined): readonly string[] {
  if (address === undefined) return [];
  const { own, public: outer = own } = address;
  const translation = outer === own ? [] : [`external-ip=${outer}/${own}`];
  return [`relay-ip=${own}`, `allowed-peer-ip=${own}`, ...translation];
}

export function localAddresses(): readonly string[] {
  return Object.values(networkInterfaces()).flatMap((all = []) => all.map((it) => it.address));
}

/** Connecting a UDP socket only chooses a route, and sends nothing. */
async function sourceTowards(address: string): Promise<string | undefined> {
  const socket = createSocket('udp4');
  try {
    socket.connect(1, address);
    await once(socket, 'connect');
    return socket.address().address;
  } catch {
    return undefined; // there is no route
  } finally {
    socket.close();
  }
}
