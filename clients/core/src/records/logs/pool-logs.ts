// Manages both logs of all devices in one pool. A device's first log has texts, files and names, in the form that
// release 0.1.0 signed. Its second log has all other kinds of records.

import {
  type Bytes,
  DISPLAY_NAME_BYTES_MAX,
  encodeCbor,
  equalBytes,
  FLAG_BULK,
  FLAG_ROUTINE,
  fromHex,
  type Head,
  isOfSecondLog,
  type LogEnd,
  POOL_NAME_BYTES_MAX,
  type RecordBodies,
  type RecordKind,
  type SecondBodies,
  type SecondKind,
  toHex,
  type WireRecord,
} from '@rockpool/protocol';
import { logOf } from '../../base/log.ts';
import { truncate } from '../../base/text/clean-text.ts';
import { RECORDS_PER_READ } from '../limits.ts';
import {
  type DeviceLog,
  deviceOf,
  logIdOf,
  type Position,
  positionOf,
  type StoredRecord,
} from './device-log.ts';
import { EarlyRecords, type EarlyRecordsDeps } from './early-records.ts';
import { ExpiredBodies, type ExpiryRules } from './expired-bodies.ts';
import { isExpiringRelation, parentMessageOf } from './expiring-relations.ts';
import { HybridClock } from './hybrid-clock.ts';
import { KeptBodies, type KeptBodiesDeps } from './kept-bodies.ts';
import { type End, LogEnds, type LogEndsDeps } from './log-ends.ts';
import { LogReader } from './log-reader.ts';
import type { MissingBodies } from './missing-bodies.ts';
import { MovedRecords, NO_LOG } from './moved-records.ts';
import { PoolLog } from './pool-log.ts';
import type { IsFromAuthor, PoolLogDeps, RecordSource, RecordsResult } from './pool-log-deps.ts';
import { type RecordBatch, relation, storeInBatch } from './record-batch.ts';
import { RecordMover } from './record-mover.ts';
import { UnconfirmedRecords } from './unconfirmed-records.ts';
import type { RecordContext } from './validate-record.ts';

export interface PoolLogsDeps
  extends Omit<
      PoolLogDeps,
      | 'which'
      | 'clock'
      | 'moved'
      | 'isClosed'
      | 'keepsBody'
      | 'onMoved'
      | 'onDropped'
      | 'onStored'
      | 'onLooseDropped'
      | 'onLooseJudged'
      | 'disowns'
      | 'citedHead'
      | 'recordContext'
    >,
    LogEndsDeps,
    Pick<EarlyRecordsDeps, 'onEarly' | 'onEarlyRemoved'>,
    Pick<KeptBodiesDeps, 'isByOwner' | 'isPrivate' | 'onAwaitedChanged'>,
    ExpiryRules {
  /** Called when a record that no action waits for could not be stored. */
  onWriteFailed(cause: unknown): void;
  /**
   * Called in the same cases as `PoolLogDeps.onStored`. `wasEarly` is true if the record has already been shown as an
   * early record.
   */
  onStored(record: StoredRecord, wasEarly: boolean): void;
  /** Called with records that were read from the store, possibly more than once, or that come from an export. */
  onRead(records: readonly StoredRecord[]): void;
  /**
   * [REC-11] Called when a record was removed because its author has written it again elsewhere. Another record may
   * take its position.
   */
  onReplaced(place: Position, copies: readonly Position[]): void;
  /** Returns the entry of the pool's chain that new records of a log cite. */
  citedHead(which: PoolLogDeps['which']): Head;
  recordContext(): Omit<RecordContext, 'endOf'>;
  /** Reads the new entries of the pool's chain. Returns true if any of those entries may change where logs end. */
  readChainEnds(): boolean;
  /**
   * Called when the ends of logs have changed. `isShownChanged` is true if records stored here have become unconfirmed,
   * confirmed or disowned.
   */
  onEndsChanged(isShownChanged: boolean): void;
  /** Called when records could not be read or hidden after a log's end had changed. */
  onEndsFailed(cause: unknown): void;
  /** Called when PoolLogs itself writes a relation, or a `closed` or `moved` record. The listener sends the record to peers. */
  onWritten(logKey: string): void;
}

