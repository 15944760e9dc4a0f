// Stores two timestamps for each pool: when this device found that the pool has no backup, and since when the device
// has been waiting for a backup key.

import { encodeCbor, map, oneOf, uint } from '@rockpool/protocol';
import type { OpenPool } from '../../pool/open-pool.ts';
import { decoded } from '../forms.ts';

const ROW_NAMES = { foundEmpty: 'backup', lackedKey: 'backupKey' } as const;
type Moment = keyof typeof ROW_NAMES;

const rowSchema = map({ v: oneOf(1), ms: uint() });
const keyOf = ({ id }: OpenPool, moment: Moment) => `mailboxLeft/${id}/${ROW_NAMES[moment]}`;

/** Returns undefined if the timestamp is not stored. */
export async function msSince(openPool: OpenPool, moment: Moment): Promise<number | undefined> {
  const row = decoded(await openPool.deps.platform.store.get(keyOf(openPool, moment)), rowSchema);
  return row && Math.abs(openPool.deps.session.nowMs() - row.ms);
}

export function storeTimestamp(openPool: OpenPool, moment: Moment, isTracked = true): void {
  const row = { v: 1, ms: Math.floor(openPool.deps.session.nowMs()) };
  openPool.deps.writer.putUnawaited(
    keyOf(openPool, moment),
    isTracked ? encodeCbor(row) : undefined,
  );
}
