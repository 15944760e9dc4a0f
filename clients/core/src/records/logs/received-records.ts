// Verifies the records that a peer or an export has, and stores those that are new.

import {
  type AnyHeader,
  decodeAnyRecord,
  type ErrorCode,
  equalBytes,
  recordLink,
  recordSignInput,
  type SignedRecord,
  type WireRecord,
} from '@rockpool/protocol';
import { RECORD_LOGS_MAX, RECORD_LOGS_PER_DEVICE_MAX } from '../limits.ts';
import {
  type DeviceLog,
  deviceOf,
  emptyLog,
  type HeldRecord,
  logKeyOf,
  setNewest,
} from './device-log.ts';
import type { HeldLogs } from './held-logs.ts';
import { isFarAhead } from './hybrid-clock.ts';
import type { BeyondGap, LooseRecords } from './loose-records.ts';
import { isHeld } from './own-conflict.ts';
import type { OwnLog } from './own-log.ts';
import type { PoolLogHost, ReceivedRecord, RecordSource, RecordsResult } from './pool-log-host.ts';
import { validateBody, validateRecord } from './validate-record.ts';

export class ReceivedRecords {
  readonly #host: PoolLogHost;
  readonly #held: HeldLogs;
  readonly #own: OwnLog;
  readonly #loose: LooseRecords;

  constructor(host: PoolLogHost, held: HeldLogs, own: OwnLog, loose: LooseRecords) {
    this.#host = host;
    this.#held = held;
    this.#own = own;
    this.#loose = loose;
  }

