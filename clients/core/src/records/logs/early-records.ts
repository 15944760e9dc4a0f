// Manages early records: the newest records of long logs, received before the older records. Early records are verified
// backwards from the newest, shown at once, and kept only in memory until the stored log has grown up to them.

import { SerialQueue } from '@rockpool/async/serial-queue';
import {
  type AnyHeader,
  type Bytes,
  decodeAnyRecord,
  equalBytes,
  NO_RECORD,
  RECORDS_PER_FRAME_MAX,
  recordHash,
  type SignedRecord,
  toHex,
  type WireRecord,
} from '@rockpool/protocol';
import { EARLY_BYTES_MAX, EARLY_RECORDS_PER_LOG_MAX } from '../limits.ts';
import { type DeviceLog, logKeyOf, type StoredRecord, sizeOf } from './device-log.ts';
import { isSigned } from './is-signed.ts';
import type { PoolLogDeps } from './pool-log-deps.ts';
import { arrivalOf } from './received-records.ts';
import { validateInPool } from './validate-record.ts';

export interface EarlyRecordsDeps
  extends Pick<
    PoolLogDeps,
    'platform' | 'self' | 'recordContext' | 'signingPoint' | 'isClockRight'
  > {
  /** Returns the stored log with this key. */
  log(key: string): DeviceLog | undefined;
  onEarly(record: StoredRecord): void;
  /** Called when an early record has been replaced by its stored copy, or has been dropped. */
  onEarlyRemoved(record: StoredRecord): void;
}

interface PageRecord {
  readonly signed: SignedRecord<AnyHeader>;
  readonly record: StoredRecord;
}

export class EarlyRecords {
  readonly #deps: EarlyRecordsDeps;
  /** For each log key, a run of consecutive records, none of which is stored. */
  readonly #byLog = new Map<string, readonly StoredRecord[]>();
  readonly #byId = new Map<string, StoredRecord>();
  #bytes = 0;
  readonly #queue = new SerialQueue();

  constructor(deps: EarlyRecordsDeps) {
    this.#deps = deps;
  }

  /** Returns true if further pages must wait until stored records have replaced some early records. */
  get isFull(): boolean {
    return this.#bytes >= EARLY_BYTES_MAX;
  }

