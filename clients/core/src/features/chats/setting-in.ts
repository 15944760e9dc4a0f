// Reads one setting from a pool's records.

import type { OpenPool } from '../../pool/open-pool.ts';
import type { StoredRecord } from '../../records/logs/device-log.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';

/** Returns the record's author and value if the record is a setting with this key. */
export function settingIn({ authors }: OpenPool, record: StoredRecord, key: string) {
  const body = record.header.kind === 'setting' ? secondBodyOf(record) : undefined;
  if (body?.kind !== 'setting' || body.key !== key) return undefined;
  const author = authors.authorOf(record);
  return author === undefined ? undefined : ([author, body.value] as const);
}
