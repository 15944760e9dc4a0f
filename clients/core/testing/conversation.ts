// Steps that the tests of conversations share.

import type { FileEntry, Id, Rockpool, SendOptions, StorePort, TextEntry } from '../src/index.ts';
import type { MemoryStore } from './memory-store.ts';
import { type TestClient, type TestDevice, twoInAPool } from './test-client.ts';

/** An owner `a` and the members `b` and `c`, all connected. */
export async function threeInAPool() {
  const two = await twoInAPool();
  const placeC = two.world.device();
  const c = await join(two.a, placeC);
  await two.world.time.until('all are connected', () =>
    [two.a, two.b, c].every(({ connectedDevices }) => connectedDevices === 2),
  );
  return { ...two, placeC, c };
}

export async function join(owner: TestClient, place: TestDevice): Promise<TestClient> {
  const client = place.open(await owner.inviteFragment());
  await client.createAccount();
  return client;
}

export const userOf = (client: TestClient): Id => client.view.me?.userId ?? '';

/** Sends a text, lets everybody get it, and returns the id of its entry. */
export async function say(client: TestClient, text: string, options?: SendOptions): Promise<Id> {
  const { entryId } = await client.succeeds(
    client.rockpool.sendText(client.pool.id, text, options),
  );
  await client.world.time.pass(1_000);
  return entryId ?? '';
}

/** Runs an action that must succeed, and lets everybody get its records. */
export async function act(
  client: TestClient,
  action: (rockpool: Rockpool, poolId: Id) => ReturnType<Rockpool['retract']>,
): Promise<void> {
  await client.succeeds(action(client.rockpool, client.pool.id));
  await client.world.time.pass(1_000);
}

/** Throws unless the view has this text or file. */
export function messageAt(client: TestClient, entryId: Id): TextEntry | FileEntry {
  const entry = client.pool.entries.find(({ id }) => id === entryId);
  if (entry?.kind === 'text' || entry?.kind === 'file') return entry;
  throw new Error(`the entry is ${entry?.kind ?? 'missing'}`);
}

/** All rows of a store as one text, to look for what must not be there. */
export async function storedText(store: MemoryStore): Promise<string> {
  return (await store.list('')).map(([, row]) => Buffer.from(row).toString('latin1')).join();
}

/** Opens the device again, and waits until it has read its pool. */
export async function restart(client: TestClient, place: TestDevice): Promise<TestClient> {
  await client.stop();
  return untilRead(place.open());
}

async function untilRead(client: TestClient): Promise<TestClient> {
  await client.until('read', () => client.view.pools[0] !== undefined && !client.pool.isReading);
  await client.world.time.pass(1_000);
  return client;
}

/** Opens a device whose store takes virtual time for each row that it writes or reads, and waits until it has read its pool. */
export function openWithSlowWrites(
  place: TestDevice,
  rowMs: number,
  readMs = 0,
): Promise<TestClient> {
  const { world, store } = place;
  const read = async <T>(rows: () => Promise<T>) => {
    if (readMs > 0) await new Promise<void>((resolve) => world.time.after(readMs, resolve));
    return rows();
  };
  const slow: StorePort = {
    get: (key) => read(() => store.get(key)),
    list: (prefix) => read(() => store.list(prefix)),
    write: async (rows) => {
      await new Promise<void>((resolve) => world.time.after(rows.length * rowMs, resolve));
      return store.write(rows);
    },
  };
  return untilRead(place.open('', () => ({ store: slow })));
}
