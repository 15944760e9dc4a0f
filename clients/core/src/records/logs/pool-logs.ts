// Manages both logs of all devices in one pool. A device's first log has texts, files and names, in the form that
// release 0.1.0 signed. Its second log has all other kinds of records.

import {
  type Bytes,
  equalBytes,
  isOfSecondLog,
  type LogEnd,
  toHex,
  type WireRecord,
} from '@rockpool/protocol';
import { logOf } from '../../base/log.ts';
import {
  type DeviceLog,
  deviceOf,
  logIdOf,
  type Position,
  positionOf,
  type StoredRecord,
} from './device-log.ts';
import { EarlyRecords } from './early-records.ts';
import { EndEnforcer } from './end-enforcer.ts';
import { ExpiredBodies } from './expired-bodies.ts';
import { HybridClock } from './hybrid-clock.ts';
import { KeptBodies } from './kept-bodies.ts';
import { type End, LogEnds } from './log-ends.ts';
import { LogReader } from './log-reader.ts';
import { MessageRecords } from './message-records.ts';
import type { MissingBodies } from './missing-bodies.ts';
import { MovedRecords, NO_LOG } from './moved-records.ts';
import { PoolLog } from './pool-log.ts';
import type { IsFromAuthor, PoolLogDeps, RecordSource, RecordsResult } from './pool-log-deps.ts';
import type { PoolLogsDeps } from './pool-logs-deps.ts';
import { RecordMover } from './record-mover.ts';
import { RecordWriter } from './record-writer.ts';
import { UnconfirmedRecords } from './unconfirmed-records.ts';
import type { RecordContext } from './validate-record.ts';

export class PoolLogs {
  /** This counter grows whenever a stored record gets the body that it lacked. */
  filledBodies = 0;
  readonly early: EarlyRecords;
  readonly reader: LogReader;
  readonly writer: RecordWriter;
  readonly messages: MessageRecords;
  readonly ends: LogEnds;
  readonly expired: ExpiredBodies;
  readonly unconfirmed: UnconfirmedRecords;
  readonly #first: PoolLog;
  readonly #second: PoolLog;
  readonly #bodies: KeptBodies;
  readonly #mover: RecordMover;
  readonly #moved = new MovedRecords((device) => this.idsOf(device));
  readonly #enforcer: EndEnforcer;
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
        this.#updateEndsFrom(records);
      },
    });
    this.messages = new MessageRecords(this.reader, this.#second, this.#moved);
    const shared = { ...deps, first: this.#first, second: this.#second, moved: this.#moved };
    this.writer = new RecordWriter({ ...shared, messages: this.messages });
    this.#enforcer = new EndEnforcer({
      ...shared,
      ...{ ends: this.ends, early: this.early, unconfirmed: this.unconfirmed, reader: this.reader },
      isSecond: (key) => this.isSecond(key),
      cut: (key, length) => this.#cut(key, length),
    });
    this.#mover = new RecordMover({
      ...shared,
      bodies,
      logs: [this.#first, this.#second],
      log: (key) => this.log(key),
      idsOf: (device) => this.idsOf(device),
      isMoved: (logKey, id) => this.isMoved(logKey, id),
      readAt: (positions) => this.reader.readAt(positions),
      writeMoved: (body) => this.writer.writeSecond('moved', body),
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
        this.#updateEndsFrom([record]);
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

  /** `onCut` makes the pool forget all of a log from seq `length` on, even loose records, so these are shown again. */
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

  /** [REC-15] Returns true if the record lies beyond a removed author's log end, and awaits a ruling. */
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
    await this.#enforcer.hideBeyondEnds();
    const counts = ({ logKey, header }: StoredRecord) =>
      header.seq < (this.log(logKey)?.length ?? 0);
    // The state records come first, because the pool's settings among them say which messages are hidden.
    this.reader.show(state.filter(counts));
    this.reader.show([...this.reader.newest(), ...this.#shownLoose()]);
    // Adding an empty list moves loose records into their logs if an earlier release has closed their gap.
    await this.addFromPeer([]).catch(this.#deps.onWriteFailed);
  }

  #updateEndsFrom(records: readonly StoredRecord[]): void {
    if (records.filter((record) => this.ends.add(record)).length > 0) this.#enforcer.apply();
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

  /** Returns true if the record is shown as a deleted message. Expired and withheld records are not shown at all. */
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

  /** Returns the ids (hex) whose records a device may move: its present id, and its id before the last key renewal. */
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

  /** Must be called when the pool's chain has grown. */
  chainChanged(): void {
    if (this.#deps.readChainEnds()) this.#enforcer.apply();
  }

  /** Must be called when a member's chain has grown, if that chain revokes a device or renews the same keys a second time. */
  onDevicesEnded(): void {
    this.#enforcer.apply();
  }

  /** Returns the end of a log, or undefined while the log may grow. */
  endOf(logKey: string): End | undefined {
    return this.ends.endOf(logKey);
  }

  /** Returns how many records of a log are confirmed and lie before its end. Only those are sent to other devices. */
  confirmedLength(logKey: string): number {
    const length = Math.min(this.log(logKey)?.length ?? 0, this.unconfirmed.from(logKey));
    return Math.min(length, this.endOf(logKey)?.count ?? length);
  }

  /** Returns the end of each non-empty log of a device (hex id), or its stored length if the log has not ended. */
  endsOf(device: string): readonly LogEnd[] {
    return [...this.logs()].flatMap(({ key, incarnation, length, head }): LogEnd[] => {
      if (deviceOf(key) !== device) return [];
      const { count, id } = this.endOf(key) ?? { count: length, id: head };
      return count === 0 ? [] : [[incarnation, count, id]];
    });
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
    const { logKey } = await this.writer.writeSecond('closed', { v: 1, logs });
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

  /** Resolves once all work that was started before the call is stored. */
  async settled(): Promise<void> {
    await Promise.all([this.#first.settled(), this.#second.settled(), this.early.settled()]);
    await this.#enforcer.settled();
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
    if (await this.unconfirmed.followBranches(wires)) this.#enforcer.apply();
    // Relations may have arrived before their expired or withheld messages, so they are checked here.
    await this.expired.deleteRelationsTo([...first.stored, ...first.loose]);
    const rolledBack = [...first.rolledBack, ...second.rolledBack];
    // If this device renewed its keys after a rollback, its `closed` record may end the old logs too early, because it
    // had lost some of their records. That `closed` record is therefore cancelled.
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
