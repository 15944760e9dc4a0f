// Checks the files of a closed database, and rebuilds a damaged one from them. LevelDB must not open that: a flipped bit in a key hides
// other rows, and aborts the process in the next compaction. Its own repair keeps such keys. Formats: LevelDB's db/write_batch.cc and
// db/version_edit.cc.

import { existsSync } from 'node:fs';
import { readdir, readFile, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { openLevelStore, refuseIfInUse } from './level-store.ts';
import { readLogFile } from './log-file.ts';
import type { FailWith } from './store-failure.ts';
import { decodeStoredValue } from './stored-value.ts';
import { checkTable, readTable, VarintReader, type Version } from './table-file.ts';
import { syncDirectory } from './whole-file.ts';

const EDIT = { comparator: 1, log: 2, pointer: 5, deletedFile: 6, newFile: 7 } as const;
const BATCH_HEADER_BYTES = 12;
const UNREADABLE: readonly unknown[] = ['ENOENT', 'EIO'];

interface Files {
  readonly tables: readonly string[];
  readonly logs: readonly string[];
  readonly hasManifest: boolean;
}

/**
 * Resolves to undefined if the database is whole, and otherwise to the number of places at which rows were lost. Rows whose
 * deletion is among those come back. Without `checksTables` it reads only the logs and the manifest.
 */
export async function repairDatabase(
  dir: string,
  { checksTables, failWith }: { readonly checksTables: boolean; readonly failWith: FailWith },
): Promise<number | undefined> {
  const [fresh, former] = [`${dir}.new`, `${dir}.damaged`];
  if (existsSync(former) && existsSync(fresh)) await rename(fresh, dir);
  for (const leftover of [fresh, former]) await rm(leftover, { recursive: true, force: true });
  if (!existsSync(dir)) return undefined;
  await refuseIfInUse(dir, failWith);
  const files = await filesOf(dir);
  if (await isWhole(dir, files, checksTables)) return undefined;
  const lost = await copyRows(dir, files, fresh, failWith);
  await rename(dir, former);
  await rename(fresh, dir);
  await syncDirectory(dirname(dir));
  await rm(former, { recursive: true });
  return lost;
}

async function isWhole(dir: string, files: Files, checksTables: boolean): Promise<boolean> {
  // A first start may have ended before it wrote CURRENT.
  if (!files.hasManifest) return files.tables.length + files.logs.length === 0;
  for (const name of files.logs) if (readLogFile(await read(dir, name)).gaps > 0) return false;
  for (const name of checksTables ? files.tables : [])
    if (checkTable(await read(dir, name)) === 'damaged') return false;
  return true;
}

async function copyRows(dir: string, files: Files, to: string, failWith: FailWith) {
  const names = [...files.tables, ...files.logs];
  const idOf = (key: Uint8Array) => Buffer.from(key).toString('latin1');
  const newest = new Map<string, number>();
  let lost = 0;
  for (const name of names) {
    const { versions, gaps } = await versionsIn(dir, name);
    lost += gaps;
    for (const { key, sequence } of versions)
      newest.set(idOf(key), Math.max(sequence, newest.get(idOf(key)) ?? 0));
  }
  const store = await openLevelStore(to, failWith);
  try {
    for (const name of names) {
      const { versions } = await versionsIn(dir, name);
      await store.write(
        versions.filter((it) => it.value && newest.get(idOf(it.key)) === it.sequence),
      );
    }
  } finally {
    await store.close();
  }
  return lost;
}

async function versionsIn(dir: string, name: string) {
  const file = await read(dir, name);
  const { versions, gaps } = name.endsWith('.log') ? versionsInLog(file) : readTable(file);
  const sound = versions.filter(({ key, value }) => !value || decodeStoredValue(key, value).ok);
  return { versions: sound, gaps: gaps + versions.length - sound.length };
}

function versionsInLog(file: Buffer) {
  const { records, gaps } = readLogFile(file);
  const versions: Version[] = [];
  for (const batch of records) {
    const reader = new VarintReader(batch, BATCH_HEADER_BYTES, batch.length);
    for (let sequence = Number(batch.readBigUInt64LE()); reader.remaining > 0; sequence += 1) {
      const [isPut, key] = [reader.varint() === 1, reader.bytes(reader.varint())];
      versions.push({ key, sequence, value: isPut ? reader.bytes(reader.varint()) : null });
    }
  }
  return { versions, gaps };
}

/** Those in use. A crash leaves others, which may be incomplete. Without a manifest, all count. */
async function filesOf(dir: string): Promise<Files> {
  const names = await readdir(dir);
  const logs = names.filter((name) => /^\d+\.log$/.test(name));
  const current = /^(MANIFEST-\d+)\n$/.exec(String(await read(dir, 'CURRENT')))?.[1];
  const { records, gaps } = readLogFile(current ? await read(dir, current) : Buffer.of());
  const { tables, firstLog } = applyEdits(records);
  // A damaged last edit looks like one that a crash has cut short, but LevelDB has then removed the files that it replaces.
  const needed = firstLog ? [...tables, nameOf(firstLog, 'log')] : [];
  if (gaps > 0 || needed.length === 0 || needed.some((name) => !names.includes(name))) {
    const found = names.filter((name) => /^\d+\.ldb$/.test(name));
    return { tables: found, logs, hasManifest: false };
  }
  const used = logs.filter((name) => Number.parseInt(name, 10) >= firstLog);
  return { tables: [...tables], logs: used, hasManifest: true };
}

function applyEdits(records: readonly Buffer[]) {
  const tables = new Set<string>();
  let firstLog = 0;
  for (const record of records) {
    for (const reader = new VarintReader(record, 0, record.length); reader.remaining > 0; ) {
      const [tag, first] = [reader.varint(), reader.varint()];
      if (tag === EDIT.comparator) reader.skip(first);
      else if (tag === EDIT.log) firstLog = first;
      else if (tag === EDIT.pointer) reader.skip(reader.varint());
      else if (tag === EDIT.deletedFile) tables.delete(nameOf(reader.varint(), 'ldb'));
      else if (tag === EDIT.newFile) {
        tables.add(nameOf(reader.varint(), 'ldb'));
        // Its size, and its first and last key, follow.
        reader.varint();
        reader.skip(reader.varint());
        reader.skip(reader.varint());
      }
    }
  }
  return { tables, firstLog };
}

function nameOf(number: number, ending: string): string {
  return `${String(number).padStart(6, '0')}.${ending}`;
}

/** A file that is missing or unreadable counts as empty, which no whole table or manifest is. */
function read(dir: string, name: string): Promise<Buffer> {
  return readFile(join(dir, name)).catch((error: NodeJS.ErrnoException) => {
    if (!UNREADABLE.includes(error.code)) throw error;
    return Buffer.of();
  });
}
