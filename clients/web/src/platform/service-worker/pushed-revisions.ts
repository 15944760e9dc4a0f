// A push may delete or edit a message that is on its pool's stored screen, which the next start draws before any engine has
// read the push (docs/internals/sleeping-pools.md#the-first-screen).

import { type Id, SUMMARY_ROWS } from '@rockpool/client-core';
import { decodeAnyRecord, type WireRecord } from '@rockpool/protocol';
import { openDatabase } from '../adapters/database.ts';

/** The records are not verified, so a false one costs the next start its screen, and no more. */
export function hasRevision(records: readonly WireRecord[]): boolean {
  return records.some(({ record }) => {
    const decoded = decodeAnyRecord(record);
    return decoded.ok && ['retract', 'edit'].includes(decoded.value.header.kind);
  });
}

/** This needs no ownership of the store, because a summary that is missing is made again. */
export async function removeSummary(poolId: Id): Promise<void> {
  const database = await openDatabase();
  await database
    .run((open) => open.delete('rows', SUMMARY_ROWS + poolId))
    .finally(() => database.close());
}
