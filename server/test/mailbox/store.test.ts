// The store against a simple model, and the rules of eviction.
import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { encodeCbor } from '@rockpool/protocol';
import { MAILBOX_ANSWER_BYTES_MAX, MAILBOX_NAME_BYTES_MAX } from '@rockpool/protocol/limits';
import { type MailboxItem, type MailboxStream, mergeRanges } from '@rockpool/protocol/mailbox';
import t, { type Test } from 'tap';
import type { Quotas } from '../../src/mailbox/catalog/make-space.ts';
import { openStore } from '../../src/mailbox/open-store.ts';
import { type Asker, COUNTS_MAX, rowOf } from '../../src/mailbox/requests.ts';
import { dataKey, encodeItem, itemKey, rowRange } from '../../src/mailbox/rows.ts';
import { ERASE_EVERY_MS, type Store } from '../../src/mailbox/store.ts';
import { DAY_MS, id, item, part } from './kit.ts';

const KINDS = ['key', 'status', 'records', 'file'] as const;
const ROOMY = { ...COUNTS_MAX, diskBytes: 1e9, namespaceBytes: 1e9, accountBytes: 1e9 };
const setting = Uint8Array.of(9);

const as = (user: number, pool = 100): Asker => ({
  pool: id(pool),
  user: id(user),
  owner: user === 1 ? 1 : 0,
});

async function testStore(t: Test, quotas: Partial<Quotas> = {}) {
  const dataDir = t.testdir();
  const options = {
    ...{ dataDir, quotas: { ...ROOMY, ...quotas }, log: { info() {}, warn() {} }, ended() {} },
    ...{ discarded() {}, lost() {}, corrupted() {} },
    nowMs: () => made.nowMs,
    changed: (pool: string) => void made.woken.add(Number.parseInt(pool.slice(0, 2), 16)),
  };
  const made = {
    nowMs: 0,
    woken: new Set<number>(),
    store: undefined as unknown as Store,
    dataDir,
    blocks: () => readdirSync(join(dataDir, 'blocks')),
    async restart(meanwhile = () => {}) {
      await made.store.close();
      meanwhile();
      made.store = await openStore(options);
    },
    /** Each stream as "user kind name: ranges". */
    async listed(pool = 100) {
      return (await made.store.list(as(1, pool))).streams.map(textOf).sort();
    },
  };
  made.store = await openStore(options);
  t.teardown(() => made.store.close());
  return made;
}

const nameOf = ({ account, kind, name }: Pick<MailboxStream, 'account' | 'kind' | 'name'>) =>
  `${account[0]} ${kind} ${name[0]}`;
const textOf = (stream: MailboxStream) => `${nameOf(stream)}: ${stream.ranges.join(' ')}`;

/** An item that counts exactly 10,000 bytes in the quotas. */
function unit(kind: MailboxItem['kind'], from: number, name = 1): MailboxItem {
  const data = new Uint8Array(10_000 - (kind === 'file' ? 4096 : 512));
  return item(from, from + 1, { kind, name: Uint8Array.of(name), data });
}
const units = (kind: MailboxItem['kind'], count: number, name = 1) =>
  Array.from({ length: count }, (_, from) => unit(kind, from, name));

type Held = MailboxItem & { pool: number; account: Uint8Array; endMs: number };

