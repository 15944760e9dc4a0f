// How records get to devices without a connection to their author, in the simulated network.

import t from 'tap';
import { SILENCE_CHECK_MS, SILENT_CHECKS_MAX, WANT_TIMEOUT_MS } from '../../src/records/limits.ts';
import { corrupt } from '../../testing/mesh/bad-members.ts';
import type { Device } from '../../testing/mesh/device.ts';
import { Dice } from '../../testing/mesh/dice.ts';
import type { Program } from '../../testing/mesh/program.ts';
import { sendsPerDelivery } from '../../testing/mesh/sends-per-delivery.ts';
import { loadLazyCode, World } from '../../testing/mesh/world.ts';

const FIRST_STRIKE_MS = (SILENT_CHECKS_MAX + 1) * SILENCE_CHECK_MS;

/** Author and reader have no path. Each device between them is further away than the one before, and none relays. */
async function withDevicesBetween(count: number, prepare = (_: Device, _reader: Device) => {}) {
  await loadLazyCode();
  const world = new World(new Dice(1));
  const add = (nat: 'symmetric' | 'none', delayMs: number) => {
    const device = world.addDevice({ nat, delayMs, bytesPerMs: 1_000 });
    device.mayRelay = false;
    return device;
  };
  const ends = [add('symmetric', 10), add('symmetric', 10)] as const;
  const first = add('none', 10);
  for (let more = 1; more < count; more++) add('none', 50 * more);
  prepare(first, ends[1]);
  for (const device of world.devices.values()) world.start(device);
  await world.clock.pass(60_000);
  const [author, reader] = ends.map((device) => world.programs.get(device)) as [Program, Program];
  const strikes = () => reader.peers.get(first.id)?.score?.penalty('neighbour');
  const received = () => world.records.filter((position) => reader.holds(position)).length;
  return { world, author, reader, first, strikes, received };
}

t.test('[CLI-8] in a pool of 24, each device gets a record once, within a second', async (t) => {
  const { copies, lastDeviceMs } = await sendsPerDelivery(24);
  t.equal(copies, 1);
  t.ok(lastDeviceMs < 1_000, `${lastDeviceMs} ms`);
});

t.test('[CLI-8] if the device that was asked sends nothing, the next one is asked', async (t) => {
  const { world, author, strikes, received } = await withDevicesBetween(2, (first) =>
    corrupt(first, 'sends no records and blocks', []),
  );
  world.write(author);
  await world.clock.pass(WANT_TIMEOUT_MS);
  t.equal(received(), 0);
  await world.clock.pass(500);
  t.equal(received(), 1);
  await world.clock.pass(2 * FIRST_STRIKE_MS);
  t.equal(strikes(), 0, 'nothing is missing any more');
});

for (const vice of ['sends no records and blocks', 'claims what it does not have'] as const) {
  t.test(`[CLI-19] a neighbour that ${vice} gets a strike`, async (t) => {
    const { world, author, strikes } = await withDevicesBetween(1, (first) =>
      corrupt(first, vice, []),
    );
    world.write(author);
    await world.clock.pass(FIRST_STRIKE_MS - 1_000);
    t.equal(strikes(), 0);
    await world.clock.pass(2_000);
    t.equal(strikes(), 1);
  });
}

t.test('[CLI-19] a neighbour that needs minutes to send its records gets no strike', async (t) => {
  const { world, author, first, strikes, received } = await withDevicesBetween(1);
  Object.assign(first.machine, { bytesPerMs: 20 });
  for (let count = 0; count < 60; count++) void author.write('x'.repeat(30_000), () => {});
  world.write(author);
  await world.clock.pass(FIRST_STRIKE_MS + 5_000);
  t.same([received(), strikes()], [0, 0]);
  await world.clock.pass(5 * FIRST_STRIKE_MS);
  t.same([received(), strikes()], [1, 0]);
});

t.test('[CLI-19] a device whose own store is slow gives no strike', async (t) => {
  const { world, author, reader, strikes, received } = await withDevicesBetween(1, (_, slow) => {
    slow.storeDelayMs = 1;
  });
  reader.owner.storeDelayMs = 2 * FIRST_STRIKE_MS;
  world.write(author);
  await world.clock.pass(1.5 * FIRST_STRIKE_MS);
  t.same([received(), strikes()], [0, 0]);
  await world.clock.pass(5 * FIRST_STRIKE_MS);
  t.same([received(), strikes()], [1, 0]);
});
