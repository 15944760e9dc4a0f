// The pool of a seed: its size, and the networks and habits of its devices.

import { corrupt, VICE_NAMES } from './bad-members.ts';
import type { Device } from './device.ts';
import type { Dice } from './dice.ts';
import type { Nat } from './network.ts';
import type { World } from './world.ts';

/** The NATs of ten devices. The share of pairs without a path is about 0, 20, 50 and 65 percent. */
const NAT_MIXES: readonly Readonly<Partial<Record<Nat, number>>>[] = [
  { none: 2, cone: 4, restricted: 4 },
  { none: 1, cone: 3, restricted: 4, symmetric: 2 },
  { none: 1, cone: 2, restricted: 3, symmetric: 3, blocked: 1 },
  { cone: 1, restricted: 4, symmetric: 5 },
];

/** Large pools take long, so few seeds have them. */
export function poolSizeOf(seed: number, dice: Dice): number {
  const small = dice.chance(0.6) ? dice.between(3, 8) : dice.between(9, dice.pick([16, 16, 40]));
  const large = dice.between(100, 300);
  if (seed % 250 === 0) return 1000;
  return seed % 100 === 0 ? large : small;
}

/** Adds the devices. Returns the NATs among which a device that moves gets one. */
export function populate(world: World, size: number, dice: Dice): readonly Nat[] {
  const mix = Object.entries(dice.pick(NAT_MIXES));
  const nats = mix.flatMap(([nat, count]) => Array<Nat>(count).fill(nat as Nat));
  const devices: Device[] = [];
  for (let number = 0; number < size; number++) {
    const housemate = number > 0 && dice.chance(0.1) ? dice.pick(devices).machine : undefined;
    const device = world.addDevice({
      nat: housemate?.nat ?? dice.pick(nats),
      site: housemate?.site ?? number,
      delayMs: dice.between(2, dice.pick([20, 40, 200])),
      bytesPerMs: dice.pick([125, 1_250, 2_500, 12_500]),
    });
    device.kind = dice.pick(['browser', 'browser', 'desktop', 'phone'] as const);
    device.mayRelay = dice.chance(0.85);
    device.storeDelayMs = dice.chance(0.1) ? dice.between(20, 500) : 0;
    devices.push(device);
  }
  world.network.badPairs = dice.pick([0, 0, 0.05, 0.15]);
  const badMembers = dice.chance(0.5) ? dice.between(1, Math.ceil(size / 8)) : 0;
  for (const device of devices.slice(0, badMembers))
    corrupt(device, dice.pick(VICE_NAMES), devices);
  return nats;
}
