// One device has a history of signed messages, and a new one joins and fetches it. Both are the real engine with the
// desktop's store and crypto, in real time; nodes and connections are fakes. Prints the figures as JSON.
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Clock, Platform } from '@rockpool/client-core';
import {
  Engine,
  rockpoolOf,
  TestClient,
  TestWorld,
  writtenPool,
} from '@rockpool/client-core/testing';
import { openDesktopPlatform } from '@rockpool/desktop';
import { createTestPerson } from '@rockpool/protocol/testing';
import { cpuOf } from '../growth/cpu-of.ts';
import type { FetchFigures } from './history-bench.ts';

const FIRST_PAGE_MESSAGES = 50;
const ROWS_PER_BATCH = 5_000;
/** Longer than the delays after which the engine saves and announces. */
const IDLE_MS = 2_500;

const [, , directory = '', ...counts] = process.argv;
const [messages = 0, authors = 0] = counts.map(Number);

const realTime: Clock = {
  nowMs: () => Date.now(),
  after(delayMs, run) {
    const timer = setTimeout(run, delayMs);
    return () => clearTimeout(timer);
  },
};
const world = new TestWorld();
Object.assign(world.time, realTime);
const people = Array.from({ length: authors }, () => createTestPerson({ nowMs: Date.now() }));
const pool = writtenPool(world, people);

const holder = await createDevice('holder');
await (await joinPool(holder.open(pool.invites[0]))).rockpool.stop();
const rows: (readonly [string, Uint8Array])[] = [];
for (const row of pool.messages(messages)) {
  if (rows.push(row) === ROWS_PER_BATCH) await holder.store.write(rows.splice(0));
}
await holder.store.write(rows.splice(0));
const serving = holder.open();
await until(serving, () => serving.view.pools.length > 0 && !serving.pool.isReading);

const newcomer = await createDevice('newcomer');
const bytesBefore = await retainedBytes();
const startMs = performance.now();
const fetching = newcomer.open(pool.invites[1]);
const connected = until(fetching, () => fetching.connectedDevices > 0);
const shown = until(fetching, () => showsFirstPage(fetching));
const cpuMs = await cpuOf(async () => {
  await joinPool(fetching);
  await until(
    fetching,
    () => fetching.view.pools.length > 0 && lengthOf(fetching) >= lengthOf(serving),
  );
});
const memoryMiB = ((await retainedBytes()) - bytesBefore) / 2 ** 20;
await Promise.all([fetching.rockpool.stop(), serving.rockpool.stop()]);

const reopenedMs = performance.now();
const reopened = newcomer.open();
const figures: FetchFigures = {
  firstPageMs: (await shown) - startMs,
  firstPageAfterConnectMs: (await shown) - (await connected),
  allSyncedCpuSeconds: cpuMs / 1000,
  memoryMiB,
  reopenMs: (await until(reopened, () => showsFirstPage(reopened))) - reopenedMs,
};
process.stdout.write(`${JSON.stringify(figures)}\n`, () => process.exit());

async function createDevice(name: string) {
  const { platform } = await openDesktopPlatform({
    dataDirectory: join(directory, name),
    origin: 'https://unused.invalid',
    keyring: undefined,
    passphrases: { ask: async () => 'a passphrase for the bench' },
    onStoreFailed: (error) => {
      throw error;
    },
  });
  const real: Partial<Platform> = { store: platform.store, crypto: platform.crypto };
  const device = world.device();
  const open = (fragment = '') => {
    const tab = {};
    const engine = new Engine({ ...device.platform(fragment, tab), ...real });
    return new TestClient(world, rockpoolOf(engine), tab, engine);
  };
  return { store: platform.store, open };
}

async function joinPool(client: TestClient): Promise<TestClient> {
  await until(client, () => client.view.stage === 'signedOut');
  const result = await client.rockpool.createAccount();
  if (!result.ok) throw new Error(result.error.message);
  await until(client, () => client.view.pools.length > 0);
  return client;
}

function showsFirstPage({ view }: TestClient): boolean {
  const newest = view.pools[0]?.entries.filter((entry) => entry.kind === 'text') ?? [];
  const page = newest.slice(-FIRST_PAGE_MESSAGES);
  const first = messages - FIRST_PAGE_MESSAGES;
  return page[0]?.text === `message ${first}` && page.length === FIRST_PAGE_MESSAGES;
}

function lengthOf({ openPool }: TestClient): number {
  return [...openPool.logs.logs()].reduce((sum, { length }) => sum + length, 0);
}

/** Resolves to the time at which the view fulfils the condition. */
function until({ rockpool }: TestClient, condition: () => boolean): Promise<number> {
  return new Promise((resolve) => {
    const check = () => {
      if (!condition()) return;
      unsubscribe();
      resolve(performance.now());
    };
    const unsubscribe = rockpool.subscribe(check);
    check();
  });
}

/** The heap and its buffers, without LevelDB's own memory, which has a fixed limit. */
async function retainedBytes(): Promise<number> {
  await sleep(IDLE_MS);
  for (let collection = 0; collection < 2; collection++)
    await globalThis.gc?.({ execution: 'async' });
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}
