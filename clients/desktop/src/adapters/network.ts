// Measures this computer's network: its interfaces, and the responses of STUN servers.

import { networkInterfaces } from 'node:os';
import {
  type Clock,
  isPublicAddress,
  type NetworkMeasurement,
  type NetworkPort,
} from '@rockpool/client-core';
import { probeStun, testNat } from '@rockpool/stun';
import { readBatteryLow } from './battery.ts';
import { type HostSystem, hostSystem } from './host-system.ts';
import { readMetered } from './metered.ts';
import { parseStunUrl } from './stun-url.ts';

/** Node has no event for a changed address, so the interfaces are polled. */
const POLL_INTERVAL_MS = 2_000;
/** The battery and the kind of network are read once in so many polls, and when an address changes. */
const POLLS_PER_READING = 30;

export function nodeNetwork(clock: Clock, system: HostSystem = hostSystem): NetworkPort {
  // The engine asks for each piece that it relays, so it gets the last reading.
  let [isBatteryLow, isMetered] = [false, false];
  const read = async () => {
    [isBatteryLow, isMetered] = await Promise.all([readBatteryLow(system), readMetered(system)]);
  };
  return {
    isBatteryLow: () => isBatteryLow,
    isMetered: () => isMetered,
    watch(changed) {
      void read();
      let polls = 0;
      let before = addresses().join(' ');
      let cancel: () => void;
      const poll = () => {
        const now = addresses().join(' ');
        polls += 1;
        if (now !== before || polls % POLLS_PER_READING === 0) void read();
        if (now !== before) changed();
        before = now;
        cancel = clock.after(POLL_INTERVAL_MS, poll);
      };
      cancel = clock.after(POLL_INTERVAL_MS, poll);
      return () => cancel();
    },
    measure: measureNetwork,
  };
}

export async function measureNetwork(stunUrls: readonly string[]): Promise<NetworkMeasurement> {
  const [behaviour, probes] = await Promise.all([
    testNat(stunUrls.flatMap((url) => parseStunUrl(url) ?? [])),
    Promise.all(stunUrls.map(probe)),
  ]);
  return {
    servers: probes.map(({ url, result }) => {
      const answered = result?.ok === true;
      return answered
        ? { url, answered, roundTripMs: Math.round(result.rttMs) }
        : { url, answered };
    }),
    translated: behaviour.translated ?? 'unknown',
    mapping: behaviour.mapping,
    filtering: behaviour.filtering,
    ipv6: ipv6(probes.some(({ result }) => result?.ok === true && result.family === 6)),
  };
}

async function probe(url: string) {
  const server = parseStunUrl(url);
  return { url, result: server && (await probeStun(server)) };
}

function ipv6(answered: boolean): NetworkMeasurement['ipv6'] {
  if (answered) return 'works';
  return addresses().some((address) => address.includes(':') && isPublicAddress(address))
    ? 'address'
    : 'none';
}

/**
 * The addresses of this machine, without loopback and link-local IPv6. Each container that starts or stops adds or removes one
 * of those, and a change makes the agent reconnect to everybody.
 */
export function addresses(interfaces = networkInterfaces()): readonly string[] {
  return Object.values(interfaces)
    .flatMap((each) => each ?? [])
    .filter(({ internal, address }) => !internal && !/^fe[89ab].:/i.test(address))
    .map(({ address }) => address)
    .sort();
}
