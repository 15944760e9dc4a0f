import { encodeCbor, toHex, type VectorEntry } from '@rockpool/protocol';
import t from 'tap';
import type { Platform } from '../../src/base/ports.ts';
import { RowWriter } from '../../src/base/store/row-writer.ts';
import { RecordHolders } from '../../src/pool/delivery/holders.ts';
import { logKeyOf } from '../../src/records/logs/device-log.ts';
import { MemoryStore } from '../../testing/index.ts';
import { randomBytes } from '../../testing/test-seed.ts';

const LOGS = 1_250;
const pool = randomBytes(32);
const self = randomBytes(32);
const logs = Array.from({ length: LOGS }, (): [Uint8Array, Uint8Array] => {
  return [randomBytes(32), randomBytes(16)];
});
const devices = Array.from({ length: 5 }, () => toHex(randomBytes(32)));

async function openHolders(
  store: MemoryStore,
  deviceInUse = (device: string): string | undefined => device,
  nowMs = () => 0,
): Promise<RecordHolders> {
  const clock = { nowMs: () => 0, after: () => () => {} };
  const platform = { store, clock } as unknown as Platform;
  const writer = new RowWriter(store);
  const addedMs = () => 0;
  const holders = new RecordHolders({ platform, writer, pool, self, deviceInUse, addedMs, nowMs });
  await holders.load();
  return holders;
}

/** Rows are written after a delay, all in one batch. */
async function save(holders: RecordHolders): Promise<void> {
  holders.save();
  await new Promise((resolve) => setImmediate(resolve));
}

const counts = (holders: RecordHolders) =>
  logs.flatMap(([device, incarnation]) =>
    [0, 4, 9].map((seq) => holders.count(logKeyOf(device, incarnation), seq)),
  );

t.test(
  'the holders of records survive a restart, in a pool of more than a thousand logs',
  async (t) => {
    const store = new MemoryStore();
    const holders = await openHolders(store);
    const lengths = new Map<string, number>();
    for (let told = 0; told < 5_000; told++) {
      const device = devices[told % devices.length] ?? '';
      const [author, incarnation] = logs[randomBytes(2).readUInt16BE() % LOGS] ?? [self, self];
      const length = 1 + (told % 10);
      const name = `${device} ${logKeyOf(author, incarnation)}`;
      lengths.set(name, Math.max(length, lengths.get(name) ?? 0));
      holders.update(device, [[logKeyOf(author, incarnation), length]], () => {});
    }
    const wanted = logs.flatMap(([author, incarnation]) =>
      [0, 4, 9].map((seq) => {
        const names = devices.map((device) => `${device} ${logKeyOf(author, incarnation)}`);
        return 1 + names.filter((name) => (lengths.get(name) ?? 0) > seq).length;
      }),
    );
    t.same(counts(holders), wanted, 'the author and those who told');
    await save(holders);
    const again = await openHolders(store);
    t.same(counts(again), wanted);
    const written = store.write.bind(store);
    let rows = 0;
    store.write = async (batch) => {
      rows += batch.length;
      await written(batch);
    };
    const [[author, incarnation] = [self, self]] = logs;
    again.update(devices[0] ?? '', [[logKeyOf(author, incarnation), 99]], () => {});
    await save(again);
    t.equal(rows, 1, 'one more message writes one small row');
  },
);

t.test(
  'a row of an earlier version, with all entries of a device, is read completely',
  async (t) => {
    const store = new MemoryStore();
    const entries = logs.slice(0, 1_000).map(([a, i]): VectorEntry => [a, i, 3]);
    await store.write([[`vector/${toHex(pool)}/${devices[0]}`, encodeCbor(entries)]]);
    const holders = await openHolders(store);
    const before = counts(holders);
    t.equal(before.filter((count) => count === 2).length, 1_000, 'seq 0 of each');
    await save(holders);
    t.same(counts(await openHolders(store)), before);
  },
);

t.test('rows of 100 entries are written again in smaller ones without a loss', async (t) => {
  const store = new MemoryStore();
  const entries = logs.slice(0, 110).map(([a, i]): VectorEntry => [a, i, 3]);
  const key = `vector/${toHex(pool)}/${devices[0]}`;
  await store.write([
    [key, encodeCbor(entries.slice(0, 100))],
    [`${key}/0000000001`, encodeCbor(entries.slice(100))],
  ]);
  await save(await openHolders(store));
  t.equal(counts(await openHolders(store)).filter((count) => count === 2).length, 110);
});

t.test('only devices in use count, each once, whatever its keys', async (t) => {
  const [me, x = '', y = '', z = ''] = [toHex(self), ...devices];
  const [[, incarnation] = [self, self]] = logs;
  let newest: Record<string, string | undefined> = { [me]: me, [x]: x, [y]: y, [z]: z };
  const holders = await openHolders(new MemoryStore(), (device) => newest[device]);
  const own = Buffer.from(x, 'hex');
  const count = (seq = 0) => holders.count(logKeyOf(own, incarnation), seq);
  t.equal(count(), 1, 'the author');
  holders.update(y, [[logKeyOf(own, incarnation), 1]], () => {});
  t.equal(count(), 2);
  t.notOk(holders.devicesChanged());

  newest = { ...newest, [y]: z };
  t.ok(holders.devicesChanged());
  t.equal(count(), 2, 'a renewed device has what it had, before it says so');
  holders.update(z, [[logKeyOf(own, incarnation), 2]], () => {});
  t.equal(count(), 2, 'it does not count twice');
  t.equal(count(1), 2);

  newest = { ...newest, [x]: me };
  t.ok(holders.devicesChanged());
  t.equal(count(), 1, 'the author was this device, with its former keys');
  newest = { ...newest, [y]: undefined, [z]: undefined };
  t.ok(holders.devicesChanged());
  t.equal(count(), 0);
  t.equal(holders.lengthElsewhere(logKeyOf(own, incarnation)), 2, 'what they had still tells');
});

t.test('[CLI-52] a device that is silent for 90 days is no copy, until it is back', async (t) => {
  const [store, [x = '', y = '']] = [new MemoryStore(), devices];
  const log = logKeyOf(Buffer.from(x, 'hex'), randomBytes(16));
  let day = 80;
  const nowMs = () => day * 86_400_000;
  const first = await openHolders(store, undefined, nowMs);
  first.update(y, [[log, 1]], () => {});
  await save(first);
  t.notOk(first.heardOf(y, Infinity), 'it counted before, and its clock proves nothing');
  await save(first);

  const holders = await openHolders(store, undefined, nowMs);
  const countAt = (next: number) => {
    day = next;
    if (holders.isOutdated) holders.devicesChanged();
    return holders.count(log, 0);
  };
  t.same([89, 90, 169, 170].map(countAt), [2, 1, 1, 0], 'the author was never heard of');
  t.same([holders.has(y, log, 0), holders.reached(log, 0)], [true, 2], 'nothing is forgotten');
  t.equal(countAt(410), 0);
  t.notOk(holders.heardOf(y, 200 * 86_400_000), 'an old sign of life is not enough');
  t.ok(holders.heardOf(y, nowMs()));
  t.equal(countAt(410), 1);
});
