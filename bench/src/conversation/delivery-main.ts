// Prints the CPU milliseconds that all devices of a pool together need for one message: after a start, and once the
// JavaScript is compiled. The devices are real engines in virtual time; nodes and connections are fakes.
import type { Clock, Platform } from '@rockpool/client-core';
import {
  type TestClient,
  type TestDevice,
  TestWorld,
  writtenMembers,
} from '@rockpool/client-core/testing';
import { cpuOf } from '../growth/cpu-of.ts';
import { spreadOf } from '../harness/spread.ts';

const WARM_UP_MESSAGES = 2;
/** The same in all pools, so that only the receivers differ: a first message also begins a log and imports a key. */
const AUTHORS = 2;
const CONNECT_MS = 30_000;
/** Long enough for all receipts, and for saving them. */
const MESSAGE_INTERVAL_MS = 5_000;
const ONLINE_PER_FRAME = 100;

const [count = 0, messages = 0, warmDeliveries = 0, warmDevices = 0] = process.argv
  .slice(2)
  .map(Number);
/** Until messages are measured, signatures are not verified and signals not encrypted, which would take minutes. */
let isMeasuring = false;

const pools = [await connectAll()];
let sent = 0;
while (sent < WARM_UP_MESSAGES) await deliver(sent++);
const first = await medianCost();
// One small pool stays in the processor's caches, which a large one in one process cannot. So several take turns.
while (pools.length * count < warmDevices) pools.push(await connectAll());
while (sent * (count - 1) < warmDeliveries) await deliver(sent++);
const warm = await medianCost();
process.stdout.write(`${JSON.stringify({ first, warm })}\n`, () => process.exit());

async function medianCost(): Promise<number> {
  const costs: number[] = [];
  while (costs.length < messages) costs.push(await cpuOf(() => deliver(sent++)));
  return spreadOf(costs).median;
}

async function deliver(at: number): Promise<void> {
  const text = `measured ${at}`;
  const clients = pools[at % pools.length] ?? [];
  const author = clients[Math.floor(at / pools.length) % AUTHORS];
  if (author === undefined) throw new Error('the pool has no devices');
  const { world } = author;
  await author.sendText(text);
  await world.time.pass(MESSAGE_INTERVAL_MS);
  const reached = clients.filter(({ pool: { entries } }) => {
    return entries.findLast((entry) => entry.kind === 'text')?.text === text;
  }).length;
  if (reached < count) throw new Error(`a message reached ${reached} of ${count} devices`);
}

/** The devices learn of each other at once, because each arrival would change the mesh. */
async function connectAll(): Promise<readonly TestClient[]> {
  isMeasuring = false;
  const world = new TestWorld();
  const { cluster, time } = world;
  const clock = sharedTimers(time);
  const { ref: pool, devices, open } = await writtenMembers(world, count);
  cluster.sendPresence = () => {};
  const opened = devices.map((device) => {
    const tab = {};
    return open({ ...platformOf(device, tab), clock }, tab);
  });
  await time.pass(1_000);
  const online = cluster.watchersOf(pool).map(({ user, device }) => [user, device] as const);
  for (const socket of cluster.sockets) {
    for (let from = 0; from < online.length; from += ONLINE_PER_FRAME) {
      const to = from + ONLINE_PER_FRAME;
      const more = to < online.length ? 1 : 0;
      socket.push({ type: 'online', pool, devices: online.slice(from, to), more });
    }
  }
  await time.until('all are connected', () => opened.every((it) => it.connectedDevices > 0));
  await time.pass(CONNECT_MS);
  isMeasuring = true;
  return opened;
}

function platformOf(device: TestDevice, tab: object): Platform {
  const platform = device.platform('', tab);
  const { crypto: real, keys: realKeys } = platform;
  const crypto: Platform['crypto'] = {
    ...real,
    verifyP256: async (...args) => !isMeasuring || real.verifyP256(...args),
    verifyCose: async (...args) => !isMeasuring || real.verifyCose(...args),
    encrypt: async (_, plain) => plain,
  };
  const keys: Platform['keys'] = { ...realKeys, open: async (_, encrypted) => encrypted };
  return { ...platform, crypto, keys };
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
