// Verifies the records from a peer or an export, and stores the new records.

import {
  type AnyHeader,
  type Bytes,
  decodeAnyRecord,
  type ErrorCode,
  equalBytes,
  recordHash,
  type SignedRecord,
  type WireRecord,
} from '@rockpool/protocol';
import { RECORD_LOGS_MAX, RECORD_LOGS_PER_DEVICE_MAX, RUN_RECORDS_MIN } from '../limits.ts';
import {
  type DeviceLog,
  deviceOf,
  emptyLog,
  logKeyOf,
  type StoredRecord,
  setNewest,
} from './device-log.ts';
import { isFarAhead } from './hybrid-clock.ts';
import { isSigned } from './is-signed.ts';
import type { BeyondGap, LooseRecords } from './loose-records.ts';
import { isStored } from './own-conflict.ts';
import type { OwnLog } from './own-log.ts';
import type {
  IsFromAuthor,
  PoolLogDeps,
  ReceivedRecord,
  RecordSource,
  RecordsResult,
} from './pool-log-deps.ts';
import type { StoredLogs } from './stored-logs.ts';
import { validateBody, validateRecord } from './validate-record.ts';
import type { VouchedRecords } from './vouched-records.ts';

type NewRecord = Omit<ReceivedRecord, 'isSignatureValid'>;

export class ReceivedRecords {
  readonly #deps: PoolLogDeps;
  readonly #stored: StoredLogs;
  readonly #own: OwnLog;
  readonly #loose: LooseRecords;
  readonly #vouched: VouchedRecords;

  constructor(
    deps: PoolLogDeps,
    stored: StoredLogs,
    own: OwnLog,
    loose: LooseRecords,
    vouched: VouchedRecords,
  ) {
    this.#deps = deps;
    this.#stored = stored;
    this.#own = own;
    this.#loose = loose;
    this.#vouched = vouched;
  }

