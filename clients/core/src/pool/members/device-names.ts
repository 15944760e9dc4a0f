// Names of devices, which each device writes for itself.

import { toHex } from '@rockpool/protocol';
import type { HeldRecord } from '../../records/logs/device-log.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import { compareKeys, keyOf, type TimelineKey } from '../../records/timeline.ts';

export class DeviceNames {
  readonly #renamed: (device: string) => void;
  /** By device (hex). */
  readonly #names = new Map<string, { readonly key: TimelineKey; readonly name: string }>();

  /** `renamed` is called with the id (hex) of a device whose name has changed. */
  constructor(renamed: (device: string) => void) {
    this.#renamed = renamed;
  }

  add(record: HeldRecord): void {
    const { header } = record;
    const body = header.kind === 'device' ? secondBodyOf(record) : undefined;
    if (body?.kind !== 'device') return;
    const device = toHex(header.device);
    const key = keyOf(record);
    const before = this.#names.get(device);
    if (before !== undefined && compareKeys(before.key, key) >= 0) return;
    this.#names.set(device, { key, name: body.name });
    if (before?.name !== body.name) this.#renamed(device);
  }

  of(device: string): string | undefined {
    return this.#names.get(device)?.name;
  }
}
