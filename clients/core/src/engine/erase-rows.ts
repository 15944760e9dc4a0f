// Erases the rows of a closed pool in small batches. An `erasing` row is stored first and removed last, and a pool with
// that row is not opened, because a partly erased log must never be taken for the whole log.

import {
  type Bytes,
  decodeAnyRecord,
  decodeCbor,
  encodeCbor,
  map,
  oneOf,
  type Ref,
  type WireRecord,
  wireRecordSchema,
} from '@rockpool/protocol';
import { kindPropertiesOf } from '@rockpool/protocol/conversation';
import type { StorePort } from '../base/ports.ts';
import { logKeys, poolPrefixes, positionIn, rowKeys } from '../base/store/row-keys.ts';
import type { RowWriter } from '../base/store/row-writer.ts';
import { entryId } from '../records/logs/entry-id.ts';

interface Deps {
  readonly platform: { readonly store: StorePort };
  readonly writer: RowWriter;
}

const PAGE_DIGITS = 3;
const PAGE_ROWS = 10 ** PAGE_DIGITS;
const ROW_BYTES_MAX = 64 * 1024;
const erasingRowSchema = map({ v: oneOf(1), keepsWhispers: oneOf(0, 1) });

/**
 * Stores the pool's `erasing` row. `whispers` lists the entries that must survive. If there are any, the second logs,
 * which contain them, are not deleted; only the bodies of their other records are.
 */
export async function beginErasing(deps: Deps, [, pool]: Ref, whispers: ReadonlySet<string>) {
  const { platform, writer } = deps;
  const { records, looseRecords } = logKeys(pool, 'second');
  const stripped: (readonly [string, Bytes])[] = [];
  for (const prefix of whispers.size > 0 ? [records, looseRecords] : []) {
    for (const [key, row] of await platform.store.list(prefix)) {
      const bare = whispers.has(entryId(...positionIn(key))) ? undefined : withoutBody(row);
      if (bare !== undefined) stripped.push([key, bare]);
    }
  }
  const mark = encodeCbor({ v: 1, keepsWhispers: whispers.size > 0 ? 1 : 0 });
  // The stripped records and the `erasing` row are written in one batch. That row ensures that the index is erased too,
  // and only a rebuilt index makes the device fetch the missing bodies if the person joins again.
  await Promise.all([
    ...stripped.map(([key, row]) => writer.erase(key, row)),
    writer.put(rowKeys.erasing(pool), mark),
  ]);
}

/** Returns undefined if the row stays as it is. */
function withoutBody(row: Bytes): Bytes | undefined {
  const wire = decodeCbor<WireRecord>(row, wireRecordSchema, ROW_BYTES_MAX);
  if (!wire.ok || wire.value.body === undefined) return undefined;
  const { record } = wire.value;
  const signed = decodeAnyRecord(record);
  const isNeeded = signed.ok && kindPropertiesOf(signed.value.header).isNeededForWhispers;
  return isNeeded ? undefined : encodeCbor({ record });
}

/** Does nothing unless erasing has begun. */
export async function finishErasing({ platform: { store }, writer }: Deps, [, pool]: Ref) {
  const row = await store.get(rowKeys.erasing(pool));
  if (row === undefined) return;
  const mark = decodeCbor(row, erasingRowSchema, ROW_BYTES_MAX);
  const prefixes = poolPrefixes(pool, mark.ok && mark.value.keepsWhispers === 1);
  const logs = (['first', 'second'] as const).map((log) => logKeys(pool, log).records);
  for (const prefix of prefixes) {
    const isLog = logs.includes(`${prefix}/`);
    for (const page of [...(isLog ? await pagesOfLogs(store, `${prefix}/`) : []), prefix]) {
      const keys = (await store.list(page)).map(([key]) => key);
      for (let at = 0; at < keys.length; at += PAGE_ROWS)
        await Promise.all(keys.slice(at, at + PAGE_ROWS).map((key) => writer.erase(key)));
    }
  }
  await writer.put(rowKeys.erasing(pool), undefined);
}

/** Returns key prefixes that each cover up to PAGE_ROWS records of a log, newest first, so no page is read twice. */
async function pagesOfLogs(store: StorePort, records: string): Promise<readonly string[]> {
  return ((await store.lastOfEach?.(records)) ?? []).flatMap(([key]) => {
    const digits = key.length - key.lastIndexOf('/') - 1 - PAGE_DIGITS;
    const last = Math.floor(positionIn(key)[1] / PAGE_ROWS);
    const log = key.slice(0, -digits - PAGE_DIGITS);
    return Array.from({ length: last + 1 }, (_, at) => log + `${last - at}`.padStart(digits, '0'));
  });
}