  /** Known records are skipped; signatures are verified in parallel. If the store fails, no record counts as stored. */
  async add(
    wires: readonly WireRecord[],
    from?: RecordSource,
    isFromAuthor?: IsFromAuthor,
  ): Promise<RecordsResult> {
    const result = await this.#add(wires, from, isFromAuthor);
    const due = new Set(this.#loose.due());
    if (due.size === 0) return result;
    const joined = await this.#add([...due].map(({ wire }) => wire));
    // A loose record that could not be appended although its gap has closed contradicts its log, so it is dropped.
    await this.#loose.judge((record) => due.has(record));
    return { ...result, stored: [...result.stored, ...joined.stored] };
  }

  async #add(
    wires: readonly WireRecord[],
    from?: RecordSource,
    isFromAuthor?: IsFromAuthor,
  ): Promise<RecordsResult> {
    const refused: ErrorCode[] = [];
    const unknown = await this.#unknownAmong(wires, refused);
    if (from === 'unconnected') unknown.sort((a, b) => a.signed.header.seq - b.signed.header.seq);
    // A stored record that conflicts with a received one becomes evidence against its author. It may have been stored
    // without a check of its signature, so that is verified first.
    for (const { stored } of unknown)
      if (stored && !(await this.#vouched.verify([stored]))) return this.#add(wires, from);
    const run = isFromAuthor && (await this.#appendRun(unknown, isFromAuthor));
    if (run) await this.#onAppended(run, from);
    const received = run
      ? []
      : unknown.map((it) => ({ ...it, isSignatureValid: this.#isSigned(it) }));
    const pairs = received.flatMap(({ stored, wire }) => (stored ? [[stored, wire] as const] : []));
    const rolledBack = await this.#own.recoverFromRollback(received);
    const signatures = await Promise.all(received.map(({ isSignatureValid }) => isSignatureValid));
    const context = this.#deps.recordContext();
    const stored: StoredRecord[] = [];
    const beyond: BeyondGap[] = [];
    /** The map has copies of the logs, as they will be once the records are stored. */
    const grown = new Map<string, DeviceLog>();
    for (const [at, { signed, wire, logKey }] of received.entries()) {
      const { header } = signed;
      const log = grown.get(logKey) ?? this.#copyOfLog(logKey, header, grown);
      const isLoose = log !== undefined && this.#mayBeLoose(header, log, from);
      if (from === 'witness' && !isLoose) continue;
      if (isLoose) {
        const record = this.#recordOf(signed, wire, logKey);
        beyond.push({ signed, record, isSigned: signatures[at] === true });
        continue;
      }
      const valid = log && validateRecord(signed, wire, log, context);
      if (log === undefined || !valid?.ok) {
        refused.push(valid?.ok === false ? valid.code : 'LIMIT_RATE');
        const isFork = header.seq === log?.length && !equalBytes(header.previous, log.head);
        if (isFork && log.newest !== undefined) pairs.push([log.newest, wire]);
      } else if (!signatures[at]) {
        refused.push('RECORD_SIGNATURE');
      } else {
        const record = this.#withoutUnwantedBody(this.#recordOf(signed, wire, logKey));
        setNewest(log, record);
        grown.set(logKey, log);
        stored.push(record);
      }
    }
    await this.#stored.append(stored);
    await this.#onAppended(stored, from);
    const loose = await this.#loose.add(beyond, from === 'witness');
    return {
      stored: run ?? stored,
      loose: loose.added,
      needsChains: loose.needsChains || refused.includes('RECORD_CHAIN'),
      refused: [...refused, ...loose.refused],
      contradicting: pairs.map(([stored]) => stored),
      conflicts: pairs.map(([{ header, wire }, { record }]) => ({
        signer: header.device,
        records: [wire.record, record],
      })),
      missigned: received
        .filter(
          ({ signed }, at) => !signatures[at] && this.#deps.signingPoint(signed.header.device),
        )
        .map(({ wire }) => wire.record),
      rolledBack: rolledBack === undefined ? [] : [rolledBack],
    };
  }

  /**
   * [CLI-40] Stores consecutive records of one log, all or none. Only the last signature is verified, because it covers
   * the earlier headers through their hashes.
   */
  async #appendRun(
    run: readonly NewRecord[],
    isFromAuthor: IsFromAuthor,
  ): Promise<readonly StoredRecord[] | undefined> {
    const last = run.at(-1);
    if (last === undefined || run.length < RUN_RECORDS_MIN) return undefined;
    const { logKey } = last;
    const { header } = last.signed;
    if (this.#isOwn(header.device) || !isFromAuthor(logKey)) return undefined;
    const log = this.#copyOfLog(logKey, header, new Map());
    const from = header.seq + 1 - run.length;
    if (log?.length !== from || run.some((it) => it.logKey !== logKey)) return undefined;
    if (!(await this.#vouched.mayAdd(logKey)) || !(await this.#isSigned(last))) return undefined;
    const row = await this.#vouched.add(logKey, from, header.seq);
    const context = this.#deps.recordContext();
    const records: StoredRecord[] = [];
    for (const { signed, wire } of run) {
      if (!validateRecord(signed, wire, log, context).ok) return undefined;
      const record = this.#recordOf(signed, wire, logKey);
      setNewest(log, record);
      records.push(record);
    }
    const kept = records.map((record) => this.#withoutUnwantedBody(record));
    await this.#stored.append(kept, [row]);
    return kept;
  }

  async #onAppended(records: readonly StoredRecord[], from?: RecordSource): Promise<void> {
    for (const record of records) {
      this.#deps.onStored(record, this.#loose.onStored(record) ? 'joined' : from);
    }
    await this.#loose.release(records);
  }

  #withoutUnwantedBody(record: StoredRecord): StoredRecord {
    const isKept = record.wire.body === undefined || this.#deps.keepsBody(record);
    return isKept ? record : { ...record, wire: { record: record.wire.record } };
  }

  async #isSigned({ signed, wire, logKey }: NewRecord): Promise<boolean> {
    const loose = this.#loose.at([logKey, signed.header.seq]);
    const isVerified = loose !== undefined && equalBytes(loose.wire.record, wire.record);
    return isVerified || isSigned(this.#deps, signed);
  }

  #isOwn(device: Bytes): boolean {
    return equalBytes(device, this.#deps.self) || this.#deps.isFormerSelf(device);
  }

  /** [CLI-22] This device's own records never become loose: the recovery from a rollback (CLI-3) restores them. */
  #mayBeLoose(
    { device, seq, poolSeq, pool }: AnyHeader,
    log: DeviceLog,
    from?: RecordSource,
  ): boolean {
    const isApart =
      from === 'witness' ? seq >= log.length : from === 'unconnected' && seq > log.length;
    const isOwn = this.#isOwn(device);
    return !isOwn && isApart && poolSeq >= log.poolSeq && equalBytes(pool, this.#deps.pool);
  }

  /** A record that is already loose keeps its time, and keeps its body if it arrives again without a body. */
  #recordOf(signed: SignedRecord<AnyHeader>, wire: WireRecord, logKey: string): StoredRecord {
    const { header, headerBytes } = signed;
    const loose = this.#loose.at([logKey, header.seq]);
    if (loose && isStored(loose, headerBytes)) return loose.wire.body ? loose : { ...loose, wire };
    const arrivedMs = arrivalOf(this.#deps, header);
    return { id: recordHash(headerBytes), header, wire, logKey, arrivedMs };
  }

  /** Fills in the missing bodies of records that are already stored, and returns the other records unless they were moved. */
  async #unknownAmong(wires: readonly WireRecord[], refused: ErrorCode[]): Promise<NewRecord[]> {
    const decoded = wires.flatMap((wire) => {
      const signed = decodeAnyRecord(wire.record);
      if (!signed.ok) refused.push(signed.code);
      if (!signed.ok) return [];
      const { device, incarnation } = signed.value.header;
      return [{ signed: signed.value, wire, logKey: logKeyOf(device, incarnation) }];
    });
    const found = await this.#stored.at(decoded.map((it) => [it.logKey, it.signed.header.seq]));
    const unknown: NewRecord[] = [];
    /** A map removes duplicates, because a frame may contain the same record twice. */
    const withoutBody = new Map<string, [StoredRecord, SignedRecord<AnyHeader>, WireRecord]>();
    for (const [at, { signed, wire, logKey }] of decoded.entries()) {
      const stored = found[at];
      if (this.#isMoved(logKey, signed)) continue;
      if (stored === undefined || !isStored(stored, signed.headerBytes)) {
        unknown.push({ signed, wire, logKey, stored });
      } else if (stored.wire.body === undefined) {
        withoutBody.set(`${logKey}/${stored.header.seq}`, [stored, signed, wire]);
      }
    }
    for (const [stored, signed, { salt, body }] of withoutBody.values()) {
      if (salt === undefined || body === undefined) continue;
      const wire = { record: stored.wire.record, salt, body };
      const isKept = validateBody(signed, wire).ok && this.#deps.keepsBody({ ...stored, wire });
      if (isKept) await this.#stored.replace(stored, { wire });
    }
    return unknown;
  }

  #isMoved(logKey: string, { headerBytes }: SignedRecord<AnyHeader>): boolean {
    const { moved } = this.#deps;
    return moved.hasMoved(logKey) && moved.copiesOf(logKey, recordHash(headerBytes)).length > 0;
  }

  /** Returns undefined if the log is new, and the pool or the device has too many logs. */
  #copyOfLog(
    key: string,
    header: AnyHeader,
    grown: ReadonlyMap<string, DeviceLog>,
  ): DeviceLog | undefined {
    const { byKey } = this.#stored;
    const stored = byKey.get(key);
    if (stored !== undefined) return { ...stored };
    const device = deviceOf(key);
    const added = [...grown.keys()].filter((other) => !byKey.has(other)).map(deviceOf);
    const ofDevice = this.#stored.countOf(device) + added.filter((it) => it === device).length;
    return byKey.size + added.length < RECORD_LOGS_MAX && ofDevice < RECORD_LOGS_PER_DEVICE_MAX
      ? emptyLog(header.device, header.incarnation)
      : undefined;
  }
}

/**
 * Returns the current time if a record is dated far in the future, so that it is shown at its arrival instead. Returns
 * undefined for other records, and whenever this device's clock is not known to be right.
 */
export function arrivalOf(
  { platform, isClockRight }: Pick<PoolLogDeps, 'platform' | 'isClockRight'>,
  header: AnyHeader,
): number | undefined {
  const nowMs = platform.clock.nowMs();
  return isFarAhead(header, nowMs) && isClockRight() ? nowMs : undefined;
}