for (const seed of [1, 2, 3]) {
  t.test(`[BOX-2] random requests give what a list of items would (seed ${seed})`, async (t) => {
    const namespace = await testStore(t);
    let state = seed;
    const below = (end: number) => {
      state = (state * 48_271) % 2_147_483_647;
      return state % end;
    };
    const anyRange = () => {
      const [kind, name, from] = [KINDS[below(4)]!, Uint8Array.of(below(2)), below(8)];
      return { kind, name, from, to: from + 1 + below(5) };
    };
    let held: Held[] = [];
    const off = new Set<number>();
    const sees = (user: number, pool: number) =>
      held.filter(
        (it) => it.pool === pool && [it.reader?.[0] ?? user, it.account[0]].includes(user),
      );
    /** What user 2 knows of pool 100 from listings with a cursor, with the content at each version. */
    const known = {
      cursor: undefined as Uint8Array | undefined,
      streams: new Map<string, MailboxStream>(),
    };
    const contents = new Map<string, string>();
    const faults: string[] = [];
    const expect = (what: string, found: unknown, wanted: unknown) => {
      if (JSON.stringify(found) !== JSON.stringify(wanted))
        faults.push(`${what}: ${found} / ${wanted}`);
    };

    for (let step = 0; step < 400 && faults.length === 0; step += 1) {
      const [user, pool, action] = [1 + below(3), 100 + below(2), below(40)];
      const asker = as(user, pool);
      const before = JSON.stringify(held.filter((it) => it.pool === 100));
      namespace.woken.clear();
      if (action < 24) {
        const items = Array.from({ length: 1 + below(3) }, (_, place) => {
          const range = anyRange();
          const data = Uint8Array.of(step >> 8, step & 255, place);
          return {
            ...range,
            data,
            lifeMs: 1 + below(300),
            ...(range.name[0] && { reader: id(3) }),
          };
        });
        const status = await namespace.store.put(asker, items).then(
          () => 200,
          ({ status }) => status,
        );
        expect('put', status, off.has(pool) ? 409 : 200);
        for (const put of off.has(pool) ? [] : items) {
          const added = { ...put, pool, account: id(user), endMs: namespace.nowMs + put.lifeMs };
          const isWithin = (it: Held) =>
            it.pool === pool &&
            nameOf(it) === nameOf(added) &&
            it.from >= put.from &&
            it.to <= put.to;
          held = [...held.filter((it) => !isWithin(it)), added];
        }
      } else if (action < 31) {
        const named = { account: id(user === 1 ? 1 + below(3) : user), ...anyRange() };
        await namespace.store.drop(asker, [named, named]);
        const hit = sees(user, pool).filter(
          (it) => nameOf(it) === nameOf(named) && it.from < named.to && it.to > named.from,
        );
        held = held.filter((it) => !hit.includes(it));
      } else if (action < 36) {
        namespace.nowMs += below(30);
        await namespace.store.sweep();
        held = held.filter(({ endMs }) => endMs > namespace.nowMs);
      } else if (action < 39) {
        const on = off.delete(pool) || below(5) > 0 ? 1 : 0;
        await namespace.store.switch(as(1, pool), { v: 1, on, setting });
        if (!on) off.add(pool);
        held = held.filter((it) => !off.has(it.pool));
      } else {
        await namespace.restart();
        if (known.cursor)
          expect('a former cursor', namespace.store.hasChanged(as(2), known.cursor), true);
      }

      const hasChanged = before !== JSON.stringify(held.filter((it) => it.pool === 100));
      if (hasChanged) expect('the cursor', namespace.store.hasChanged(as(2), known.cursor), true);
      const look = await namespace.store.list(as(2), known.cursor);
      if (hasChanged) expect('woken', namespace.woken.has(100), true);
      known.cursor = look.cursor;
      if (look.whole) known.streams.clear();
      for (const stream of look.streams) known.streams.set(nameOf(stream), stream);
      const wanted = [...Map.groupBy(sees(2, 100), nameOf)].map(([name, items]) => {
        const content = JSON.stringify(items.map(({ data }) => data.join()).sort());
        const version = `${name} ${known.streams.get(name)?.version}`;
        expect('one content for each version', contents.get(version) ?? content, content);
        contents.set(version, content);
        return `${name}: ${mergeRanges(items.map(({ from, to }) => [from, to])).join(' ')}`;
      });
      expect('look', [...known.streams.values()].map(textOf).sort(), wanted.sort());

      const parts = [0, 1, 2].map(() => ({ account: id(1 + below(3)), ...anyRange() }));
      const read = parts.flatMap((named, place) =>
        sees(user, pool)
          .filter((it) => nameOf(it) === nameOf(named) && it.from < named.to && it.to > named.from)
          .sort((a, b) => a.from - b.from || a.to - b.to)
          .map(({ from, to, data }) => [place, from, to, ...data]),
      );
      const { items } = await namespace.store.read(asker, parts);
      expect(
        'read',
        items.map(([place, from, to, data]) => [place, from, to, ...data]),
        read,
      );
    }
    t.same(faults, []);
    t.ok(contents.size > 50, 'streams have changed often');
    await namespace.restart();
    t.equal(namespace.store.catalog.all.total.items, held.length);
    t.equal(namespace.blocks().length, held.filter(({ kind }) => kind === 'file').length);
  });
}

