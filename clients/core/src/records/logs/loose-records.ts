// [CLI-22] Stores loose records: verified records that lie beyond a gap in their log. A push or the mailbox delivers
// them, and nobody may be online to send the missing records. Loose records have their own rows, and are all kept in
// memory. Calls that change them must not overlap.

import {
  type AnyHeader,
  type Bytes,
  decodeAnyRecord,
  decodeCbor,
  type ErrorCode,
  encodeCbor,
  equalBytes,
  map,
  oneOf,
  recordHash,
  type SignedRecord,
  toHex,
  uint,
  type WireRecord,
  wireRecordSchema,
} from '@rockpool/protocol';
import { kindPropertiesOf } from '@rockpool/protocol/conversation';
import { logOf } from '../../base/log.ts';
import { type LogKeys, logKeys } from '../../base/store/row-keys.ts';
import { LOOSE_BYTES_MAX, LOOSE_BYTES_PER_AUTHOR_MAX } from '../limits.ts';
import { logKeyOf, type Position, positionOf, type StoredRecord, sizeOf } from './device-log.ts';
import { isPartOfMessage, messageOf } from './expiring-relations.ts';
import type { PoolLogDeps } from './pool-log-deps.ts';
import { validateInPool } from './validate-record.ts';

const rowSchema = map({ v: oneOf(1), wire: wireRecordSchema }, { arrivedMs: uint() });
const ROW_BYTES_MAX = 64 * 1024;

/** Describes a record beyond a gap. `isSigned` is true if the record's author is known and its signature is valid. */
export interface BeyondGap {
  readonly signed: SignedRecord<AnyHeader>;
  readonly record: StoredRecord;
  readonly isSigned: boolean;
}

export interface LooseResult {
  readonly added: readonly StoredRecord[];
  readonly refused: readonly ErrorCode[];
  readonly needsChains: boolean;
}

interface Loose {
  readonly record: StoredRecord;
  /** The user (hex id) whose share of the byte limit the record counts against. */
  readonly author: string;
  /** The id of the message that the record is about, if the record is a relation. */
  readonly about: Bytes | undefined;
}

export class LooseRecords {
  readonly #deps: PoolLogDeps;
  readonly #keys: LogKeys;
  readonly #lengthOf: (logKey: string) => number;
  /** The loose records, by log key and then by seq. */
  readonly #byLog = new Map<string, Map<number, Loose>>();
  readonly #bytesOf = new Map<string, number>();
  /** The positions of the unconfirmed loose records, joined into strings. */
  readonly #unconfirmed = new Set<string>();
  #bytes = 0;

  constructor(deps: PoolLogDeps, lengthOf: (logKey: string) => number) {
    this.#deps = deps;
    this.#keys = logKeys(deps.pool, deps.which);
    this.#lengthOf = lengthOf;
  }

