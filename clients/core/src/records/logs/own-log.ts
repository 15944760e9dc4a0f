// Writes this device's own log. The device begins a new log, with a new random id (its incarnation), when other devices
// have records that it has lost, or when its clock was wrong.

import { type Bytes, equalBytes } from '@rockpool/protocol';
import { RECORDS_PER_READ } from '../limits.ts';
import { composeRecords, type RecordContent } from './compose-records.ts';
import { type DeviceLog, emptyLog, logKeyOf, type StoredRecord } from './device-log.ts';
import { isFarAhead } from './hybrid-clock.ts';
import { EMPTY_END } from './log-ends.ts';
import { conflictAt } from './own-conflict.ts';
import type { PoolLogDeps, ReceivedRecord } from './pool-log-deps.ts';
import type { StoredLogs, StoreRows } from './stored-logs.ts';
import { INCARNATION_BYTES } from './stored-records.ts';

export class OwnLog {
  readonly #deps: PoolLogDeps;
  readonly #stored: StoredLogs;
  #incarnation: Bytes = new Uint8Array(INCARNATION_BYTES);

  constructor(deps: PoolLogDeps, stored: StoredLogs) {
    this.#deps = deps;
    this.#stored = stored;
  }

  async load(): Promise<void> {
    const stored = await this.#stored.rows.readOwnIncarnation();
    this.#use(stored ?? this.#createIncarnation());
    if (stored === undefined) await this.#save(this.#incarnation);
  }

