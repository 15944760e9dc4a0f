// The devices of a pool as they are after all have joined, written a message and received those of the others. Joining
// one after another would cost the cube of their number.

import { webcrypto } from 'node:crypto';
import { type Bytes, encodeCbor, toHex } from '@rockpool/protocol';
import { createTestPerson, type TestKey, type TestPerson } from '@rockpool/protocol/testing';
import type { Platform, StorePort } from '../src/base/ports.ts';
import { logKeys, rowKeys } from '../src/base/store/row-keys.ts';
import { type Row, RowWriter } from '../src/base/store/row-writer.ts';
import type { KeyStore } from '../src/base/webcrypto/device-keys.ts';
import { Engine } from '../src/engine/engine.ts';
import { saveAccount } from '../src/identity/account.ts';
import { Chains } from '../src/identity/chains/chains.ts';
import { RecordIndex } from '../src/records/logs/record-index.ts';
import { StoredRecords } from '../src/records/logs/stored-records.ts';
import { rockpoolOf } from '../src/rockpool.ts';
import { MemoryStore } from './memory-store.ts';
import { TestClient, type TestDevice, type TestWorld } from './test-client.ts';
import { writtenPool } from './written-pool.ts';

const KEYS_NAME = 'written';

/**
 * Each member has one device. The engines that `open` starts share one copy of the chains, which must not grow: 500 equal
 * copies would take minutes to load, and several GiB.
 */
export async function writtenMembers(world: TestWorld, count: number) {
  const nowMs = world.time.nowMs();
  const people = Array.from({ length: count }, () => createTestPerson({ nowMs }));
  const { ref, messages } = writtenPool(world, people);
  const common = new MemoryStore();
  await common.write([...messages(people.length)]);
  await common.write(await indexRows(common, ref[1]));
  const devices: TestDevice[] = [];
  for (const person of people) {
    const device = world.device();
    // The copies share the bytes of their rows.
    device.store = common.copy();
    await signInAs(device, world.cluster.realm, person);
    devices.push(device);
  }
  const chains = await loadedChains(world);
  const open = (platform: Platform, tab: object) => {
    const engine = new Engine(platform);
    const ownPool = engine.chains.pool.bind(engine.chains);
    Object.assign(engine.chains, {
      user: (user) => chains.user(user),
      pool: (pool) => chains.pool(pool) ?? ownPool(pool),
      poolRefs: () => chains.poolRefs(),
    } satisfies Partial<Chains>);
    return new TestClient(world, rockpoolOf(engine), tab, engine);
  };
  return { ref, devices, open };
}

async function loadedChains(world: TestWorld): Promise<Chains> {
  const { store, crypto } = world.device().platform();
  await store.write([...chainRows(world)]);
  const chains = new Chains({
    store,
    crypto,
    writer: new RowWriter(store),
    ask: async () => 'offline',
    self: () => undefined,
    onChanged: () => {},
  });
  await chains.load();
  return chains;
}

function* chainRows({ cluster }: TestWorld): Iterable<Row> {
  for (const name of ['user', 'pool'] as const) {
    for (const { ref, links } of cluster.chainsOf(name).values()) {
      for (const [seq, chainEntry] of links.entries())
        yield [rowKeys.chainEntry(name, ref[1], seq), encodeCbor({ ref, ...chainEntry })];
    }
  }
}

/** Builds the index rows of the stored logs. Each log must have exactly one record. */
async function indexRows(store: MemoryStore, pool: Bytes): Promise<readonly Row[]> {
  const keys = logKeys(pool, 'first');
  const index = new RecordIndex(store, keys, 'first');
  return (await new StoredRecords(store, keys).load()).flatMap(({ key, length, newest }) => [
    ...(newest === undefined ? [] : index.rowsOf(newest)),
    index.lengthRow(key, length),
  ]);
}

/** Writes what an engine needs to start as the person's first device. */
export async function signInAs(
  place: { readonly store: StorePort; readonly keys: KeyStore },
  realm: Bytes,
  { ref: user, device, state }: TestPerson,
): Promise<void> {
  await place.keys.put(`${KEYS_NAME}:sign`, await pairOf(device.signing, 'ECDSA'));
  await place.keys.put(`${KEYS_NAME}:ecdh`, await pairOf(device.ecdh, 'ECDH'));
  const expiry = state.devices[0]?.expiry;
  if (expiry === undefined) throw new Error(`${toHex(user[1])} has no device`);
  const account = { realm, user, device: device.id, keys: KEYS_NAME, expiry };
  await saveAccount(new RowWriter(place.store), account);
}

async function pairOf({ privateKey, point }: TestKey, name: 'ECDSA' | 'ECDH') {
  const algorithm = { name, namedCurve: 'P-256' };
  return {
    privateKey: privateKey.toCryptoKey(algorithm, false, [name === 'ECDH' ? 'deriveBits' : 'sign']),
    publicKey: await webcrypto.subtle.importKey('raw', new Uint8Array(point), algorithm, true, []),
  } as Parameters<TestDevice['keys']['put']>[1];
}
