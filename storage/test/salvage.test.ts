import {
  cpSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import {
  decodeStoredValue,
  encodeStoredValue,
  type FailWith,
  openLevelStore,
  repairDatabase,
} from '../src/index.ts';

const failWith: FailWith = (code, detail) => new Error(`${code}: ${detail}`);
const repair = (dir: string) => repairDatabase(dir, { checksTables: true, failWith });
const ALL = { from: Uint8Array.of(0), to: Uint8Array.of(255) };
const ROWS = 600;
const keyOf = (at: number) => Buffer.from(`row ${String((at * 7919) % ROWS).padStart(4, '0')}`);

/** Two tables and a log, in which later rows replace or delete earlier ones. */
async function write(dir: string): Promise<Map<string, string>> {
  const rows = new Map<string, string>();
  for (const every of [1, 3, 7]) {
    const store = await openLevelStore(dir, failWith);
    for (let first = 0; first < ROWS; first += 20) {
      const batch = [];
      for (let at = first; at < first + 20; at += every) {
        const [key, text] = [keyOf(at), `${every} `.repeat(at % 50 === 0 ? 20_000 : 40)];
        const isDeleted = every > 1 && at % 4 === 0;
        batch.push({ key, value: isDeleted ? null : encodeStoredValue(key, Buffer.from(text)) });
        if (isDeleted) rows.delete(String(key));
        else rows.set(String(key), text);
      }
      await store.write(batch);
    }
    await store.close();
  }
  return rows;
}

async function differences(dir: string, rows: Map<string, string>): Promise<number> {
  const store = await openLevelStore(dir, failWith);
  await store.verify();
  const [cursor, found] = [store.cursor(ALL), new Map<string, string>()];
  for (let some = await cursor.next(ROWS); some.length > 0; some = await cursor.next(ROWS))
    for (const [key, value] of some) {
      const read = decodeStoredValue(key, value);
      if (!read.ok) throw new Error('a damaged row is left');
      found.set(String(Buffer.from(key)), String(Buffer.from(read.payload)));
    }
  await cursor.close();
  await store.close();
  return [...new Set([...rows.keys(), ...found.keys()])].filter(
    (key) => rows.get(key) !== found.get(key),
  ).length;
}

t.test('a flipped bit costs few rows, and no loss goes untold', async (t) => {
  const root = t.testdir();
  const [whole, dir] = [join(root, 'whole'), join(root, 'copy')];
  const rows = await write(whole);
  t.equal(await repair(whole), undefined);
  const names = readdirSync(whole).filter((name) => /ldb|\d\.log|MANIFEST|CURRENT/.test(name));
  t.equal(names.length, 5);
  let state = (Number(process.env['TEST_SEED'] ?? 1) % 2_147_483_646) + 1;
  const below = (end: number) => {
    state = (state * 48_271) % 2_147_483_647;
    return state % end;
  };
  const faults: string[] = [];
  for (let round = 0; round < 40; round += 1) {
    rmSync(dir, { recursive: true, force: true });
    cpSync(whole, dir, { recursive: true });
    const name = names[round % names.length]!;
    const file = readFileSync(join(dir, name));
    // The last write of a log looks like one that a crash has cut short. A table has its index at the end.
    const at = name.endsWith('.log')
      ? below(file.length - 1000)
      : file.length - 1 - below(round % 2 ? file.length : Math.min(file.length, 100));
    writeFileSync(join(dir, name), file.with(at, file[at]! ^ (1 << below(8))));
    const [lost, wrong] = [await repair(dir), await differences(dir, rows)];
    if (wrong > (lost ? 64 : 0))
      faults.push(`${name} at ${at - file.length}: ${lost} gaps, ${wrong} wrong rows`);
  }
  t.same(faults, []);
});

t.test('what a crash leaves is no damage', async (t) => {
  const dir = join(t.testdir(), 'db');
  t.equal(await repair(dir), undefined);
  await write(dir);
  const log = join(dir, readdirSync(dir).find((name) => name.endsWith('.log'))!);
  truncateSync(log, statSync(log).size - 5);
  writeFileSync(join(dir, '000099.ldb'), 'an unfinished table');
  t.equal(await repair(dir), undefined);
});

t.test('a database that is open is left alone', async (t) => {
  const dir = join(t.testdir(), 'db');
  const store = await openLevelStore(dir, failWith);
  writeFileSync(join(dir, 'CURRENT'), 'x');
  await t.rejects(repair(dir), /STORE_IN_USE/);
  await store.close();
});