  #save(incarnation: Bytes): Promise<void> {
    return this.#stored.write([this.#stored.rows.ownIncarnationRow(incarnation)]);
  }

  #use(incarnation: Bytes): void {
    this.#incarnation = incarnation;
    this.#stored.ownKey = logKeyOf(this.#deps.self, incarnation);
  }

  async write(
    contents: readonly RecordContent[],
    store?: StoreRows,
  ): Promise<readonly StoredRecord[]> {
    await this.replaceLogFromFuture();
    // A device that joins a pool again begins a new log, because its former log stays ended.
    const end = this.#deps.recordContext().endOf(this.#stored.ownKey);
    if (end !== undefined && end !== EMPTY_END) {
      const incarnation = this.#createIncarnation();
      await this.#save(incarnation);
      this.#use(incarnation);
    }
    const log =
      this.#stored.byKey.get(this.#stored.ownKey) ?? emptyLog(this.#deps.self, this.#incarnation);
    const records = await composeRecords(this.#deps, log, contents);
    // The records are stored before they are used, because they must not be sent or referred to if the store refuses
    // them.
    await this.#stored.append(records, [], store);
    for (const record of records) this.#deps.onStored(record);
    return records;
  }

  /**
   * [CLI-3] If a peer sends a record that this device signed but does not have, the store was rolled back. This device
   * then begins a new log, and moves there the records that conflict with other devices' copies. That includes records
   * of its earlier logs and former keys. Signatures of expired former keys are ignored, because a thief may have them.
   */
  async recoverFromRollback(received: readonly ReceivedRecord[]): Promise<DeviceLog | undefined> {
    for (const record of received) {
      const { logKey: key, signed, isSignatureValid } = record;
      const { header } = signed;
      const isFormer = this.#deps.isFormerSelf(header.device);
      if (!isFormer && !equalBytes(header.device, this.#deps.self)) continue;
      const current = key === this.#stored.ownKey;
      const log = this.#stored.byKey.get(key) ?? emptyLog(header.device, header.incarnation);
      const from = conflictAt(log, record);
      const isBeyondClosing = isFormer && this.#isBeyondClosedEnd(record);
      if (from === undefined || (!current && !isBeyondClosing && from === log.length)) continue;
      if (!(await isSignatureValid)) continue;
      await this.#moveRecords(log, from, current ? this.#createIncarnation() : this.#incarnation);
      return log;
    }
    return undefined;
  }

  #isBeyondClosedEnd({ logKey, signed }: ReceivedRecord): boolean {
    const end = this.#deps.isClosed(logKey) && this.#deps.recordContext().endOf(logKey);
    return end ? signed.header.seq >= end.count : false;
  }

  /**
   * [REC-11] A backup may bring back records that this device has since moved. Other devices no longer accept those
   * records, nor anything that follows them in their log. This method therefore moves the following records too, and
   * returns the shortened logs.
   */
  async moveAllAfter(records: readonly StoredRecord[]): Promise<readonly DeviceLog[]> {
    const { self, moved, isFormerSelf } = this.#deps;
    const shortened: DeviceLog[] = [];
    for (const { id, logKey, header } of records.toSorted((a, b) => b.header.seq - a.header.seq)) {
      const log = this.#stored.byKey.get(logKey);
      const isOwn = equalBytes(header.device, self) || isFormerSelf(header.device);
      if (!isOwn || log === undefined || moved.copiesOf(logKey, id).length === 0) continue;
      const after = await this.#stored.read(log, header.seq + 1, log.length);
      const kept = after.find((it) => moved.copiesOf(logKey, it.id).length === 0);
      if (kept === undefined) continue;
      const isCurrent = logKey === this.#stored.ownKey;
      const incarnation = isCurrent ? this.#createIncarnation() : this.#incarnation;
      await this.#moveRecords(log, kept.header.seq, incarnation);
      shortened.push(log);
    }
    return shortened;
  }

  /** [REC-10] Removes the `closed` record that ended the logs of this device's former keys. Returns its log. */
  async reopen({
    logKey,
    header,
  }: Pick<StoredRecord, 'logKey' | 'header'>): Promise<DeviceLog | undefined> {
    const log = this.#stored.byKey.get(logKey);
    if (log !== undefined) await this.#moveRecords(log, header.seq, this.#incarnation);
    return log;
  }

  /**
   * Begins a new log if this device's clock was far ahead and is correct again. Times in a log never go back, so every
   * later record in the old log would be just as far ahead. Records that no other device has are moved to the new log.
   * The others stay, and are shown with the current time.
   */
  async replaceLogFromFuture(): Promise<boolean> {
    const nowMs = this.#deps.platform.clock.nowMs();
    const isAhead = (record: StoredRecord | undefined) =>
      record !== undefined && isFarAhead(record.header, nowMs);
    const log = this.#stored.byKey.get(this.#stored.ownKey);
    if (log === undefined || !isAhead(log.newest)) return false;
    if (!this.#deps.isClockRight()) return false;
    let firstAhead = log.length;
    for (let to = firstAhead; to > 0 && to === firstAhead; to -= RECORDS_PER_READ) {
      const page = await this.#stored.read(log, Math.max(0, to - RECORDS_PER_READ), to);
      firstAhead = page.find(isAhead)?.header.seq ?? firstAhead;
    }
    const from = Math.max(firstAhead, this.#deps.lengthElsewhere(log.key));
    // The clock is reset, so that new records may be earlier than the records written with the wrong clock.
    this.#deps.clock.reset();
    this.#deps.clock.advance({ ms: nowMs, counter: 0 });
    for (const record of await this.#stored.read(log, firstAhead, from)) {
      await this.#stored.replace(record, { arrivedMs: nowMs });
    }
    await this.#moveRecords(log, from, this.#createIncarnation());
    return true;
  }

  /**
   * Moves the records of a log from seq `from` on to this device's log with the given incarnation, which is used from
   * then on. All rows are written in one batch, so an interrupted run changes nothing.
   */
  async #moveRecords(log: DeviceLog, from: number, incarnation: Bytes): Promise<void> {
    const { self } = this.#deps;
    const { rows, byKey } = this.#stored;
    const removed = await this.#stored.read(log, from, log.length);
    const moved = removed.filter(isCopied);
    const into = byKey.get(logKeyOf(self, incarnation)) ?? emptyLog(self, incarnation);
    const written = await composeRecords(this.#deps, into, moved.flatMap(contentOf));
    const removal = await this.#stored.removalOf(log.key, from, from + removed.length);
    await this.#stored.append(written, [...removal, rows.ownIncarnationRow(incarnation)]);
    this.#use(incarnation);
    if (removed.length > 0) await this.#stored.cut(log, from);
    for (const record of written) this.#deps.onStored(record);
    const [first] = written;
    if (first !== undefined) this.#deps.onMoved(moved, first);
    const dropped = removed.filter((record) => !isCopied(record));
    if (dropped.length > 0) this.#deps.onDropped(dropped);
    // The originals are wiped from the store's files at once, because deleting a copy later would leave their text on
    // the disk.
    await this.#stored.erase(removal);
  }

  #createIncarnation(): Bytes {
    return this.#deps.platform.random.bytes(INCARNATION_BYTES);
  }
}

/** A `closed` record is not copied, because its copy would end the logs of the present keys. */
function isCopied({ header, wire }: StoredRecord): boolean {
  return wire.body !== undefined && header.kind !== 'closed';
}

function contentOf({ header, wire: { body } }: StoredRecord): readonly RecordContent[] {
  if (body === undefined) return [];
  const { kind, flags } = header;
  return [(flags === undefined ? { kind, body } : { kind, flags, body }) as RecordContent];
}
