// Finds receivers on the local network, and announces this program's receiver (DNS-SD over mDNS, RFC 6763 and 6762).

import { randomBytes } from 'node:crypto';
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { setTimeout } from 'node:timers/promises';
import { Bonjour, type Service, type ServiceConfig } from 'bonjour-service';
import { NAME_CHARACTERS_MAX } from './greeting.ts';

const TYPE = 'rockpool';
const FOUND_MAX = 200;
/** Wireless networks lose multicast packets, so the mDNS query is sent several times. */
const QUERY_COUNT = 3;
const ANSWER_WAIT_MS = 500;
/** The announced name is truncated, because a string in a TXT record has at most 255 bytes. */
const NAME_CHARACTERS_SHOWN = 60;

export interface FoundReceiver {
  /** The receiver announces this name itself, so the name is unverified. */
  readonly name: string;
  readonly address: string;
  readonly port: number;
  /** True if the receiver accepts transfers from strangers. */
  readonly isOpen: boolean;
}

/**
 * Opens one mDNS instance per network interface, because multicast uses only one interface, and under a VPN the default
 * interface is the wrong one.
 */
function openAll(): readonly Bonjour[] {
  return ownAddresses().map((address) => {
    const options = { interface: address, bind: '0.0.0.0' };
    const bonjour = new Bonjour(options as Partial<ServiceConfig>, () => {});
    // Without this handler, the library crashes the process if another program has bound the mDNS port exclusively.
    bonjour['server'].mdns.on('error', () => {});
    return bonjour;
  });
}

export function ownAddresses(): readonly string[] {
  return Object.values(networkInterfaces()).flatMap(
    (all = []) => all.find(({ family, internal }) => family === 'IPv4' && !internal)?.address ?? [],
  );
}

/** Announces this receiver, also in networks that the machine joins later. Returns a function that withdraws the announcement. */
export function advertise(
  receiver: Omit<FoundReceiver, 'address'>,
  watchNetwork: (changed: () => void) => () => void,
): () => void {
  let withdraw = announce(receiver);
  const unwatch = watchNetwork(() => {
    withdraw();
    withdraw = announce(receiver);
  });
  return () => {
    unwatch();
    withdraw();
  };
}

/** Announces the receiver on the current networks. A machine without a network is not an error. */
function announce({ name, port, isOpen }: Omit<FoundReceiver, 'address'>): () => void {
  const all = openAll();
  // The id is random, so that it never collides with the machine's host name or with another program's name.
  const id = `rockpool-${randomBytes(6).toString('hex')}`;
  const txt = {
    name: [...name].slice(0, NAME_CHARACTERS_SHOWN).join(''),
    open: isOpen ? '1' : '0',
  };
  const service = { name: id, host: `${id}.local`, type: TYPE, port, txt, probe: false };
  for (const bonjour of all) bonjour.publish(service);
  return () => {
    for (const bonjour of all) bonjour.unpublishAll(() => bonjour.destroy());
  };
}

/** Returns the receivers on the local network, except this machine's own agent. */
export async function findNearby(signal: AbortSignal): Promise<readonly FoundReceiver[]> {
  const all = openAll();
  const found = new Map<string, FoundReceiver>();
  const onService = ({ fqdn, txt, port, referer }: Service) => {
    // [NEAR-4] The source address of the answer is used, because the addresses listed in the answer could be anybody's.
    const address = referer?.address ?? '';
    const name = typeof txt?.name === 'string' ? txt.name.slice(0, NAME_CHARACTERS_MAX) : '';
    const isOpen = txt?.open === '1';
    if (isIP(address) === 0 || name === '' || !(port > 0) || found.size >= FOUND_MAX) return;
    if (isOpen || !ownAddresses().includes(address))
      found.set(fqdn, { name, address, port, isOpen });
  };
  const browsers = all.map((bonjour) => bonjour.find({ type: TYPE }, onService));
  try {
    for (let asked = 1; asked <= QUERY_COUNT; asked++) {
      await setTimeout(ANSWER_WAIT_MS, undefined, { signal });
      for (const browser of asked < QUERY_COUNT ? browsers : []) browser.update();
    }
  } finally {
    for (const bonjour of all) bonjour.destroy();
  }
  return [...found.values()].sort((a, b) => a.name.localeCompare(b.name));
}
