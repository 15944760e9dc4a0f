// The CPU time of a client when another device comes online. The real engine runs with a simulated network, in a pool
// whose members have four devices each.
import { TestWorld, writtenPool } from '@rockpool/client-core/testing';
import type { Ref, ServerFrame } from '@rockpool/protocol';
import { createTestPerson, type TestPerson } from '@rockpool/protocol/testing';
import type { Workload } from './workload.ts';

const DEVICES_PER_PERSON = 4;
const DEVICES_PER_FRAME = 1_000;
const WARM_UP_ARRIVALS = 30;
const ARRIVALS = 300;
/** Smaller costs are raised to this value, because they mostly consist of noise. */
const COST_MIN_MS = 0.5;
/** The time in which the client updates its view. */
const UPDATE_MS = 50;

type Present = readonly [user: Ref, device: Uint8Array];

export const arrivalWorkload: Workload = {
  name: 'arrival',
  sizes: [20, 200, 2_000],
  costOf: 'each',
  async measure(devices) {
    const world = new TestWorld();
    const nowMs = world.time.nowMs();
    // The client's user is the last member.
    const count = devices / DEVICES_PER_PERSON - 1;
    const people = Array.from({ length: count }, () => personWithDevices(nowMs));
    const { client, pool } = await clientInPool(world, people);
    const [socket] = world.cluster.sockets;
    const present = people.flatMap(devicesOf);
    const show = async (frame: ServerFrame) => {
      socket?.push(frame);
      await world.time.pass(UPDATE_MS);
    };
    for (let from = 0; from < present.length; from += DEVICES_PER_FRAME) {
      const page = present.slice(from, from + DEVICES_PER_FRAME);
      const more = from + DEVICES_PER_FRAME < present.length ? 1 : 0;
      await show({ type: 'online', pool, devices: page, more });
    }
    const costs: number[] = [];
    for (let arrival = -WARM_UP_ARRIVALS; arrival < ARRIVALS; arrival += 1) {
      const device = present[(arrival * 7 + present.length * 99) % present.length];
      if (device === undefined) throw new Error('the pool has no devices');
      await show({ type: 'onlineChanged', pool, up: [], down: [device[1]] });
      const before = process.cpuUsage();
      await show({ type: 'onlineChanged', pool, up: [device], down: [] });
      const { user, system } = process.cpuUsage(before);
      if (arrival >= 0) costs.push((user + system) / 1_000);
    }
    const online = client.pool.members.filter((member) => member.online).length;
    if (online !== people.length + 1) throw new Error(`${online} members are shown as online`);
    await client.stop();
    // The median, because other programs and garbage collection disturb some measurements.
    return Math.max(COST_MIN_MS, costs.sort((a, b) => a - b)[ARRIVALS / 2] ?? 0);
  },
};

function personWithDevices(nowMs: number): TestPerson {
  const person = createTestPerson({ nowMs });
  while (person.state.devices.length < DEVICES_PER_PERSON) {
    person.append(person.deviceAdd({ by: person.device }).envelope);
  }
  return person;
}

function devicesOf({ ref, state }: TestPerson): readonly Present[] {
  return state.devices.map(({ id }) => [ref, id] as const);
}

/** Adds a client to a pool of these people, whose devices are all offline. */
async function clientInPool(world: TestWorld, people: readonly TestPerson[]) {
  const { ref: pool, invites } = writtenPool(world, people);
  const client = world.device().open(invites[0]);
  await client.succeeds(client.rockpool.createAccount());
  await world.time.until('the pool is watched', () =>
    [...world.cluster.sockets].some(({ watched }) => watched.length > 0),
  );
  return { client, pool };
}
