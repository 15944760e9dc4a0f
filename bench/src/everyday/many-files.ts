// What opening a pool and sending one more photo cost with few and with very many old files. A browser's engine runs over fakes in
// virtual time.

import { createHash } from 'node:crypto';
import type { Platform } from '@rockpool/client-core';
import {
  fileOf,
  MemoryStore,
  poolWithOldFiles,
  type TestClient,
  TestDevice,
  TestWorld,
  useCheapCryptography,
} from '@rockpool/client-core/testing';
import type { Sample } from '../harness/bench.ts';

/** By contestant. */
export const FILES = { usual: 100, ours: 100_000 };
const PHOTO_BYTES = 100_000;
const ROUNDS = 5;
/** In virtual time. All that an action sets off has ended by then. */
const AFTERMATH_MS = 30_000;
/** A batch with more rows is sorted in as a whole. */
const ROWS_INSERTED_MAX = 64;

interface Cost {
  /** Of the whole process, with the fake servers, but without the time in the fake store. */
  cpuMs: number;
  /** A read that finds none counts as one. */
  rowsRead: number;
  bytesWritten: number;
  /** To the mailbox and the backups. */
  bytesUploaded: number;
}

/** Each figure is the median of five rounds. Only the CPU times have a dot in their names. */
export async function timeFiles(files: number, seed: number): Promise<Sample> {
  useCheapCryptography();
  // Otherwise the first pool would pay for compiling the engine.
  await measure(FILES.usual, seed);
  const figures = Object.entries(await measure(files, seed)).flatMap(([action, cost]) => [
    [`files.${action}`, cost.cpuMs],
    [`${action}RowsRead`, cost.rowsRead],
    [`${action}BytesWritten`, cost.bytesWritten],
    [`${action}BytesUploaded`, cost.bytesUploaded],
  ]);
  return Object.fromEntries(figures);
}

async function measure(files: number, seed: number) {
  const world = new TestWorld();
  const device = new MeteredDevice(world, world.device().authenticator);
  await poolWithOldFiles(device, files, seed);
  const rounds: Record<'open' | 'send', Cost>[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    const [open, client] = await device.costOf(() => openPool(device));
    const photo = createHash('shake256', { outputLength: PHOTO_BYTES }).update(`${seed}/${round}`);
    const file = fileOf('new.jpg', new Uint8Array(photo.digest()), 'image/jpeg');
    const [send, { entryId }] = await device.costOf(() =>
      client.succeeds(client.rockpool.offerFile(client.pool.id, file)),
    );
    if (client.pool.mailbox?.files[entryId]?.state !== 'left')
      throw new Error('the photo has not reached the server');
    await client.stop();
    rounds.push({ open, send });
  }
  const of = (action: 'open' | 'send') => medianOf(rounds.map((it) => it[action]));
  return { open: of('open'), send: of('send') };
}

async function openPool(device: TestDevice): Promise<TestClient> {
  const client = device.open();
  await client.until('the pool is listed', () => client.view.pools.length > 0);
  client.rockpool.setActivePool(client.pool.id);
  await client.until('the pool is shown', () => !client.pool.isAsleep);
  return client;
}

function medianOf(costs: readonly Cost[]): Cost {
  const of = (name: keyof Cost) =>
    Math.round(costs.map((it) => it[name]).sort((a, b) => a - b)[costs.length >> 1] ?? 0);
  const [cpuMs, rowsRead] = [of('cpuMs'), of('rowsRead')];
  return { cpuMs, rowsRead, bytesWritten: of('bytesWritten'), bytesUploaded: of('bytesUploaded') };
}

const noCost = (): Cost => ({ cpuMs: 0, rowsRead: 0, bytesWritten: 0, bytesUploaded: 0 });

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

class MeteredDevice extends TestDevice {
  override poolsSleep = true;
  override store = new SortedStore();

  async costOf<T>(action: () => Promise<T>): Promise<readonly [Cost, T]> {
    const cost = noCost();
    this.store.cost = cost;
    const startMs = cpuMs();
    const result = await action();
    await this.world.time.pass(AFTERMATH_MS);
    return [{ ...cost, cpuMs: cost.cpuMs + cpuMs() - startMs }, result];
  }

  override platform(fragment?: string, owner?: object): Platform {
    const platform = super.platform(fragment, owner);
    const { http } = platform;
    if (http === undefined) throw new Error('a test device reaches the mailbox');
    const send: typeof http.send = (request) => {
      this.store.cost.bytesUploaded += request.body?.length ?? 0;
      return http.send(request);
    };
    return { ...platform, http: { send } };
  }
}

/** The tests' store sorts all its keys again after each deletion, which no real store does. */
class SortedStore extends MemoryStore {
  cost = noCost();
  #keys: string[] = [];
  #isSorted = true;

  override async get(key: string) {
    this.cost.rowsRead += 1;
    return this.rows.get(key)?.slice();
  }

  override async write(rows: Parameters<MemoryStore['write']>[0]): Promise<void> {
    const startMs = cpuMs();
    if (rows.length > ROWS_INSERTED_MAX) this.#isSorted = false;
    for (const [key, value] of rows) {
      this.cost.bytesWritten += key.length + (value?.length ?? 0);
      const isNew = this.rows.has(key) !== (value !== undefined);
      if (value === undefined) this.rows.delete(key);
      else this.rows.set(key, value.slice());
      if (!isNew || !this.#isSorted) continue;
      if (value === undefined) this.#keys.splice(this.#indexFrom(key), 1);
      else this.#keys.splice(this.#indexFrom(key), 0, key);
    }
    this.cost.cpuMs -= cpuMs() - startMs;
  }

  override async list(prefix: string) {
    this.#sort();
    const keys = this.#keys.slice(this.#indexFrom(prefix), this.#indexFrom(`${prefix}\uffff`));
    return this.#rowsAt(keys);
  }

  override async lastOfEach(prefix: string) {
    this.#sort();
    const keys: string[] = [];
    let key = this.#keys[this.#indexFrom(`${prefix}\uffff`) - 1];
    while (key?.startsWith(prefix)) {
      keys.unshift(key);
      key = this.#keys[this.#indexFrom(key.slice(0, key.lastIndexOf('/') + 1)) - 1];
    }
    return this.#rowsAt(keys);
  }

  #rowsAt(keys: readonly string[]) {
    this.cost.rowsRead += Math.max(1, keys.length);
    return keys.map((key) => [key, this.rows.get(key)?.slice() ?? new Uint8Array(0)] as const);
  }

  #sort(): void {
    if (this.#isSorted) return;
    const startMs = cpuMs();
    this.#keys = [...this.rows.keys()].sort();
    this.#isSorted = true;
    this.cost.cpuMs -= cpuMs() - startMs;
  }

  #indexFrom(key: string): number {
    let [low, high] = [0, this.#keys.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#keys[middle] ?? '') < key) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
