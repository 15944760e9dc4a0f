// Prints the CPU milliseconds that all devices of a pool together need for one message. The devices are real engines in
// virtual time; nodes and connections are fakes.
import { type Clock, createRockpool } from '@rockpool/client-core';
import { TestClient, type TestDevice, TestWorld, writtenPool } from '@rockpool/client-core/testing';
import { createTestPerson } from '@rockpool/protocol/testing';
import { cpuOf } from '../growth/cpu-of.ts';
import { spreadOf } from '../harness/spread.ts';

/**
 * 500 engines need over 8 GiB, because each knows all others. So in a larger pool the further devices are offline members
 * with a message each, and count with the cost of those that run. Those have about as many neighbours as they would have.
 */
const ENGINES_MAX = 64;
const WARM_UP_MESSAGES = 2;
const CONNECT_MS = 30_000;
/** Long enough for all receipts, and for saving them. */
const MESSAGE_INTERVAL_MS = 5_000;

const [devices = 0, messages = 0] = process.argv.slice(2).map(Number);
const engines = Math.min(devices, ENGINES_MAX);
const world = new TestWorld();
const clock = sharedTimers(world.time);
/** Signatures are only verified while messages are measured: each device would verify the chains of all others. */
let verifies = false;

const clients = (await joinAll()).map((device) => open(device));
await world.time.until('all are connected', () => clients.every((it) => it.connectedDevices > 0));
await world.time.pass(CONNECT_MS);
verifies = true;
const costs: number[] = [];
for (let at = 0; at < WARM_UP_MESSAGES + messages; at++) costs.push(await cpuOf(() => deliver(at)));
const { median } = spreadOf(costs.slice(WARM_UP_MESSAGES));
process.stdout.write(`${(median * (devices - 1)) / (engines - 1)}\n`, () => process.exit());

async function deliver(at: number): Promise<void> {
  const text = `measured ${at}`;
  await clients[at % engines]?.sendText(text);
  await world.time.pass(MESSAGE_INTERVAL_MS);
  const reached = clients.filter(({ pool: { entries } }) => {
    return entries.findLast((entry) => entry.kind === 'text')?.text === text;
  }).length;
  if (reached < engines) throw new Error(`a message reached ${reached} of ${engines} devices`);
}

/** Each device joins while all others are offline, because each arrival would change the mesh. */
async function joinAll(): Promise<readonly TestDevice[]> {
  // At least the owner is offline.
  const people = Array.from({ length: Math.max(1, devices - engines) }, () => {
    return createTestPerson({ nowMs: world.time.nowMs() });
  });
  const pool = writtenPool(world, people, engines);
  const rows = [...pool.messages(people.length)];
  const joined: TestDevice[] = [];
  while (joined.length < engines) {
    const device = world.device();
    const client = open(device, pool.invites[0]);
    await client.succeeds(client.rockpool.createAccount());
    await client.stop();
    await device.store.write(rows);
    joined.push(device);
  }
  return joined;
}

function open(device: TestDevice, fragment = ''): TestClient {
  const tab = {};
  const platform = device.platform(fragment, tab);
  const { crypto: real } = platform;
  const crypto: typeof real = {
    ...real,
    verifyP256: async (...args) => !verifies || real.verifyP256(...args),
    verifyCose: async (...args) => !verifies || real.verifyCose(...args),
  };
  return new TestClient(world, createRockpool({ ...platform, clock, crypto }), tab);
}

/** One timer for all that are due at the same time. Virtual time searches its timers, which would be the largest cost. */
function sharedTimers(time: Clock): Clock {
  const due = new Map<number, Set<{ run(): void }>>();
  return {
    nowMs: () => time.nowMs(),
    after(delayMs, run) {
      const atMs = time.nowMs() + Math.max(0, Math.ceil(delayMs));
      const timers = due.get(atMs) ?? new Set();
      if (!due.has(atMs)) {
        due.set(atMs, timers);
        time.after(atMs - time.nowMs(), () => {
          due.delete(atMs);
          for (const timer of timers) timer.run();
        });
      }
      const timer = { run };
      timers.add(timer);
      return () => timers.delete(timer);
    },
  };
}
