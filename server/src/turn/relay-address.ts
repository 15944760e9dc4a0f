// Finds the IPv4 address at which a relay sends and receives, and the address that the relay announces to its clients.

import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { isIPv4 } from 'node:net';
import { networkInterfaces } from 'node:os';

export interface RelayAddress {
  /** This address belongs to a network interface of this machine. */
  readonly own: string;
  /**
   * The public address differs from `own` behind NAT, as in most clouds. It is undefined if it cannot be derived from
   * the host name.
   */
  readonly public: string | undefined;
}

/** `named` has the addresses to which the host name resolves. Resolves with undefined if this machine has no IPv4 address. */
export async function findRelayAddress(
  named: readonly string[],
  local = localAddresses(),
  sourceOf = localAddressFor,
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

/**
 * Returns lines for turnserver.conf. If both devices use the relay, it forwards to its own address. That address is
 * allowed explicitly, because the rest of the configuration denies private addresses.
 */
export function addressLines(address: RelayAddress | undefined): readonly string[] {
  if (address === undefined) return [];
  const { own, public: outer = own } = address;
  const translation = outer === own ? [] : [`external-ip=${outer}/${own}`];
  return [`relay-ip=${own}`, `allowed-peer-ip=${own}`, ...translation];
}

export function localAddresses(): readonly string[] {
  return Object.values(networkInterfaces()).flatMap((all = []) => all.map((it) => it.address));
}

/** Returns the local address from which this machine would reach `address`. Connecting a UDP socket sends nothing. */
async function localAddressFor(address: string): Promise<string | undefined> {
  const socket = createSocket('udp4');
  try {
    socket.connect(1, address);
    await once(socket, 'connect');
    return socket.address().address;
  } catch {
    return undefined; // There is no route to the address.
  } finally {
    socket.close();
  }
}
