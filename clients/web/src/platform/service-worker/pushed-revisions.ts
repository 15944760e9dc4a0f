// Removes a pool's stored screen when a push deletes or edits a message. The screen may show that message, and the next
// start draws it before any engine has read the push (docs/internals/sleeping-pools.md#the-first-screen).

import { type Id, SUMMARY_ROWS } from '@rockpool/client-core';
import { decodeAnyRecord, type WireRecord } from '@rockpool/protocol';
import { openDatabase } from '../adapters/database.ts';

/**
 * Returns true if a record deletes or edits a message. The records are not verified, because a forged record only makes
 * the next start go without the stored screen.
 */
export function hasEditOrDeletion(records: readonly WireRecord[]): boolean {
  return records.some(({ record }) => {
    const decoded = decodeAnyRecord(record);
    return decoded.ok && ['retract', 'edit'].includes(decoded.value.header.kind);
  });
}

/** Normally only the engine's tab writes to the store. This is safe anyway, because a missing summary is rebuilt. */
export async function removeSummary(poolId: Id): Promise<void> {
  const database = await openDatabase();
  await database
    .run((open) => open.delete('rows', SUMMARY_ROWS + poolId))
    .finally(() => database.close());
}
