import type { TestClient } from '@rockpool/client-core/testing';
import { cpuOf } from './cpu-of.ts';
import { deviceWithHistory } from './long-history.ts';
import type { Workload } from './workload.ts';

const BLOCKS = 10;
const BLOCK_MESSAGES = 200;

/** Waits until the view is filled and the index is built: virtual time only advances when no read is running. */
async function loadHistory(person: TestClient): Promise<void> {
  await person.until('the pool is open', () => person.view.pools.length > 0);
  await person.world.time.pass(1_000);
}

/** Sends one more message in a pool with `size` messages. */
export const messagesWorkload: Workload = {
  name: 'messages',
  sizes: [1_000, 10_000, 100_000],
  costOf: 'each',
  async measure(size) {
    const device = await deviceWithHistory(size);
    const person = device.open();
    await loadHistory(person);
    // The fastest block counts, because the others include compilation and garbage collection.
    const blocks: number[] = [];
    for (let block = 0; block < BLOCKS; block++) {
      const cpuMs = await cpuOf(async () => {
        for (let at = 0; at < BLOCK_MESSAGES; at++) await person.sendText(`message ${at}`);
      });
      blocks.push(cpuMs / BLOCK_MESSAGES);
    }
    await person.stop();
    return Math.min(...blocks);
  },
};

/** Opens a pool with `size` messages that have no index yet, and goes back to the first of them. */
export const historyWorkload: Workload = {
  name: 'history',
  sizes: [1_000, 10_000, 100_000],
  costOf: 'all',
  async measure(size) {
    const device = await deviceWithHistory(size);
    const person = device.open();
    const cpuMs = await cpuOf(async () => {
      await loadHistory(person);
      while (person.pool.hasOlder) {
        person.rockpool.showOlder(person.pool.id);
        await loadHistory(person);
      }
    });
    if (person.texts.length !== size + 1) throw new Error(`${person.texts.length} are shown`);
    await person.stop();
    return cpuMs;
  },
};