  /**
   * Returns the page to request from a device that stores `length` records of this log: the newest page, or the page
   * before a seq. Returns undefined if no page is missing.
   */
  missingPage(logKey: string, length: number): { readonly before?: number } | undefined {
    const stored = this.#deps.log(logKey)?.length ?? 0;
    // This device's own logs are skipped, because the recovery from a rollback (CLI-3) restores their lost records.
    const isOwn = logKey.startsWith(toHex(this.#deps.self));
    if (isOwn || length - stored <= RECORDS_PER_FRAME_MAX) return undefined;
    const early = this.#byLog.get(logKey) ?? [];
    const [first, newest] = [early[0]?.header.seq, early.at(-1)?.header.seq];
    if (first === undefined || newest === undefined || newest + 1 < length) return {};
    const isEnough = first <= stored || early.length >= EARLY_RECORDS_PER_LOG_MAX;
    return isEnough ? undefined : { before: first };
  }

  at(logKey: string, seq: number): StoredRecord | undefined {
    const early = this.#byLog.get(logKey);
    return early?.[seq - (early[0]?.header.seq ?? 0)];
  }

  all(): Iterable<StoredRecord> {
    return this.#byId.values();
  }

  find(id: string): StoredRecord | undefined {
    return this.#byId.get(id);
  }

  /** Verifies a page of a log and shows its new records. A page without new records is refused. */
  add(wires: readonly WireRecord[]): Promise<'added' | 'refused' | 'needsChains'> {
    return this.#queue.run(() => this.#add(wires));
  }

  /** Resolves once all pages that have arrived are verified. */
  settled(): Promise<unknown> {
    return this.#queue.settled();
  }

  async #add(wires: readonly WireRecord[]): Promise<'added' | 'refused' | 'needsChains'> {
    const page = readPage(wires, this.#deps.recordContext().pool);
    const newest = page?.at(-1);
    if (page === undefined || newest === undefined) return 'refused';
    // Only the newest signature is verified, because it covers the earlier headers through their hashes. The other
    // signatures do not matter, since early records are neither stored nor passed on.
    const isValid = await isSigned(this.#deps, newest.signed);
    const context = this.#deps.recordContext();
    for (const { signed, record } of page) {
      const valid = validateInPool(signed, record.wire, record.logKey, context);
      if (!valid.ok) return valid.code === 'RECORD_CHAIN' ? 'needsChains' : 'refused';
    }
    if (!isValid) return 'refused';
    const records = page.map(({ record }) => {
      return { ...record, arrivedMs: arrivalOf(this.#deps, record.header) };
    });
    return this.#mergePage(records) ? 'added' : 'refused';
  }

  /** Adds a valid page before or after the early records of its log. Returns false if the page has nothing new. */
  #mergePage(page: readonly StoredRecord[]): boolean {
    const logKey = page[0]?.logKey ?? '';
    const log = this.#deps.log(logKey);
    const stored = log?.length ?? 0;
    const early = this.#byLog.get(logKey) ?? [];
    const newest = early.at(-1);
    const isBefore = continues(page.at(-1), early[0]);
    const from = isBefore ? stored : Math.max(stored, (newest?.header.seq ?? -1) + 1);
    const added = page.filter(({ header }) => header.seq >= from);
    const [first] = added;
    if (first === undefined) return false;
    const { seq, previous } = first.header;
    if (seq === stored && !equalBytes(previous, log?.head ?? NO_RECORD)) return false;
    // If a gap separates this page from the older early records, the older records are dropped. They are shown again
    // once they are stored.
    if (!isBefore && !continues(newest, first)) this.#drop(logKey);
    const kept = this.#byLog.get(logKey) ?? [];
    this.#byLog.set(logKey, isBefore ? [...added, ...kept] : [...kept, ...added]);
    for (const record of added) {
      this.#bytes += sizeOf(record);
      this.#byId.set(toHex(record.id), record);
      this.#deps.onEarly(record);
    }
    return true;
  }

  /**
   * Must be called when a record has been stored, so that it replaces its early copy. Returns true if there was an
   * early copy.
   */
  onStored(record: StoredRecord): boolean {
    const early = this.#byLog.get(record.logKey);
    const [first] = early ?? [];
    if (early === undefined || first === undefined) return false;
    if (equalBytes(record.id, first.id)) {
      this.#byLog.set(record.logKey, early.slice(1));
      if (early.length === 1) this.#byLog.delete(record.logKey);
      this.#remove(first);
      return true;
    }
    // If the early records do not follow on from the stored record, the log has forked, and the stored branch wins.
    if (record.header.seq + 1 >= first.header.seq && !continues(record, first)) {
      this.#drop(record.logKey);
    }
    return false;
  }

  /** Removes a log's early records if they reach beyond the log's end. */
  removeBeyondEnds(): void {
    const { endOf } = this.#deps.recordContext();
    for (const [logKey, early] of [...this.#byLog]) {
      const count = endOf(logKey)?.count ?? Number.POSITIVE_INFINITY;
      if ((early.at(-1)?.header.seq ?? 0) >= count) this.#drop(logKey);
    }
  }

  #drop(logKey: string): void {
    const early = this.#byLog.get(logKey) ?? [];
    this.#byLog.delete(logKey);
    for (const record of early) this.#remove(record);
  }

  #remove(record: StoredRecord): void {
    this.#bytes -= sizeOf(record);
    this.#byId.delete(toHex(record.id));
    this.#deps.onEarlyRemoved(record);
  }
}

/** Decodes consecutive records of one log in this pool. */
function readPage(wires: readonly WireRecord[], pool: Bytes): readonly PageRecord[] | undefined {
  const page: PageRecord[] = [];
  for (const wire of wires) {
    const signed = decodeAnyRecord(wire.record);
    if (!signed.ok || !equalBytes(signed.value.header.pool, pool)) return undefined;
    const { header, headerBytes } = signed.value;
    const logKey = logKeyOf(header.device, header.incarnation);
    const record = { id: recordHash(headerBytes), header, wire, logKey };
    if (page.length > 0 && !continues(page.at(-1)?.record, record)) return undefined;
    page.push({ signed: signed.value, record });
  }
  return page;
}

/** Returns true if `next` directly follows `record` in the same log. */
function continues(record: StoredRecord | undefined, next: StoredRecord | undefined): boolean {
  if (record === undefined || next === undefined || record.logKey !== next.logKey) return false;
  return (
    next.header.seq === record.header.seq + 1 &&
    next.header.poolSeq >= record.header.poolSeq &&
    equalBytes(next.header.previous, record.id)
  );
}
