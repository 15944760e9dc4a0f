// Measures this computer's network: its interfaces, and the responses of STUN servers.

import {
  type Clock,
  isPublicAddress,
  type NetworkMeasurement,
  type NetworkPort,
} from '@rockpool/client-core';
import { probeStun, testNat } from '@rockpool/stun';
import { readBatteryLow } from '@rockpool/system/battery';
import { type HostSystem, hostSystem } from '@rockpool/system/host-system';
import { readMetered } from '@rockpool/system/metered';
import { addresses, watchAddresses } from './addresses.ts';
import { parseStunUrl } from './stun-url.ts';

/** The battery level and whether the network is metered are read this often, and whenever an address changes. */
const READING_INTERVAL_MS = 60_000;

export function nodeNetwork(clock: Clock, system: HostSystem = hostSystem): NetworkPort {
  // The values are cached, because the engine asks for them for every piece of data that it relays.
  let [isBatteryLow, isMetered] = [false, false];
  const read = async () => {
    [isBatteryLow, isMetered] = await Promise.all([readBatteryLow(system), readMetered(system)]);
  };
  return {
    isBatteryLow: () => isBatteryLow,
    isMetered: () => isMetered,
    watch(changed) {
      let cancelReading: () => void;
      const readRegularly = () => {
        void read();
        cancelReading = clock.after(READING_INTERVAL_MS, readRegularly);
      };
      readRegularly();
      const stopWatching = watchAddresses(clock, system, () => {
        void read();
        changed();
      });
      return () => {
        cancelReading();
        stopWatching();
      };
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
