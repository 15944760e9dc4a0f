// [CLI-40] Tracks the stored records whose signatures are unverified, because a later record's signature covered their
// headers. That proves their content but not their own signatures, and peers blame a device that passes on an invalid
// signature. So the signatures are verified before the records leave this device. Calls must not overlap.

import {
  decodeAnyRecord,
  decodeCbor,
  encodeCbor,
  map,
  oneOf,
  type SchemaType,
  uint,
} from '@rockpool/protocol';
import { logOf } from '../../base/log.ts';
import { logKeys } from '../../base/store/row-keys.ts';
import type { Row } from '../../base/store/row-writer.ts';
import { RECORDS_PER_READ } from '../limits.ts';
import type { DeviceLog, StoredRecord } from './device-log.ts';
import { isSigned } from './is-signed.ts';
import type { PoolLogDeps } from './pool-log-deps.ts';
import type { StoredLogs } from './stored-logs.ts';

const ROW_BYTES_MAX = 256;
/**
 * All unverified records of a log lie from seq `from` up to, but excluding, seq `to`. `spoiled` means that one of them
 * had an invalid signature.
 */
const spanSchema = map({ v: oneOf(1), from: uint(), to: uint() }, { spoiled: oneOf(1) });
type Span = SchemaType<typeof spanSchema>;
const EMPTY_SPAN: Span = { v: 1, from: 0, to: 0 };
const WHOLE_LOG_SPAN: Span = { v: 1, from: 0, to: Number.MAX_SAFE_INTEGER };

export class VouchedRecords {
  readonly #deps: PoolLogDeps;
  readonly #stored: StoredLogs;
  readonly #prefix: string;
  /**
   * The unverified spans, by the key of their row. They are read when first needed, so that they add no cost to opening
   * a pool.
   */
  #spans: Map<string, Span> | undefined;

  constructor(deps: PoolLogDeps, stored: StoredLogs) {
    this.#deps = deps;
    this.#stored = stored;
    this.#prefix = logKeys(deps.pool, deps.which).vouched;
  }

  async mayAdd(logKey: string): Promise<boolean> {
    return this.#allowsUnverified(logKey) && (await this.#spanOf(logKey)).spoiled === undefined;
  }

  /** Marks a range of a log as unverified. Returns the row that must be written in one batch with those records. */
  async add(logKey: string, from: number, to: number): Promise<Row> {
    const span = await this.#spanOf(logKey);
    const before = span.from < span.to ? span : { from, to };
    return this.#set(logKey, {
      v: 1,
      from: Math.min(from, before.from),
      to: Math.max(to, before.to),
    });
  }

  /**
   * Verifies the unverified signatures among these consecutive records. If a signature is invalid, the log is cut
   * before its first invalid record, and the result is false.
   */
  async verify(records: readonly StoredRecord[]): Promise<boolean> {
    const log = this.#stored.byKey.get(records[0]?.logKey ?? '');
    if (log === undefined || !this.#allowsUnverified(log.key)) return true;
    const span = await this.#spanOf(log.key);
    const due = records.filter(({ header }) => span.from <= header.seq && header.seq < span.to);
    if (due[0] === undefined) return true;
    if ((await this.#firstInvalid(due)) !== undefined) {
      await this.#cutAtInvalidSignature(log, span);
      return false;
    }
    const [from, to] = [due[0].header.seq, due[0].header.seq + due.length];
    if (from > span.from && to < span.to) return true;
    const rest = from === span.from ? { ...span, from: to } : { ...span, to: from };
    const row = this.#set(log.key, rest);
    // If this row is not stored, the records are merely verified again after a restart. So the write is not awaited,
    // and is skipped for a single record.
    if (due.length === 1 && rest.from < rest.to) return true;
    this.#stored
      .write([row])
      .catch(logOf(this.#deps.platform, 'records').warning('Verified records were not noted.'));
    return true;
  }

  /**
   * Only first logs may have unverified records. Second logs have retractions and settings, whose effects could not be
   * undone if a signature turned out to be invalid.
   */
  #allowsUnverified(logKey: string): boolean {
    return this.#deps.which === 'first' && logKey !== this.#stored.ownKey;
  }

  async #firstInvalid(records: readonly StoredRecord[]): Promise<StoredRecord | undefined> {
    const valid = await Promise.all(
      records.map(({ header, wire }) => {
        // A record whose signing key is no longer known here counts as valid, so that its log does not lose records for
        // that reason.
        if (this.#deps.signingPoint(header.device) === undefined) return true;
        const signed = decodeAnyRecord(wire.record);
        return signed.ok && isSigned(this.#deps, signed.value);
      }),
    );
    return records[valid.indexOf(false)];
  }

  /** Cuts the log to what it would be if each signature had been verified on arrival, and asks other devices for the rest. */
  async #cutAtInvalidSignature(log: DeviceLog, span: Span): Promise<void> {
    logOf(this.#deps.platform, 'records').warn('A stored record has an invalid signature.');
    await this.#stored.write([this.#set(log.key, { ...span, spoiled: 1 })]);
    for (let from = span.from; from < log.length; from += RECORDS_PER_READ) {
      const spoiled = await this.#firstInvalid(
        await this.#stored.read(log, from, from + RECORDS_PER_READ),
      );
      if (spoiled === undefined) continue;
      await this.#stored.eraseBetween(log.key, spoiled.header.seq, log.length);
      await this.#stored.cut(log, spoiled.header.seq);
      this.#deps.onShortened(log);
    }
  }

  async #spanOf(logKey: string): Promise<Span> {
    this.#spans ??= new Map(
      (await this.#deps.platform.store.list(this.#prefix)).map(([key, row]) => {
        const span = decodeCbor(row, spanSchema, ROW_BYTES_MAX);
        return [key, span.ok ? span.value : WHOLE_LOG_SPAN];
      }),
    );
    return this.#spans.get(this.#prefix + logKey) ?? EMPTY_SPAN;
  }

  #set(logKey: string, span: Span): Row {
    const key = this.#prefix + logKey;
    this.#spans?.set(key, span);
    return [key, span.from < span.to || span.spoiled ? encodeCbor(span) : undefined];
  }
}
