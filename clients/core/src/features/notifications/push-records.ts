// The newest `push` record of each device in a pool: where it can be woken, and what its person wants to be told of.

import { equalBytes, type SecondBodies, toHex } from '@rockpool/protocol';
import type { HeldRecord } from '../../records/logs/device-log.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import { compareKeys, keyOf, type TimelineKey } from '../../records/timeline.ts';

export type PushRecord = SecondBodies['push'] & { readonly key: TimelineKey };

export class PushRecords {
  /** By device (hex). */
  readonly #records = new Map<string, PushRecord>();

  /** Reads a record of any kind. */
  add(record: HeldRecord): void {
    const body = record.header.kind === 'push' ? secondBodyOf(record) : undefined;
    if (body?.kind !== 'push') return;
    const device = toHex(record.header.device);
    const key = keyOf(record);
    const before = this.#records.get(device);
    if (before === undefined || compareKeys(before.key, key) < 0)
      this.#records.set(device, { ...body, key });
  }

  get isEmpty(): boolean {
    return this.#records.size === 0;
  }

  of(device: string): PushRecord | undefined {
    return this.#records.get(device);
  }

  /** Among the devices (hex) of one person, the record with the newest wishes that the nodes of `record` can open. */
  wishes(record: PushRecord, devices: Iterable<string>): PushRecord {
    let newest = record;
    for (const device of devices) {
      const other = this.#records.get(device);
      if (other === undefined || !equalBytes(other.service, record.service)) continue;
      if ((other.version - newest.version || compareKeys(other.key, newest.key)) > 0)
        newest = other;
    }
    return newest;
  }
}
