// Reads the person's notification settings for one pool, and the newest `push` record of each device in that pool. A
// `push` record says where the device can be woken, and which notifications its person wants.

import type { SecondBodies } from '@rockpool/protocol';
import { equalBytes, toHex } from '@rockpool/protocol';
import {
  type NotifyLevel,
  notifyLevelSchema,
  type QuietHours,
  quietHoursSchema,
} from '@rockpool/protocol/push';
import type { SharedValues } from '../../identity/values/shared-values.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import type { StoredRecord } from '../../records/logs/device-log.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import type { NewestRecords } from '../../records/readers.ts';
import type { TimelineKey } from '../../records/timeline.ts';
import { compareKeys, keyOf } from '../../records/timeline.ts';

export type PushRecord = SecondBodies['push'] & { readonly key: TimelineKey };

export interface NotifiedPool {
  readonly openPool: OpenPool;
  readonly records: PushRecords;
}

export class PushRecords {
  /** The keys are device ids in hex. */
  readonly #targets: NewestRecords<PushRecord>;

  constructor(openPool: OpenPool) {
    this.#targets = openPool.newestRecords({ read: pushRecordIn });
  }

  get size(): number {
    return this.#targets.size;
  }

  of(device: string): PushRecord | undefined {
    return this.#targets.of(device);
  }
}

export function pushRecordIn(record: StoredRecord): readonly [string, PushRecord] | undefined {
  const body = record.header.kind === 'push' ? secondBodyOf(record) : undefined;
  if (body?.kind !== 'push') return undefined;
  return [toHex(record.header.device), { ...body, key: keyOf(record) }];
}

/**
 * Returns the record with the newest notification settings among `all`, the records of one person's devices. Settings
 * are encrypted for the nodes, so only records with the same `service` key as `record` count.
 */
export function withNewestSettings(record: PushRecord, all: readonly PushRecord[]): PushRecord {
  return all
    .filter(({ service }) => equalBytes(service, record.service))
    .reduce((a, b) => ((b.version - a.version || compareKeys(b.key, a.key)) > 0 ? b : a), record);
}

export function quietHoursOf(values: SharedValues): QuietHours | undefined {
  return values.get('quiet', 'hours', quietHoursSchema);
}

/** Returns undefined unless the person has chosen a level for this pool. */
export function notifyLevelOf({ values, id }: OpenPool): NotifyLevel | undefined {
  return values.shared.get('notify', id, notifyLevelSchema);
}

/** Returns the newest version among the notification settings that the person has made in this pool itself. */
export function poolSettingsVersionOf({ values: { shared }, id }: OpenPool): number {
  const ignored = shared.keys('ignored').filter((key) => key.startsWith(id));
  return Math.max(
    shared.version('notify', id),
    ...ignored.map((key) => shared.version('ignored', key)),
  );
}

/**
 * Returns the newest version among the pool's notification level, the quiet hours and the ignored people. Those of all
 * pools count, because blocking a person applies in every pool.
 */
export function notifySettingsVersionOf({ values: { shared }, id }: OpenPool): number {
  return Math.max(
    shared.version('notify', id),
    shared.version('quiet', 'hours'),
    ...shared.keys('ignored').map((key) => shared.version('ignored', key)),
  );
}
