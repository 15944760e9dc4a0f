import { MemoryStore } from '@rockpool/client-core';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { sha256 } from '../src/features/shared-folders/blocks.ts';
import { Folder } from '../src/features/shared-folders/folder.ts';
import { countsOf } from '../src/features/shared-folders/folder-facts.ts';
import { ledgerMaps } from '../src/features/shared-folders/ledger-maps.ts';
import { Rows } from '../src/features/shared-folders/rows.ts';
import { type TestDevice, TIMING } from './kit/folder-devices.ts';
import { holds, networkFor, pair } from './kit/folder-pair.ts';
import { Dice } from './kit/folder-run.ts';

const nothing = async () => {};

t.test('a stored map is a sorted map, across saves and restarts', async (t) => {
  const [store, dice, model] = [new MemoryStore(), new Dice(1), new Map<string, number>()];
  const open = () => {
    const rows = new Rows(store, 'folder');
    return { rows, map: ledgerMaps(rows).below };
  };
  // Long keys make a deep tree of few entries.
  const keyOf = (number: number) => `${number}/`.padEnd(number % 5 === 0 ? 3_000 : 200, 'x');
  let { rows, map } = open();
  const restart = async () => {
    map.flush();
    await rows.write(nothing);
    ({ rows, map } = open());
  };
  const wrong = [];
  for (const deletedOfTen of [1, 9, 3, 10, 2]) {
    for (let step = 0; step < 3_000; step++) {
      const key = keyOf(dice.below(1_000));
      if (map.get(key) !== model.get(key)) wrong.push(key);
      const isDeleted = dice.below(10) < deletedOfTen;
      for (const it of [map, model]) isDeleted ? it.delete(key) : it.set(key, step);
      if (step % 50 === 0) map.dropCache();
      if (step % 130 === 0) await restart();
    }
    const sorted = [...model].sort(([a], [b]) => (a < b ? -1 : 1));
    for (const prefix of ['', '1', '25', '999/', 'z']) {
      const expected = sorted.filter(([key]) => key.startsWith(prefix));
      if (JSON.stringify([...map.entries(prefix)]) !== JSON.stringify(expected)) wrong.push(prefix);
    }
  }
  t.strictSame(wrong, []);
  for (const key of model.keys()) map.delete(key);
  await restart();
  t.equal(store.rows.size, 2, 'only the root and the version are left');
});

/** Counts the bytes that go from and to the device's store from now on. */
function meter({ store }: TestDevice) {
  const bytes = { read: 0, written: 0 };
  const { getSync, list, write } = MemoryStore.prototype;
  const sum = (rows: readonly (readonly [string, Uint8Array | undefined])[]) =>
    rows.reduce((all, [, row]) => all + (row?.length ?? 0), 0);
  store.getSync = (key) => {
    const row = getSync.call(store, key);
    bytes.read += row?.length ?? 0;
    return row;
  };
  store.list = async (prefix) => {
    const rows = await list.call(store, prefix);
    bytes.read += sum(rows);
    return rows;
  };
  store.write = (rows) => {
    bytes.written += sum(rows);
    return write.call(store, rows);
  };
  return bytes;
}

t.test('[FOLD-31] opening a folder and changing a file use only a few rows', async (t) => {
  const a = await networkFor(t).add();
  for (let file = 0; file < 1_500; file++) a.write(`flat/${file}`, '');
  await a.join();
  const { settings, context } = a.folder;
  await until('it rests', () => context.ledger.counts.files === 1_500 && !a.folder.isBusy);
  const all = [...a.store.rows.values()].reduce((sum, row) => sum + row.length, 0);
  t.ok(all > 600_000, `${all} bytes are stored`);

  const opening = meter(a);
  const second = await Folder.open(settings, {
    store: a.store,
    tree: context.tree,
    timing: TIMING,
  });
  t.match(countsOf(second), { files: 1_500, neededFiles: 0 });
  await second.close();
  t.ok(opening.read < 5_000, `opening reads ${opening.read} bytes`);

  const changing = meter(a);
  a.write('flat/700', 'new');
  await until('it is stored', () => context.ledger.counts.bytes === 3 && !a.folder.isBusy);
  t.ok(changing.read > 8_000, 'no page was in memory at rest');
  t.ok(changing.read < 40_000, `a change reads ${changing.read} bytes`);
  t.ok(changing.written < 20_000, `a change writes ${changing.written} bytes`);
});

t.test('[FOLD-31] the rows of version 1 become maps in one write', async (t) => {
  const files = { one: '1', in: '/', 'in/two': '2', 'in/twin': '2' };
  const { network, a, b } = await pair(t, { one: '1', 'in/two': '2', 'in/twin': '2' });
  const prefix = `shared-folder/${b.folder.settings.id}/`;
  const summaryOf = ({ folder: { context } }: TestDevice) => {
    const { index, counts, batches } = context.ledger;
    const versions = Array.from(index.paths(), (path) => index.versions(path));
    return { held: [...context.ledger.allHeld()], versions, counts, ids: batches.ids().toSorted() };
  };
  const before = summaryOf(b);
  await b.stop();
  const keysOf = async (kind: string) => (await b.store.list(prefix + kind)).map(([key]) => key);
  const json = (value: unknown) => Buffer.from(JSON.stringify(value));
  const ofVersion2 = (await Promise.all(['i/', 'c/', 'totals'].map(keysOf))).flat();
  await b.store.write([
    ...ofVersion2.map((key) => [key, undefined] as const),
    ...before.held.map((it) => [`${prefix}h/${sha256(Buffer.from(it[0]))}`, json(it)] as const),
    [`${prefix}version`, json({ v: 1 })],
  ]);
  const version1 = await b.store.list(prefix);

  await b.store.write([[`${prefix}h/0`, json(['one', { kind: 'file' }])]]);
  await t.rejects(b.start(), { code: 'AGENT_STORE_DAMAGED' });
  await b.store.write([[`${prefix}h/0`, undefined]]);
  b.isStoreFull = true;
  await b.start();
  await until('the write fails', () => !b.isRunning);
  await b.stop();
  t.same(await b.store.list(prefix), version1);

  b.isStoreFull = false;
  for (const _ of ['migrates', 'reads the maps']) {
    await b.start();
    await until('it rests', () => !b.folder.isBusy);
    t.strictSame(summaryOf(b), before);
    t.same(await keysOf('h/'), []);
  }
  a.write('three', '3');
  network.connect(a, b);
  await t.resolves(holds(b, { ...files, three: '3' }));
});

t.test('[FOLD-31] a folder that lacks a page stops, and stores nothing more', async (t) => {
  const a = await networkFor(t).add();
  for (let file = 0; file < 60; file++) a.write(`${file}`, '');
  await a.join();
  await until('it rests', () => a.folder.context.ledger.counts.files === 60 && !a.folder.isBusy);
  const prefix = `shared-folder/${a.folder.settings.id}/`;
  await a.stop();
  await a.store.write([[`${prefix}i/held/1`, undefined]]);
  const before = await a.store.list(prefix);
  await a.start();
  await until('it stops', () => a.state === 'failed');
  a.folder.context.ledger.rows.put('any', Uint8Array.of(1));
  await t.rejects(a.folder.context.save(), { code: 'AGENT_STORE_DAMAGED' });
  t.same(await a.store.list(prefix), before);
});
