// The ports of a simulated device.

import type { Clock, Platform, StorePort } from '../../src/base/ports.ts';
import { cheapCrypto } from './cheap-crypto.ts';
import { SimConnection } from './connection.ts';
import type { Device } from './device.ts';
import type { Network } from './network.ts';

/** Timers do nothing once the program has ended. Ports that only the engine uses are missing. */
export function platformOf(
  device: Device,
  network: Network<SimConnection>,
  isRunning: () => boolean,
): Platform {
  const clock: Clock = {
    nowMs: () => network.clock.nowMs(),
    after: (delayMs, run) =>
      network.clock.after(delayMs, () => {
        if (isRunning()) run();
      }),
  };
  const ports: Partial<Record<keyof Platform, unknown>> & Pick<Platform, 'peers'> = {
    clock,
    random: device.dice,
    peers: {
      canRelay: () => false,
      create: (_, events) => new SimConnection(network, device.machine, events),
    },
    network: {},
    store: device.storeDelayMs > 0 ? slowStore(device, clock) : device.store,
    blobs: device.blobs,
    crypto: cheapCrypto(device.dice),
    deviceKind: device.kind,
  };
  return ports as Platform;
}

function slowStore(device: Device, clock: Clock): StorePort {
  const { store } = device;
  const wait = () => new Promise<void>((resolve) => void clock.after(device.storeDelayMs, resolve));
  return {
    get: (key) => wait().then(() => store.get(key)),
    write: (rows) => wait().then(() => store.write(rows)),
    list: (prefix) => wait().then(() => store.list(prefix)),
    lastOfEach: (prefix) => wait().then(() => store.lastOfEach(prefix)),
  };
}