export class PoolLogs {
  /** This counter grows whenever a stored record gets the body that it lacked. */
  filledBodies = 0;
  readonly early: EarlyRecords;
  readonly reader: LogReader;
  readonly ends: LogEnds;
  readonly expired: ExpiredBodies;
  readonly unconfirmed: UnconfirmedRecords;
  readonly #first: PoolLog;
  readonly #second: PoolLog;
  readonly #bodies: KeptBodies;
  readonly #mover: RecordMover;
  readonly #moved = new MovedRecords((device) => this.idsOf(device));
  #applyingEnds: Promise<unknown> = Promise.resolve();
  readonly #deps: PoolLogsDeps;

  constructor(deps: PoolLogsDeps) {
    this.#deps = deps;
    this.ends = new LogEnds(deps);
    this.unconfirmed = new UnconfirmedRecords({
      ...deps,
      ends: this.ends,
      logs: () => this.logs(),
      read: (key, from, to) => this.#poolLogOf(key).read(key, from, to),
      isTooLate: ({ header: { device, ms } }) =>
        deps.userOf(device) !== undefined && !deps.recordContext().mayGrow(device, ms),
      undo: (record) => this.#undoRetraction(record, true),
    });
    const bodies = new KeptBodies({
      ...deps,
      moved: this.#moved,
      deleteBodies: (positions, id) => this.#deleteBodies(positions, id),
      looseAt: (record) => this.looseAt(positionOf(record)),
      lengthOf: (key) => this.log(key)?.length ?? 0,
    });
    this.#bodies = bodies;
    this.early = new EarlyRecords({
      ...deps,
      recordContext: () => this.#recordContext(),
      log: (key) => this.log(key),
      onEarly: (record) => {
        if (!bodies.isDeleted(record) && !this.#isShownLoose(record)) deps.onEarly(record);
      },
      onEarlyRemoved: (record) => {
        if (!this.#isShownLoose(record)) deps.onEarlyRemoved(record);
      },
    });
    const clock = new HybridClock();
    this.#first = this.#createLog('first', clock);
    this.#second = this.#createLog('second', clock);
    this.expired = new ExpiredBodies(deps, this.#first, this.#second, bodies);
    this.reader = new LogReader({
      logs: [this.#second, this.#first],
      bodies,
      onRead: (records) => {
        deps.onRead(records);
        this.#readEnds(records);
      },
    });
    this.#mover = new RecordMover({
      ...deps,
      moved: this.#moved,
      bodies,
      logs: [this.#first, this.#second],
      log: (key) => this.log(key),
      idsOf: (device) => this.idsOf(device),
      isMoved: (logKey, id) => this.isMoved(logKey, id),
      readAt: (positions) => this.reader.readAt(positions),
      writeMoved: (body) => this.writeSecond('moved', body),
    });
  }

  #createLog(which: PoolLogDeps['which'], clock: HybridClock): PoolLog {
    const [deps, bodies] = [this.#deps, this.#bodies];
    return new PoolLog({
      ...deps,
      clock,
      moved: this.#moved,
      which,
      citedHead: () => deps.citedHead(which),
      isClosed: (logKey) => this.ends.closingOf(deviceOf(logKey)) !== undefined,
      keepsBody: (record) => bodies.keeps(record),
      recordContext: () => this.#recordContext(),
      onStored: (record, how) => {
        const wasEarly = how === 'loose' ? this.#hideEarly(record) : this.early.onStored(record);
        bodies.add(record, true);
        if (how === 'export' || how === 'joined') deps.onRead([record]);
        else deps.onStored(record, wasEarly);
        this.#readEnds([record]);
      },
      disowns: (record) => this.ends.disowns(record),
      onLooseJudged: () => deps.onEndsChanged(true),
      onLooseDropped: (record) => {
        deps.onRemoved(record);
        this.#undoRetraction(record, this.ends.disowns(record)).catch(deps.onEndsFailed);
      },
      onRemoved: (record) => {
        if (record.wire.body === undefined) this.filledBodies++;
        deps.onRemoved(record);
      },
      onCut: (logKey, length) => {
        bodies.missing.cut(logKey, length);
        this.unconfirmed.onCut(logKey, length);
        this.#cut(logKey, length);
      },
      onMoved: (records, { header: { incarnation, seq } }) =>
        void this.#mover.write(records, [incarnation, seq]).catch(deps.onWriteFailed),
      onDropped: (records) =>
        void this.#mover
          .write(records, [NO_LOG, records[0]?.header.seq ?? 0])
          .catch(deps.onWriteFailed),
    });
  }

  /** Readers forget everything after the cut in a log, so the log's loose records are shown again. */
  #cut(logKey: string, length: number): void {
    this.#deps.onCut(logKey, length);
    this.reader.show(this.#shownLoose().filter((record) => record.logKey === logKey));
  }

  /** Returns true if release 0.3.0 was the last release to open this pool. */
  get wasOf030(): boolean {
    return this.#second.wasOf030;
  }

  #shownLoose(): readonly StoredRecord[] {
    return [...this.#second.loose.shown(), ...this.#first.loose.shown()];
  }

  #isShownLoose(record: StoredRecord): boolean {
    return this.looseAt(positionOf(record))?.wire.body !== undefined;
  }

  /** A loose record is shown instead of an early record at the same position. Returns true if there is such an early record. */
  #hideEarly(loose: StoredRecord): boolean {
    const early = this.early.at(...positionOf(loose));
    if (early !== undefined && loose.wire.body !== undefined) this.#deps.onEarlyRemoved(early);
    return early !== undefined;
  }

  looseAt(position: Position): StoredRecord | undefined {
    return this.#first.loose.at(position) ?? this.#second.loose.at(position);
  }

  /** [REC-15] */
  isUnconfirmed(position: Position): boolean {
    const isLoose = [this.#first, this.#second].some(({ loose }) => loose.isUnconfirmed(position));
    return isLoose || position[1] >= this.unconfirmed.from(position[0]);
  }

  /** Returns the loose records of a log, in the order of their seq. */
  looseOf(logKey: string): readonly StoredRecord[] {
    return [...this.#first.loose.of(logKey), ...this.#second.loose.of(logKey)];
  }

  /** Returns the loose records of a log that this device passes on: all but the unconfirmed records. */
  confirmedLooseOf(logKey: string): readonly StoredRecord[] {
    return this.looseOf(logKey).filter((record) => !this.isUnconfirmed(positionOf(record)));
  }

  /** Returns the keys of the first logs that have loose records. */
  logsWithGaps(): Iterable<string> {
    return this.#first.loose.logKeys();
  }

  /** Returns the keys of all first and second logs that have loose records. */
  logsWithLoose(): readonly string[] {
    return [...this.#first.loose.logKeys(), ...this.#second.loose.logKeys()];
  }

  /** Returns the length of a log up to its newest record on this device, which may be a loose record. */
  reachOf(logKey: string): number {
    return (this.looseOf(logKey).at(-1)?.header.seq ?? (this.log(logKey)?.length ?? 0) - 1) + 1;
  }

  #recordContext(): RecordContext {
    return { ...this.#deps.recordContext(), endOf: (key) => this.endOf(key) };
  }

  #poolLogOf(logKey: string): PoolLog {
    return this.isSecond(logKey) ? this.#second : this.#first;
  }

  /** Shows the names and the newest record of each log. All other records are read later through `reader`. */
  async load(): Promise<void> {
    await this.#bodies.load(this.#deps.platform.store);
    await Promise.all([this.#first.load(), this.#second.load()]);
    this.#deps.readChainEnds();
    const state = await this.reader.readState();
    for (const record of [...state, ...this.reader.newest()]) this.ends.add(record);
    await this.unconfirmed.update();
    await this.#hideBeyondEnds();
    const counts = ({ logKey, header }: StoredRecord) =>
      header.seq < (this.log(logKey)?.length ?? 0);
    // The rules come first, because they say which messages are hidden.
    this.reader.show(state.filter(counts));
    this.reader.show([...this.reader.newest(), ...this.#shownLoose()]);
    // Adding an empty list moves loose records into their logs if an earlier release has closed their gap.
    await this.addFromPeer([]).catch(this.#deps.onWriteFailed);
  }

  #readEnds(records: readonly StoredRecord[]): void {
    if (records.filter((record) => this.ends.add(record)).length > 0) this.#applyEnds();
  }

  #deleteBodies(positions: readonly Position[], id?: Bytes): void {
    const early = id && this.early.find(toHex(id));
    if (early !== undefined && this.#bodies.isRetracted(early)) this.#deps.onEarlyRemoved(early);
    for (const log of [this.#first, this.#second]) {
      // If the deletion fails, the body is deleted when the record is read again.
      log
        .deleteBodies(positions, id, (record) => this.#bodies.dropIfDeleted(record))
        .catch(
          logOf(this.#deps.platform, 'records').warning(
            'Deleted bodies stay stored until the next start.',
          ),
        );
    }
  }

  /** Returns true if a line should be shown for a retracted record. Expired and withheld records get no line. */
  showsRetraction(record: StoredRecord): boolean {
    const { isExpired, isWithheld } = this.#deps;
    return this.#bodies.isRetracted(record) && !isExpired(record) && !isWithheld(record);
  }

  isRetracted(record: StoredRecord): boolean {
    return this.#bodies.isRetracted(record);
  }

  /** Returns true if a record is retracted, has expired or is withheld. */
  isDeleted(record: StoredRecord): boolean {
    return this.#bodies.isDeleted(record);
  }

  /** Returns the id (hex) that a record had in an earlier log of its device. */
  formerId(record: StoredRecord): string | undefined {
    return this.#moved.formerId(record);
  }

  /** Returns the device ids (hex) whose logs a device may repair: its present id, and the id before its last key renewal. */
  idsOf(device: string): readonly string[] {
    const former = this.#deps.formerOf(device);
    return former === undefined ? [device] : [device, former];
  }

  /** Returns true if the device of this log has moved any record. */
  hasMoved(logKey: string): boolean {
    return this.#moved.hasMoved(logKey);
  }

  /** Returns true if the device of this log has written the record with this id again in another log. */
  isMoved(logKey: string, id: Bytes): boolean {
    return this.#moved.copiesOf(logKey, id).length > 0;
  }

  /**
   * Returns the record with this id, or its copy if it was moved, followed by its edits. The result is empty if the
   * record is not stored.
   */
  async findWithEdits(id: Bytes): Promise<readonly StoredRecord[]> {
    const found = await this.reader.findAll(id);
    const edits = found.filter((record) => !equalBytes(record.id, id));
    const [record] =
      edits.length < found.length
        ? found.filter((it) => !edits.includes(it))
        : await this.reader.readAt(this.#moved.claimedCopies(id));
    return record === undefined ? [] : [record, ...edits];
  }

  /** Returns the edits and previews of the message with this record id, as far as they still have their bodies. */
  async partsOf(id: Bytes): Promise<readonly StoredRecord[]> {
    const found = await this.reader.findAll(id);
    return found.filter((record) => equalBytes(parentMessageOf(record) ?? new Uint8Array(0), id));
  }

  /**
   * Returns the stored relations to the message with this record id: the relations without a date, or those of the
   * given month.
   */
  async relationsTo(id: Bytes, month?: string): Promise<readonly StoredRecord[]> {
    return this.reader.readAt(await this.#second.relationsTo([id], month));
  }

  /** Must be called when the pool's chain has grown. */
  chainChanged(): void {
    if (this.#deps.readChainEnds()) this.#applyEnds();
  }

  /** Must be called when a member's chain has grown, if that chain revokes a device or renews the same keys a second time. */
  onDevicesEnded(): void {
    this.#applyEnds();
  }

  /** Returns the end of a log, or undefined while the log may grow. */
  endOf(logKey: string): End | undefined {
    return this.ends.endOf(logKey);
  }

  /** Returns how many records of a log this device passes on. */
  confirmedLength(logKey: string): number {
    const length = Math.min(this.log(logKey)?.length ?? 0, this.unconfirmed.from(logKey));
    return Math.min(length, this.endOf(logKey)?.count ?? length);
  }

  /** Returns the ends of all logs of a device (hex id), as far as the logs currently count. */
  endsOf(device: string): readonly LogEnd[] {
    return [...this.logs()].flatMap(({ key, incarnation, length, head }): LogEnd[] => {
      if (deviceOf(key) !== device) return [];
      const { count, id } = this.endOf(key) ?? { count: length, id: head };
      return count === 0 ? [] : [[incarnation, count, id]];
    });
  }

  #applyEnds(): void {
    this.early.removeBeyondEnds();
    const apply = async () => {
      // Records that were accepted a moment ago may still be on their way into the store.
      await Promise.all([this.#first.settled(), this.#second.settled()]);
      const changed = await this.unconfirmed.update();
      await this.#hideBeyondEnds();
      if (changed.length > 0) await this.#showAgain(new Map(changed));
      this.#deps.onEndsChanged(changed.length > 0);
    };
    this.#applyingEnds = this.#applyingEnds.then(apply).catch(this.#deps.onEndsFailed);
  }

  async #hideBeyondEnds(): Promise<void> {
    const endOf = (key: string) => this.ends.shownEndOf(key);
    await Promise.all([this.#first.hideBeyond(endOf), this.#second.hideBeyond(endOf)]);
  }

  /**
   * Shows records again after they have become unconfirmed, confirmed or disowned. `changed` maps each log key to the
   * first affected seq. Readers keep only the newest of a person's pictures, pins or reactions, so the records that the
   * affected records had replaced are read again too.
   */
  async #showAgain(changed: ReadonlyMap<string, number>): Promise<void> {
    const author = (key: string) => this.#deps.userOf(logIdOf(key)[0]);
    const authors = new Set([...changed.keys()].map(author));
    for (const [logKey, from] of changed) if (this.isSecond(logKey)) this.#cut(logKey, from);
    for (const { key, length } of [...this.#second.logs()]) {
      if (!authors.has(author(key))) continue;
      const isDue = (record: StoredRecord) =>
        isExpiringRelation(record) || record.header.seq >= (changed.get(key) ?? Infinity);
      for (let at = 0; at < length; at += RECORDS_PER_READ) {
        await this.#second.read(key, at, at + RECORDS_PER_READ, (page) => {
          this.reader.show(page.filter(isDue));
        });
      }
    }
    this.reader.show(await this.reader.readState());
  }

  /** Undoes a retraction. The body of the retracted message then counts as missing, and other devices are asked for it. */
  async #undoRetraction(record: StoredRecord, isDisowned: boolean): Promise<void> {
    const id = await this.#bodies.undoRetraction(record, isDisowned);
    if (id === undefined) return;
    for (const log of [this.#first, this.#second])
      await log.restoreBodies(id, (found) => this.#bodies.isMissing(found));
  }

  /** Ends all logs of this device, because its keys are being replaced. */
  async close(): Promise<void> {
    await this.settled();
    const [, writing] = logIdOf(this.#second.ownKey);
    const logs = this.endsOf(toHex(this.#deps.self)).filter(([it]) => !equalBytes(it, writing));
    const { logKey } = await this.writeSecond('closed', { v: 1, logs });
    this.#deps.onWritten(logKey);
  }

  *logs(): Iterable<DeviceLog> {
    yield* this.#first.logs();
    yield* this.#second.logs();
  }

  log(key: string): DeviceLog | undefined {
    return this.#first.log(key) ?? this.#second.log(key);
  }

  isSecond(key: string): boolean {
    return this.#second.log(key) !== undefined || this.#second.loose.has(key);
  }

  /** Returns the keys of the logs that this device currently writes. */
  get ownKeys(): readonly string[] {
    return [this.#first.ownKey, this.#second.ownKey];
  }

  /** A name that is too long for the first log is shortened there, and follows in full in the second log. */
  write<K extends RecordKind>(kind: K, body: RecordBodies[K], batch: RecordBatch = {}) {
    const name = 'name' in body && kind !== 'file' ? body.name : '';
    const short = truncate(name, kind === 'profile' ? DISPLAY_NAME_BYTES_MAX : POOL_NAME_BYTES_MAX);
    const relationsOf = (of: Bytes) => [relation('name', { v: 1, of, name })];
    const stored = short === name ? body : { ...body, name: short };
    const store = storeInBatch(short === name ? batch : { relationsOf }, this.#second, this.#deps);
    return this.#first.append({ kind, body: encodeCbor(stored) }, store);
  }

  /** `flags` has FLAG_SHOWN if people should be told when their version does not know the kind. */
  writeSecond<K extends SecondKind>(
    kind: K,
    body: SecondBodies[K],
    flags = 0,
    rowsOf?: RecordBatch['rowsOf'],
  ): Promise<StoredRecord> {
    const store = storeInBatch({ rowsOf }, this.#second, this.#deps);
    return this.#second.append({ kind, flags, body: encodeCbor(body) }, store);
  }

  /**
   * Deletes the body of a record on every device. Other devices ignore the retraction unless this user wrote the record
   * or is an owner.
   */
  async retract(record: StoredRecord): Promise<readonly StoredRecord[]> {
    const former = this.#moved.formerId(record);
    const ids = [record.id, ...(former === undefined ? [] : [fromHex(former) ?? record.id])];
    // [CON-10] Previews are separate records, which are retracted together with their file.
    if (record.header.kind === 'file')
      ids.push(...(await this.partsOf(record.id)).map(({ id }) => id));
    const { kind } = record.header;
    const isBundle = kind === 'parcel' || kind === 'backupParcel';
    const flags = isBundle ? FLAG_ROUTINE : kind === 'board' ? FLAG_BULK : 0;
    return this.#second.appendTogether(
      ids.map((of) => ({ kind: 'retract', flags, body: encodeCbor({ v: 1, of }) })),
    );
  }

  /** Resolves once all work that was started before the call is stored. */
  async settled(): Promise<void> {
    await Promise.all([this.#first.settled(), this.#second.settled(), this.early.settled()]);
    await this.#applyingEnds;
    // The logs are awaited again, because records of one kind of log may have caused changes in the other kind.
    await Promise.all([this.#first.settled(), this.#second.settled()]);
  }

  get missingBodies(): MissingBodies {
    return this.#bodies.missing;
  }

  /**
   * Must be called when this device's clock may be correct again. Resolves with true if a new log was started for that
   * reason.
   */
  async onClockSet(): Promise<boolean> {
    const hasNewFirst = await this.#first.onClockSet();
    return (await this.#second.onClockSet()) || hasNewFirst;
  }

  /** Validates and stores a peer's records. Known records are skipped; signatures are verified in parallel. */
  async addFromPeer(
    wires: readonly WireRecord[],
    from?: RecordSource,
    isFromAuthor?: IsFromAuthor,
  ): Promise<RecordsResult> {
    const ofSecond = wires.filter(({ record }) => isOfSecondLog(record));
    const ofFirst = wires.filter((wire) => !ofSecond.includes(wire));
    const first = await this.#first.addFromPeer(ofFirst, from, isFromAuthor);
    const second = await this.#second.addFromPeer(
      await this.expired.withoutOrphans(ofSecond),
      from,
    );
    if (await this.unconfirmed.followBranches(wires)) this.#applyEnds();
    // Relations may have arrived before their expired or withheld messages, so they are checked here.
    await this.expired.deleteRelationsTo([...first.stored, ...first.loose]);
    const rolledBack = [...first.rolledBack, ...second.rolledBack];
    // After a rollback, the former keys may have closed their logs without knowing all of their records, so the closing
    // is cancelled.
    const closing = rolledBack.map(({ key }) => this.ends.closingOf(deviceOf(key))).find(Boolean);
    const isFormer = closing !== undefined && this.#deps.isFormerSelf(closing.record.header.device);
    const reopened = isFormer ? await this.#second.reopen(closing.record) : undefined;
    const stored = [...first.stored, ...second.stored];
    if (this.#moved.doubled.length > 0) await this.#mover.mergeDoubled();
    // New moves are checked after every batch, because the body of a `moved` record may arrive after its header.
    const movedIds = this.#moved.takeNewIds();
    for (const log of movedIds.length > 0 ? [this.#first, this.#second] : [])
      rolledBack.push(...(await log.moveAllAfter(movedIds)));
    if (movedIds.length > 0 || stored.some(({ logKey }) => this.#moved.hasMoved(logKey)))
      await this.#mover.dropReplaced();
    return {
      stored,
      loose: [...first.loose, ...second.loose],
      needsChains: first.needsChains || second.needsChains,
      refused: [...first.refused, ...second.refused],
      contradicting: [...first.contradicting, ...second.contradicting],
      conflicts: [...first.conflicts, ...second.conflicts],
      missigned: [...first.missigned, ...second.missigned],
      rolledBack: reopened === undefined ? rolledBack : [...rolledBack, reopened],
    };
  }
}