t.test('[BOX-3] an item ends after its life, at most 30 days, or 61 for a key', async (t) => {
  const namespace = await testStore(t);
  const lifeMs = 100 * DAY_MS;
  await namespace.store.put(as(1), [item(0, 1, { lifeMs }), item(0, 1, { lifeMs, kind: 'key' })]);
  const countAt = async (nowMs: number) => {
    namespace.nowMs = nowMs;
    return (await namespace.listed()).length;
  };
  const counts = [];
  for (const days of [30, 61])
    counts.push(await countAt(days * DAY_MS - 1), await countAt(days * DAY_MS));
  t.same(counts, [2, 1, 1, 0]);
  t.equal(namespace.store.catalog.namespaces.size, 0, 'neither that nor a look leaves a box');
});

t.test('[BOX-3] an account loses files first, keys last, and the oldest first', async (t) => {
  const namespace = await testStore(t, { accountBytes: 50_000 });
  for (const put of [unit('key', 0), unit('records', 7), unit('records', 3), unit('file', 0)])
    await namespace.store.put(as(1), [put]);
  await namespace.restart();
  await namespace.store.put(as(1, 101), units('status', 2));
  t.same(await namespace.listed(), ['1 key 1: 0,1', '1 records 1: 3,4 7,8']);
  t.same(namespace.blocks(), []);
  await namespace.store.put(as(1, 101), [unit('status', 2)]);
  t.same(await namespace.listed(), ['1 key 1: 0,1', '1 records 1: 3,4']);
  await namespace.store.put(as(1, 101), units('status', 4, 2));
  t.same(
    [await namespace.listed(), await namespace.listed(101)],
    [['1 key 1: 0,1'], ['1 status 2: 0,4']],
  );
});

for (const [name, quotas, pool] of [
  ['a box', { namespaceBytes: 100_000 }, 100],
  ['the disk', { diskBytes: 100_000 }, 101],
  ['the items of a box', { namespaceItems: 10 }, 100],
  ['all items', { items: 10 }, 101],
] as const) {
  t.test(`[BOX-3] the quota for ${name} evicts from whoever is over their share`, async (t) => {
    const namespace = await testStore(t, quotas);
    const all = async () =>
      [...new Set([...(await namespace.listed()), ...(await namespace.listed(pool))])].sort();
    await namespace.store.put(as(1), units('file', 2));
    await namespace.store.put(as(2), units('records', 8));
    await namespace.store.put(as(3, pool), units('records', 2));
    t.same(await all(), ['1 file 1: 0,2', '2 records 1: 2,8', '3 records 1: 0,2']);
    await namespace.store.put(as(2), units('records', 6, 2));
    t.same(await all(), ['1 file 1: 0,2', '2 records 2: 0,6', '3 records 1: 0,2']);
    const before = await all();
    await t.rejects(namespace.store.put(as(3, pool), [unit('file', 0)]), /is full/, 'no records');
    await t.rejects(namespace.store.put(as(1), [unit('file', 2)]), /is full/, 'nor its own start');
    await t.rejects(namespace.store.put(as(2), units('key', 7)), /is full/, 'nor small accounts');
    t.same([await all(), namespace.blocks().length], [before, 2], 'a refused put evicts nothing');
    await namespace.store.put(as(1), [unit('file', 0, 2)]);
    t.same((await all()).slice(0, 2), ['1 file 1: 1,2', '1 file 2: 0,1']);
  });
}

