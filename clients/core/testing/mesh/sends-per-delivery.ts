// What the delivery of one record costs in a pool whose devices are all online, honest and able to connect.

import { Dice } from './dice.ts';
import { loadLazyCode, World } from './world.ts';

const RECORDS = 10;
const CONNECTING_MS = 20_000;
const PAUSE_MS = 8_000;

export interface DeliveryCost {
  /** Frames of the synchronization for each device that gets a record: the record, vectors and questions. */
  readonly sends: number;
  /** How often each device gets the record. */
  readonly copies: number;
  /** The mean virtual time until the last device has it. Packets take 10 to 80 ms from one device to another. */
  readonly lastDeviceMs: number;
}

/** The result is the same on every machine. */
export async function sendsPerDelivery(devices: number): Promise<DeliveryCost> {
  await loadLazyCode();
  const dice = new Dice(devices);
  const world = new World(dice);
  const { clock, counts } = world;
  for (let count = 0; count < devices; count++) {
    world.start(world.addDevice({ nat: 'cone', delayMs: dice.between(5, 40), bytesPerMs: 2_500 }));
  }
  await clock.pass(CONNECTING_MS);
  const before = counts.syncFrames;
  let totalMs = 0;
  for (let count = 0; count < RECORDS; count++) {
    const writtenMs = clock.nowMs();
    world.write(dice.pick(world.honest()));
    await clock.pass(PAUSE_MS);
    totalMs += world.lastDeliveryMs - writtenMs;
  }
  const deliveries = RECORDS * (devices - 1);
  if (counts.deliveries !== deliveries) {
    throw new Error(`${counts.deliveries} of ${deliveries} records were delivered`);
  }
  return {
    sends: (counts.syncFrames - before) / deliveries,
    copies: counts.copies / deliveries,
    lastDeviceMs: totalMs / RECORDS,
  };
}
