// Saves the log lengths that early records prove. Early records are only in memory, but after a restart the user must
// still be told that messages are missing. The lengths that peers report are not used, because they are unverified.

import { array, decodeCbor, encodeCbor, type Ref, text, tuple, uint } from '@rockpool/protocol';
import type { Platform } from '../../base/ports.ts';
import { rowKeys } from '../../base/store/row-keys.ts';
import type { RowWriter } from '../../base/store/row-writer.ts';
import { RECORD_LOGS_MAX } from '../../records/limits.ts';
import type { StoredRecord } from '../../records/logs/device-log.ts';
import type { PoolLogs } from '../../records/logs/pool-logs.ts';

const rowSchema = array(tuple(text(128), uint()), RECORD_LOGS_MAX);
const ROW_BYTES_MAX = 2 * 1024 * 1024;
const SAVE_DELAY_MS = 300;

export interface KnownLengthsDeps {
  readonly platform: Platform;
  readonly writer: RowWriter;
  readonly pool: Ref;
  logs(): PoolLogs;
}

export class KnownLengths {
  readonly #deps: KnownLengthsDeps;
  /** The map's keys are log keys. */
  #lengths = new Map<string, number>();
  #cancelSave: (() => void) | undefined;

  constructor(deps: KnownLengthsDeps) {
    this.#deps = deps;
  }

  async load(): Promise<void> {
    const row = await this.#deps.platform.store.get(rowKeys.knownLengths(this.#deps.pool[1]));
    const decoded = row && decodeCbor(row, rowSchema, ROW_BYTES_MAX);
    if (decoded?.ok) this.#lengths = new Map(decoded.value);
  }

  addEarly({ logKey, header }: StoredRecord): void {
    if (header.flags !== undefined || header.seq < (this.#lengths.get(logKey) ?? 0)) return;
    this.#lengths.set(logKey, header.seq + 1);
    this.#saveSoon();
  }

  /** Returns the number of records that are known to exist, but are not stored here or lack their bodies. */
  missing(): number {
    const logs = this.#deps.logs();
    let missing = logs.missingBodies.countAwaited((logKey) => !logs.isSecond(logKey));
    for (const [logKey, known] of this.#lengths) {
      const length = Math.min(known, logs.endOf(logKey)?.count ?? known);
      const lacking = length - (logs.log(logKey)?.length ?? 0);
      if (lacking > 0) missing += lacking;
      else if (this.#lengths.delete(logKey)) this.#saveSoon();
    }
    for (const logKey of logs.logsWithGaps()) {
      const counted = Math.max(this.#lengths.get(logKey) ?? 0, logs.log(logKey)?.length ?? 0);
      const here = logs.looseOf(logKey).filter((it) => it.wire.body || logs.isDeleted(it));
      const reach = Math.min(logs.reachOf(logKey), logs.endOf(logKey)?.count ?? Infinity);
      missing += Math.max(0, reach - counted) - here.filter((it) => it.header.seq < reach).length;
    }
    return missing;
  }

  #saveSoon(): void {
    this.#cancelSave ??= this.#deps.platform.clock.after(SAVE_DELAY_MS, () => this.save());
  }

  save(): void {
    if (this.#cancelSave === undefined) return;
    this.#cancelSave();
    this.#cancelSave = undefined;
    const { writer, pool } = this.#deps;
    writer.putUnawaited(rowKeys.knownLengths(pool[1]), encodeCbor([...this.#lengths]));
  }
}