  /** Known records are skipped; signatures are verified in parallel. If the store fails, none counts as stored. */
  async add(wires: readonly WireRecord[], from?: RecordSource): Promise<RecordsResult> {
    const result = await this.#add(wires, from);
    const due = new Set(this.#loose.due());
    if (due.size === 0) return result;
    const joined = await this.#add([...due].map(({ wire }) => wire));
    // Those that are still loose contradict their log.
    await this.#loose.judge((record) => due.has(record));
    return { ...result, stored: [...result.stored, ...joined.stored] };
  }

  async #add(wires: readonly WireRecord[], from?: RecordSource): Promise<RecordsResult> {
    const refused: ErrorCode[] = [];
    const received = await this.#unknownAmong(wires, refused);
    if (from === 'unconnected') received.sort((a, b) => a.signed.header.seq - b.signed.header.seq);
    const pairs = received.flatMap(({ held, wire }) => (held ? [[held, wire] as const] : []));
    const rolledBack = await this.#own.recoverFromRollback(received);
    const signatures = await Promise.all(received.map(({ isSignatureValid }) => isSignatureValid));
    const context = this.#host.recordContext();
    const stored: HeldRecord[] = [];
    const beyond: BeyondGap[] = [];
    /** Copies of the logs, as they will be once the records are stored. */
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
        const whole = this.#recordOf(signed, wire, logKey);
        const isKept = whole.wire.body === undefined || this.#host.keepsBody(whole);
        const record = isKept ? whole : { ...whole, wire: { record: wire.record } };
        setNewest(log, record);
        grown.set(logKey, log);
        stored.push(record);
      }
    }
    await this.#held.append(stored);
    for (const record of stored) {
      this.#host.onStored(record, this.#loose.onStored(record) ? 'joined' : from);
    }
    await this.#loose.release(stored);
    const loose = await this.#loose.add(beyond, from === 'witness');
    return {
      stored,
      loose: loose.added,
      needsChains: loose.needsChains || refused.includes('RECORD_CHAIN'),
      refused: [...refused, ...loose.refused],
      contradicting: pairs.map(([held]) => held),
      conflicts: pairs.map(([{ header, wire }, { record }]) => ({
        signer: header.device,
        records: [wire.record, record],
      })),
      missigned: received
        .filter(
          ({ signed }, at) => !signatures[at] && this.#host.signingPoint(signed.header.device),
        )
        .map(({ wire }) => wire.record),
      rolledBack: rolledBack === undefined ? [] : [rolledBack],
    };
  }

  /** [CLI-22] What this device lacks of its own logs is recovered by CLI-3. */
  #mayBeLoose(
    { device, seq, poolSeq, pool }: AnyHeader,
    log: DeviceLog,
    from?: RecordSource,
  ): boolean {
    const isApart =
      from === 'witness' ? seq >= log.length : from === 'unconnected' && seq > log.length;
    const isOwn = equalBytes(device, this.#host.self) || this.#host.isFormerSelf(device);
    return !isOwn && isApart && poolSeq >= log.poolSeq && equalBytes(pool, this.#host.pool);
  }

  /** A record that is loose keeps its time, and its body if it comes again without one. */
  #recordOf(signed: SignedRecord<AnyHeader>, wire: WireRecord, logKey: string): HeldRecord {
    const { header, headerBytes } = signed;
    const loose = this.#loose.at([logKey, header.seq]);
    if (loose && isHeld(loose, headerBytes)) return loose.wire.body ? loose : { ...loose, wire };
    const arrivedMs = arrivalOf(this.#host, header);
    return { id: recordLink(headerBytes), header, wire, logKey, arrivedMs };
  }

  /** Takes missing bodies from the records that are held already, and returns the others unless they were moved. */
  async #unknownAmong(
    wires: readonly WireRecord[],
    refused: ErrorCode[],
  ): Promise<ReceivedRecord[]> {
    const decoded = wires.flatMap((wire) => {
      const signed = decodeAnyRecord(wire.record);
      if (!signed.ok) refused.push(signed.code);
      if (!signed.ok) return [];
      const { device, incarnation } = signed.value.header;
      return [{ signed: signed.value, wire, logKey: logKeyOf(device, incarnation) }];
    });
    const found = await this.#held.at(decoded.map((it) => [it.logKey, it.signed.header.seq]));
    const unknown: ReceivedRecord[] = [];
    /** A frame may have the same record twice. */
    const withoutBody = new Map<string, [HeldRecord, SignedRecord<AnyHeader>, WireRecord]>();
    for (const [at, { signed, wire, logKey }] of decoded.entries()) {
      const held = found[at];
      if (this.#isMoved(logKey, signed)) continue;
      if (held === undefined || !isHeld(held, signed.headerBytes)) {
        const loose = this.#loose.at([logKey, signed.header.seq]);
        const isVerified = loose !== undefined && equalBytes(loose.wire.record, wire.record);
        const isSignatureValid = isVerified ? Promise.resolve(true) : isSigned(this.#host, signed);
        unknown.push({ signed, wire, logKey, held, isSignatureValid });
      } else if (held.wire.body === undefined) {
        withoutBody.set(`${logKey}/${held.header.seq}`, [held, signed, wire]);
      }
    }
    for (const [held, signed, { salt, body }] of withoutBody.values()) {
      if (salt === undefined || body === undefined) continue;
      const wire = { record: held.wire.record, salt, body };
      const isKept = validateBody(signed, wire).ok && this.#host.keepsBody({ ...held, wire });
      if (isKept) await this.#held.replace(held, { wire });
    }
    return unknown;
  }

  #isMoved(logKey: string, { headerBytes }: SignedRecord<AnyHeader>): boolean {
    const { moved } = this.#host;
    return moved.hasMoved(logKey) && moved.copiesOf(logKey, recordLink(headerBytes)).length > 0;
  }

  /** Undefined if the log is new, and the pool or the device has too many. */
  #copyOfLog(
    key: string,
    header: AnyHeader,
    grown: ReadonlyMap<string, DeviceLog>,
  ): DeviceLog | undefined {
    const { byKey } = this.#held;
    const held = byKey.get(key);
    if (held !== undefined) return { ...held };
    const device = deviceOf(key);
    const added = [...grown.keys()].filter((other) => !byKey.has(other)).map(deviceOf);
    const ofDevice = this.#held.countOf(device) + added.filter((it) => it === device).length;
    return byKey.size + added.length < RECORD_LOGS_MAX && ofDevice < RECORD_LOGS_PER_DEVICE_MAX
      ? emptyLog(header.device, header.incarnation)
      : undefined;
  }
}

export async function isSigned(
  { platform, signingPoint }: Pick<PoolLogHost, 'platform' | 'signingPoint'>,
  { header, headerBytes, signature }: SignedRecord<AnyHeader>,
): Promise<boolean> {
  const point = signingPoint(header.device);
  if (point === undefined) return false;
  return platform.crypto.verifyP256(point, recordSignInput(headerBytes), signature);
}

/** The time to show instead of a record's time that is far ahead. Undefined for other records, or unless this clock is right. */
export function arrivalOf(
  { platform, isClockRight }: Pick<PoolLogHost, 'platform' | 'isClockRight'>,
  header: AnyHeader,
): number | undefined {
  const nowMs = platform.clock.nowMs();
  return isFarAhead(header, nowMs) && isClockRight() ? nowMs : undefined;
}
