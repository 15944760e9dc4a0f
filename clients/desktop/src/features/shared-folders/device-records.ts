// Stores what this device knows about the sync progress of a folder's other devices.

import type { Ledger } from './ledger.ts';
import { PROGRESS_SAVE_MS } from './limits.ts';
import { deviceSchema } from './row-schemas.ts';

const PREFIX = 'd/';

export interface Lacked {
  readonly files: number;
  readonly bytes: number;
}

/** Describes what another device lacked at a moment when that device had the same index as this device. */
export interface DeviceRecord extends Lacked {
  readonly atMs: number;
  /** This is the generation that this device had at `atMs`. */
  readonly generation: number;
  /** This is the last time at which the other device lacked nothing. */
  readonly inStepMs?: number | undefined;
}

export class DeviceRecords {
  readonly #ledger: Ledger;
  /** The map's keys are device ids in hex. */
  readonly #records = new Map<string, DeviceRecord>();
  readonly #stored = new Map<string, DeviceRecord>();

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
  }

  async load(): Promise<void> {
    for (const [device, record] of await this.#ledger.rows.listJson(PREFIX, deviceSchema)) {
      this.#records.set(device, record);
      this.#stored.set(device, record);
    }
  }

  /** Returns all records, oldest first. */
  all(): readonly (readonly [device: string, DeviceRecord])[] {
    return [...this.#records].sort(([, a], [, b]) => a.atMs - b.atMs);
  }

  track(device: string, { files, bytes }: Lacked, atMs: number): void {
    const inStepMs = files === 0 ? atMs : this.#records.get(device)?.inStepMs;
    const generation = this.#ledger.generation.number;
    this.#records.set(device, { files, bytes, atMs, generation, inStepMs });
    const stored = this.#stored.get(device);
    const isSame = stored?.files === files && stored.generation === generation;
    const pauseMs = isSame ? PROGRESS_SAVE_MS.unchanged : PROGRESS_SAVE_MS.changed;
    if (stored === undefined || Math.abs(atMs - stored.atMs) > pauseMs) this.flush();
  }

  /** Queues all changed records, so that the next save writes them. */
  flush(): void {
    for (const [device, record] of this.#records) {
      if (this.#stored.get(device) !== record) this.#ledger.rows.putJson(PREFIX + device, record);
      this.#stored.set(device, record);
    }
  }

  /**
   * Returns what the other device reported as lacking, or undefined if files have changed here since the report. The
   * changed files may have come from that same device.
   */
  stillLacked(record: DeviceRecord): Lacked | undefined {
    return this.#ledger.generation.isAt(record.generation) ? record : undefined;
  }
}