  /**
   * Must be called after the stored logs are loaded, because it deletes the loose rows that a log has grown past. An
   * earlier release or an interruption may have left such rows behind.
   */
  async load(): Promise<void> {
    const stale: string[] = [];
    for (const [key, row] of await this.#deps.platform.store.list(this.#keys.looseRecords)) {
      const decoded = decodeCbor(row, rowSchema, ROW_BYTES_MAX);
      const record = decoded.ok ? recordIn(decoded.value) : undefined;
      if (record && record.header.seq >= this.#lengthOf(record.logKey)) this.#remember(record);
      // A row that a newer version has written is kept for that version.
      else if (decoded.ok || !decoded.isNewer) stale.push(key);
    }
    await this.#erase(stale);
  }

  at([logKey, seq]: Position): StoredRecord | undefined {
    return this.#byLog.get(logKey)?.get(seq)?.record;
  }

  has(logKey: string): boolean {
    return this.#byLog.has(logKey);
  }

  logKeys(): Iterable<string> {
    return this.#byLog.keys();
  }

  /** Returns the loose records of one log, in the order of their seq. */
  of(logKey: string): readonly StoredRecord[] {
    const records = [...(this.#byLog.get(logKey)?.values() ?? [])].map(({ record }) => record);
    return records.sort((a, b) => a.header.seq - b.header.seq);
  }

  /** Returns the loose records of the kinds that take effect even while earlier records are missing. */
  shown(): readonly StoredRecord[] {
    return [...this.logKeys()].flatMap((logKey) => this.of(logKey).filter(isShownLoose));
  }

  /** Returns the positions of the record with this id, and of its edits. */
  find(id: Bytes): readonly Position[] {
    return this.#where(({ record, about }) =>
      isPartOfMessage(record.header.kind) && about !== undefined && equalBytes(about, id)
        ? true
        : isShownLoose(record) && equalBytes(record.id, id),
    );
  }

  relationsTo(ids: readonly Bytes[]): readonly Position[] {
    return this.#where(({ about }) => ids.some((id) => about && equalBytes(about, id)));
  }

  #where(isWanted: (loose: Loose) => boolean): readonly Position[] {
    const all = [...this.#byLog.values()].flatMap((log) => [...log.values()]);
    return all.filter(isWanted).map(({ record }) => positionOf(record));
  }

  /**
   * Stores and shows the records that are valid and new, or that bring a missing body. They must be in log order.
   * [REC-18] `isWitnessed` accepts records beyond the end of a removed author's log, and marks them as unconfirmed.
   */
  async add(beyond: readonly BeyondGap[], isWitnessed = false): Promise<LooseResult> {
    const withoutEnds = { endOf: () => undefined, mayGrow: () => true };
    const context = { ...this.#deps.recordContext(), ...(isWitnessed && withoutEnds) };
    const refused: ErrorCode[] = [];
    const added: { record: StoredRecord; before: StoredRecord | undefined }[] = [];
    let needsChains = false;
    // The newest records are checked first, because in a log that has ended each record vouches for its predecessor.
    for (const { signed, record: whole, isSigned } of beyond.toReversed()) {
      const valid = validateInPool(signed, whole.wire, whole.logKey, context);
      needsChains ||= !valid.ok && valid.code === 'RECORD_CHAIN';
      const before = this.at(positionOf(whole));
      const code = valid.ok ? this.#refusalOf(whole, isSigned, isWitnessed, before) : valid.code;
      if (code !== undefined) refused.push(code);
      if (code !== undefined || before?.wire.body !== undefined) continue;
      const isKept = whole.wire.body !== undefined && this.#deps.keepsBody(whole);
      if (before !== undefined && !isKept) continue;
      const record = isKept ? whole : { ...whole, wire: { record: whole.wire.record } };
      this.#remember(record);
      if (isWitnessed) this.#unconfirmed.add(positionOf(record).join());
      added.push({ record, before });
    }
    try {
      await Promise.all(added.map(({ record }) => this.#write(record)));
    } catch (cause) {
      for (const { record, before } of added.toReversed()) {
        if (before === undefined) this.#forget(record);
        else this.#remember(before);
      }
      throw cause;
    }
    added.reverse();
    for (const { record, before } of added) this.#show(record, before);
    if (added.length > 0 && this.#unconfirmed.size > 0) await this.judge();
    if (isWitnessed && added.some(({ record }) => this.at(positionOf(record))))
      this.#deps.onLooseJudged();
    return { added: added.map(({ record }) => record), refused, needsChains };
  }

  #refusalOf(
    record: StoredRecord,
    isSigned: boolean,
    isWitnessed: boolean,
    before?: StoredRecord,
  ): ErrorCode | undefined {
    if (!isSigned) return 'RECORD_SIGNATURE';
    if (before !== undefined && !equalBytes(before.id, record.id)) return 'RECORD_CHAIN';
    if (!isWitnessed && before === undefined && !this.#isWithinEnd(record)) return 'RECORD_CHAIN';
    const more = sizeOf(record) - (before === undefined ? 0 : sizeOf(before));
    const ofAuthor = this.#bytesOf.get(this.#authorOf(record)) ?? 0;
    const fits =
      this.#bytes + more <= LOOSE_BYTES_MAX && ofAuthor + more <= LOOSE_BYTES_PER_AUTHOR_MAX;
    return fits ? undefined : 'LIMIT_RATE';
  }

  /**
   * A removed device can still sign a record for any position in its log, so only the hash chain back from the log's
   * end shows what the device wrote before its removal.
   */
  #isWithinEnd({ id, logKey, header }: StoredRecord): boolean {
    const { endOf, mayGrow, joinedSeq } = this.#deps.recordContext();
    const end = endOf(logKey);
    if (end === undefined)
      return joinedSeq(header.device) === undefined || mayGrow(header.device, header.ms);
    if (header.seq + 1 >= end.count) return header.seq < end.count && equalBytes(id, end.id);
    const next = this.at([logKey, header.seq + 1]);
    if (next === undefined || this.isUnconfirmed(positionOf(next))) return false;
    return equalBytes(next.header.previous, id);
  }

  /** Returns the records whose gap has closed, in the order of their logs. */
  due(): readonly StoredRecord[] {
    const due: StoredRecord[] = [];
    for (const logKey of this.logKeys()) {
      let next = this.at([logKey, this.#lengthOf(logKey)]);
      for (; next !== undefined; next = this.at([logKey, next.header.seq + 1])) due.push(next);
    }
    const { endOf } = this.#deps.recordContext();
    return due.filter(({ logKey, header }) => header.seq < (endOf(logKey)?.count ?? Infinity));
  }

  async deleteBody(before: StoredRecord): Promise<void> {
    const record = { ...before, wire: { record: before.wire.record } };
    await this.#write(record);
    this.#remember(record);
    this.#show(record, before);
  }

  /**
   * Must be called for each record that its log has stored. Returns true if the same record has already been shown as a
   * loose record.
   */
  onStored(record: StoredRecord): boolean {
    const loose = this.at(positionOf(record));
    if (loose === undefined || !isShownLoose(loose)) return false;
    if (!equalBytes(loose.id, record.id)) this.#deps.onLooseDropped(loose);
    else if (sizeOf(loose) === sizeOf(record)) return true;
    else this.#deps.onRemoved(loose);
    return false;
  }

  /** Forgets the loose records at the positions of these newly stored records. */
  release(stored: readonly StoredRecord[]): Promise<void> {
    const replaced = stored.flatMap((record) => this.at(positionOf(record)) ?? []);
    const wasUnconfirmed = replaced.some((record) => this.isUnconfirmed(positionOf(record)));
    for (const record of replaced) this.#forget(record);
    if (wasUnconfirmed) this.#deps.onLooseJudged();
    return this.#erase(replaced.map((record) => this.#keyOf(record)));
  }

  /**
   * Checks all loose records again. Removes those for which `isDropped` is true, those that were moved, and those that
   * are not proven to lie before their log's end. Of the last group, some kinds stay as unconfirmed (REC-15) until a
   * ruling disowns them, because the user may have read them.
   */
  async judge(isDropped = (_: StoredRecord) => false): Promise<void> {
    const { moved, disowns } = this.#deps;
    const dropped: StoredRecord[] = [];
    let isChanged = false;
    for (const record of [...this.logKeys()].flatMap((logKey) => this.of(logKey).toReversed())) {
      const { id, logKey, header } = record;
      const isWithin = this.#isWithinEnd(record);
      const mayStay =
        isWithin || (kindPropertiesOf(header).beyondGap === 'stays' && !disowns(record));
      if (!mayStay || isDropped(record) || moved.copiesOf(logKey, id).length > 0) {
        this.#forget(record);
        dropped.push(record);
      } else if (isWithin === this.isUnconfirmed(positionOf(record))) {
        isChanged = true;
        if (isWithin) this.#unconfirmed.delete(positionOf(record).join());
        else this.#unconfirmed.add(positionOf(record).join());
      }
    }
    for (const record of dropped.filter(isShownLoose)) this.#deps.onLooseDropped(record);
    if (isChanged) this.#deps.onLooseJudged();
    await this.#erase(dropped.map((record) => this.#keyOf(record)));
  }

  isUnconfirmed(position: Position): boolean {
    return this.#unconfirmed.size > 0 && this.#unconfirmed.has(position.join());
  }

  #show(record: StoredRecord, before: StoredRecord | undefined): void {
    if (!isShownLoose(record)) return;
    if (before !== undefined) this.#deps.onRemoved(before);
    this.#deps.onStored(record, 'loose');
  }

  #remember(record: StoredRecord): void {
    const before = this.#byLog.get(record.logKey)?.get(record.header.seq);
    if (before !== undefined) this.#accountBytes(before, -1);
    const loose = { record, author: this.#authorOf(record), about: messageOf(record) };
    const log = this.#byLog.get(record.logKey) ?? new Map<number, Loose>();
    this.#byLog.set(record.logKey, log.set(record.header.seq, loose));
    this.#accountBytes(loose, 1);
  }

  #forget({ logKey, header }: StoredRecord): void {
    const log = this.#byLog.get(logKey);
    const loose = log?.get(header.seq);
    if (log === undefined || loose === undefined) return;
    log.delete(header.seq);
    this.#unconfirmed.delete([logKey, header.seq].join());
    if (log.size === 0) this.#byLog.delete(logKey);
    this.#accountBytes(loose, -1);
  }

  #accountBytes({ record, author }: Loose, sign: 1 | -1): void {
    this.#bytes += sign * sizeOf(record);
    this.#bytesOf.set(author, (this.#bytesOf.get(author) ?? 0) + sign * sizeOf(record));
  }

  #authorOf({ header }: StoredRecord): string {
    return this.#deps.userOf(header.device) ?? toHex(header.device);
  }

  #keyOf(record: StoredRecord): string {
    return this.#keys.looseRecord(...positionOf(record));
  }

  #write(record: StoredRecord): Promise<void> {
    const { wire, arrivedMs } = record;
    const row = encodeCbor({ v: 1, wire, ...(arrivedMs !== undefined && { arrivedMs }) });
    const isDeletion = this.at(positionOf(record))?.wire.body !== wire.body;
    return this.#deps.writer[isDeletion ? 'erase' : 'put'](this.#keyOf(record), row);
  }

  /** Wipes the rows from the store's files. A plain deletion could leave text that no later retraction removes. */
  async #erase(keys: readonly string[]): Promise<void> {
    await Promise.all(keys.map((key) => this.#deps.writer.erase(key))).catch(
      logOf(this.#deps.platform, 'records').warning('Records beyond a gap were not deleted yet.'),
    );
  }
}

function isShownLoose({ header }: StoredRecord): boolean {
  return kindPropertiesOf(header).beyondGap !== 'waits';
}

/** Decodes a row into a record, without verifying anything. */
export function recordIn(row: {
  readonly wire: WireRecord;
  readonly arrivedMs?: number;
}): StoredRecord | undefined {
  const signed = decodeAnyRecord(row.wire.record);
  if (!signed.ok) return undefined;
  const { header, headerBytes } = signed.value;
  const logKey = logKeyOf(header.device, header.incarnation);
  return { id: recordHash(headerBytes), header, wire: row.wire, logKey, arrivedMs: row.arrivedMs };
}