t.test('[BOX-3] streams are shared out too, and the largest listing fits', async (t) => {
  const namespace = await testStore(t, { namespaceStreams: 4 });
  await namespace.store.put(as(1), units('records', 9));
  for (const name of [1, 2, 3, 4, 5]) await namespace.store.put(as(2), units('records', 2, name));
  await namespace.store.put(as(3), [unit('key', 0)]);
  const kept = ['1 records 1: 0,9', '2 records 4: 0,2', '2 records 5: 0,2', '3 key 1: 0,1'];
  t.same(await namespace.listed(), kept);

  const gaps = (start: number) =>
    Array.from({ length: 200 }, (_, n) => item(start + 2 * n, start + 2 * n + 1));
  for (const start of [0, 400]) await namespace.store.put(as(1, 101), gaps(start));
  const [{ ranges } = { ranges: [] }] = (await namespace.store.list(as(1, 101))).streams;
  t.same([ranges.length, ranges.at(-1)], [256, [798, 799]]);

  const large = Number.MAX_SAFE_INTEGER;
  const name = new Uint8Array(MAILBOX_NAME_BYTES_MAX);
  // Three bytes are the longest head of a list of ranges.
  const stream =
    3 + encodeCbor({ account: id(1), kind: 'records', name, ranges: [], version: large }).length;
  const bytes =
    COUNTS_MAX.namespaceStreams * stream +
    COUNTS_MAX.namespaceItems * encodeCbor([large, large]).length;
  t.ok(bytes + 2048 < MAILBOX_ANSWER_BYTES_MAX, `${bytes} bytes, and the switch`);
});

t.test(
  'files without a row and rows without a file are dropped, and a damaged database is rebuilt',
  async (t) => {
    const namespace = await testStore(t);
    const path = (name = '') => join(namespace.dataDir, 'blocks', name);
    await namespace.store.put(as(1), [...units('file', 3), item(0, 1)]);
    const [missing, cut] = namespace.blocks();
    await namespace.restart(() => {
      rmSync(path(missing));
      for (const name of [cut, '17.block', 'notes.txt']) writeFileSync(path(name), 'x');
    });
    t.equal(namespace.store.catalog.all.total.items, 3);
    const { items, more } = await namespace.store.read(as(1), [part(1, { kind: 'file' })]);
    t.same(
      [items.length, more, namespace.store.catalog.all.total.items, namespace.blocks().length],
      [1, 0, 2, 2],
    );
    const before = [await namespace.listed(), namespace.blocks()];
    await namespace.restart(() =>
      writeFileSync(join(namespace.dataDir, 'mailbox.leveldb', 'CURRENT'), 'x'),
    );
    t.same([await namespace.listed(), namespace.blocks()], before);
  },
);

t.test('the space of deleted items is freed without further requests', async (t) => {
  const namespace = await testStore(t);
  const data = new Uint8Array(300_000);
  for (let from = 0; from < 220; from += 1)
    await namespace.store.put(as(1), [item(from, from + 1, { data })]);
  const dir = join(namespace.dataDir, 'mailbox.leveldb');
  const onDisk = () =>
    readdirSync(dir).reduce(
      (sum, name) => sum + (statSync(join(dir, name), { throwIfNoEntry: false })?.size ?? 0),
      0,
    );
  t.ok(onDisk() > 66e6);
  await namespace.store.drop(as(1), [part(1)]);
  await namespace.store.sweep();
  t.ok(onDisk() < 1e6, `${onDisk()} bytes`);
});

t.test('[BOX-3] an item that has ended leaves the files within a minute', async (t) => {
  const namespace = await testStore(t);
  const dir = join(namespace.dataDir, 'mailbox.leveldb');
  const words = ['dropped', 'replaced', 'expired', 'restarted', 'kept'].map(
    (it) => `the ${it} one`,
  );
  const put = (pool: number, at: number, lifeMs = DAY_MS) =>
    namespace.store.put(as(1, pool), [item(0, 1, { data: Buffer.from(words[at] ?? ''), lifeMs })]);
  const onDiskLater = async () => {
    namespace.nowMs += ERASE_EVERY_MS;
    await namespace.store.sweep();
    await namespace.store.close();
    const files = readdirSync(dir).map((name) => readFileSync(join(dir, name)));
    await namespace.restart();
    return words.filter((word) => files.some((file) => file.includes(word)));
  };
  // This ends the erasing of everything, with which a store begins.
  namespace.nowMs += ERASE_EVERY_MS;
  await namespace.store.sweep();
  await Promise.all([put(101, 0), put(100, 1), put(102, 2, 1000), put(103, 3)]);
  await namespace.store.drop(as(1, 101), [part(1)]);
  await put(100, 4);
  t.same(await onDiskLater(), words.slice(3));
  await namespace.store.drop(as(1, 103), [part(1)]);
  await namespace.restart();
  t.same(await onDiskLater(), words.slice(4));
});

t.test('[BOX-2] a switch to off also stops a file that is being written', async (t) => {
  const namespace = await testStore(t);
  const refused = t.rejects(
    namespace.store.put(as(2), units('file', 3)),
    /switched the mailbox off/,
  );
  await namespace.store.switch(as(1), { v: 1, on: 0, setting });
  await refused;
  t.same([await namespace.listed(), namespace.blocks()], [[], []]);
});

t.test('[STBY-9] drops are bounded and expire, and no dropped item is adopted', async (t) => {
  const namespace = await testStore(t);
  const rows = async (table: 'g' | 'i') => {
    const { from, to } = rowRange(table);
    return (await namespace.store.replica.page(from, to)).keys;
  };
  await namespace.store.put(as(1), [
    item(1000, 1001),
    item(0, 1, { kind: 'key', lifeMs: 61 * DAY_MS }),
  ]);
  const offered = await namespace.store.replica.rowsOf(await rows('i'));
  const wanted = async () => (await namespace.store.adopt(offered, () => false)).wanted.length;
  await namespace.store.replica.prune(await rows('i'));
  await namespace.restart();
  namespace.nowMs += 1000;
  t.equal(await wanted(), 2);
  await namespace.store.drop(as(1), [part(1, { kind: 'key' })]);
  t.equal(await wanted(), 1);
  for (let from = 0; from < 300; from += 1)
    await namespace.store.drop(as(1), [part(1, { from, to: from + 1 })]);
  await namespace.restart();
  t.same([(await rows('g')).length, await wanted()], [258, 0], 'too many drops stop the handover');
  t.equal((await namespace.store.adopt(offered, () => true)).wanted.length, 1, 'but no repair');
  namespace.nowMs += 61 * DAY_MS;
  await namespace.store.sweep();
  t.same([await rows('g'), await wanted()], [[], 0]);
});

t.test('[STBY-8] no drop ends what a mailbox of 0.5.0 has stored after it', async (t) => {
  const namespace = await testStore(t);
  await namespace.store.drop(as(1), [part(1)]);
  const row = { ...rowOf(as(1), item(0, 1), 7, 0), order: 1, isUnordered: true };
  await namespace.store.replica.commit([
    { key: itemKey(row.pool, row), payload: encodeItem(row) },
    { key: dataKey(row.pool, row.id), payload: row.data },
  ]);
  await namespace.restart();
  t.equal((await namespace.store.read(as(1), [part(1)])).items.length, 1);
});
