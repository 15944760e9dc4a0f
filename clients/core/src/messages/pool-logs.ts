// Both logs of all devices in one pool. The first log has only what the first release can read, whose readers would stop
// at anything else; the second log has all later kinds of records.

import {
  type Bytes,
  DISPLAY_NAME_BYTES_MAX,
  encodeCbor,
  equalBytes,
  fromHex,
  type Head,
  isOfSecondLog,
  MOVED_RECORDS_MAX,
  POOL_NAME_BYTES_MAX,
  type RecordBodies,
  type RecordKind,
  type SecondBodies,
  type SecondKind,
  toHex,
  type WireRecord,
} from '@rockpool/protocol';
import { RECORDS_PER_READ } from '../limits.ts';
import { truncate } from './clean-text.ts';
import {
  type DeviceLog,
  type HeldRecord,
  type Position,
  positionOf,
  shownTime,
} from './device-log.ts';
import { EarlyRecords, type EarlyRecordsHost } from './early-records.ts';
import { HybridClock } from './hybrid-clock.ts';
import { KeptBodies, type KeptBodiesHost } from './kept-bodies.ts';
import { type End, endsOf, LogEnds } from './log-ends.ts';
import { LogReader } from './log-reader.ts';
import { MovedRecords } from './moved-records.ts';
import { PoolLog } from './pool-log.ts';
import type { PoolLogHost, RecordsResult } from './pool-log-host.ts';
import type { RecordContext } from './validate-record.ts';

export interface PoolLogsHost
  extends Omit<
      PoolLogHost,
      | 'which'
      | 'clock'
      | 'moved'
      | 'citedHead'
      | 'keepsBody'
      | 'onMoved'
      | 'onStored'
      | 'recordContext'
    >,
    Pick<EarlyRecordsHost, 'onEarly' | 'onEarlyRemoved'>,
    Pick<KeptBodiesHost, 'userOf' | 'isByOwner' | 'isExpired' | 'isWithheld'> {
  /** Like PoolLogHost's. `wasEarly` tells whether the record was shown before. */
  onStored(record: HeldRecord, wasEarly: boolean): void;
  /** Records were read from the store, maybe not for the first time, or come from an export. */
  onRead(records: readonly HeldRecord[]): void;
  /** The link of the pool's chain that new records of a log cite. */
  citedHead(which: PoolLogHost['which']): Head;
  recordContext(): Omit<RecordContext, 'endOf'>;
  /** Reads new links of the pool's chain. Returns whether one of them ends logs. */
  readChainEnds(): boolean;
  /** Where the pool's chain ends a log. */
  chainEndOf(logKey: string): End | undefined;
  /** This device wrote a record on its own. */
  onWritten(logKey: string): void;
}

export class PoolLogs {
  /** Grows when a stored record gets the body that it lacked. */
  filledBodies = 0;
  readonly early: EarlyRecords;
  readonly reader: LogReader;
  readonly #first: PoolLog;
  readonly #second: PoolLog;
  readonly #bodies: KeptBodies;
  readonly #moved = new MovedRecords();
  readonly #ends = new LogEnds();
  readonly #host: PoolLogsHost;

  constructor(host: PoolLogsHost) {
    this.#host = host;
    const bodies = new KeptBodies({
      ...host,
      moved: this.#moved,
      deleteBodies: (positions, id) => this.#deleteBodies(positions, id),
    });
    this.#bodies = bodies;
    const recordContext = () => ({
      ...host.recordContext(),
      endOf: (key: string) => this.endOf(key),
    });
    const early = new EarlyRecords({
      ...host,
      recordContext,
      log: (key) => this.log(key),
      onEarly: (record) => {
        if (!bodies.isDeleted(record) && !host.isWithheld(record)) host.onEarly(record);
      },
    });
    this.early = early;
    const clock = new HybridClock();
    const logOf = (which: PoolLogHost['which']) =>
      new PoolLog({
        ...host,
        clock,
        moved: this.#moved,
        which,
        citedHead: () => host.citedHead(which),
        keepsBody: (record) => bodies.keeps(record),
        recordContext,
        onStored: (record, from) => {
          const wasEarly = early.onStored(record);
          bodies.add(record);
          if (from === 'export') host.onRead([record]);
          else host.onStored(record, wasEarly);
          this.#readEnds([record]);
        },
        onRemoved: (record) => {
          if (record.wire.body === undefined) this.filledBodies++;
          host.onRemoved(record);
        },
        onCut: (logKey, length) => {
          bodies.cut(logKey, length);
          host.onCut(logKey, length);
        },
        onMoved: (records, first) => void this.#writeMoved(records, first).catch(() => {}),
      });
    this.#first = logOf('first');
    this.#second = logOf('second');
    this.reader = new LogReader({
      logs: [this.#second, this.#first],
      bodies,
      onRead: (records) => {
        host.onRead(records);
        this.#readEnds(records);
      },
    });
  }

  /** Shows the names and the newest record of each log. Everything else is left to `reader`. */
  async load(): Promise<void> {
    await this.#bodies.load(this.#host.platform.store);
    await this.#first.load();
    await this.#second.load();
    this.#host.readChainEnds();
    const state = await this.reader.readState();
    for (const record of [...state, ...this.reader.newest()]) this.#ends.add(record);
    await this.#hideBeyondEnds();
    const counts = ({ logKey, header }: HeldRecord) => header.seq < (this.log(logKey)?.length ?? 0);
    this.reader.show([...state.filter(counts), ...this.reader.newest()]);
  }

  #readEnds(records: readonly HeldRecord[]): void {
    const closing = records.filter((record) => this.#ends.add(record));
    if (closing.length > 0) void this.#hideBeyondEnds().catch(() => {});
  }

  #deleteBodies(positions: readonly Position[], id?: Bytes): void {
    const early = id && this.early.find(toHex(id));
    if (early !== undefined && this.#bodies.isRetracted(early)) this.#host.onEarlyRemoved(early);
    for (const log of [this.#first, this.#second]) {
      // If this fails, the body is deleted when the record is read again.
      log
        .deleteBodies(positions, id, (record) => this.#bodies.dropIfDeleted(record))
        .catch(() => {});
    }
  }

  /** Whether to show a line for a retracted record. Expired and withheld records get none. */
  showsRetraction(record: HeldRecord): boolean {
    const { isExpired, isWithheld } = this.#host;
    return this.#bodies.isRetracted(record) && !isExpired(record) && !isWithheld(record);
  }

  /** Whether a record is retracted or has expired. */
  isDeleted(record: HeldRecord): boolean {
    return this.#bodies.isDeleted(record);
  }

  /** Deletes expired bodies in one page of a log. Returns the seq up to which its records are older than this time. */
  async deleteBefore(logKey: string, from: number, timeMs: number): Promise<number> {
    const log = this.isSecond(logKey) ? this.#second : this.#first;
    const page = await log.read(logKey, from, from + RECORDS_PER_READ);
    const newer = page.findIndex((record) => shownTime(record).ms >= timeMs);
    const old = (newer === -1 ? page : page.slice(0, newer)).map(positionOf);
    await log.deleteBodies(old, undefined, (record) => this.#bodies.dropIfDeleted(record));
    return from + old.length;
  }

  /** The id (hex) that a record had in an earlier log of its device. */
  formerId(record: HeldRecord): string | undefined {
    return this.#moved.formerId(record);
  }

  /** Whether the device of this log has written the record with this id again in another log. */
  isMoved(logKey: string, id: Bytes): boolean {
    return this.#moved.copiesOf(logKey, id).length > 0;
  }

  /** The record with this id, or its copy if it was moved, followed by its edits. Empty if it is not stored. */
  async findWithEdits(id: Bytes): Promise<readonly HeldRecord[]> {
    const found = await this.reader.findAll(id);
    const edits = found.filter((record) => !equalBytes(record.id, id));
    const [record] =
      edits.length < found.length
        ? found.filter((it) => !edits.includes(it))
        : await this.reader.readAt(this.#moved.claimedCopies(id));
    return record === undefined ? [] : [record, ...edits];
  }

  /** Hides records that do not count any more, and asks for missing ones that do. */
  async chainChanged(): Promise<void> {
    if (!this.#host.readChainEnds()) return;
    await this.#hideBeyondEnds();
    for (const log of this.logs()) {
      if ((this.endOf(log.key)?.count ?? 0) > log.length) this.#host.onShortened(log);
    }
  }

  /** Undefined while the log may grow. */
  endOf(logKey: string): End | undefined {
    return this.#host.chainEndOf(logKey) ?? this.#ends.endOf(logKey);
  }

  async #hideBeyondEnds(): Promise<void> {
    this.early.removeBeyondEnds();
    await Promise.all([this.#first.hideBeyondEnds(), this.#second.hideBeyondEnds()]);
  }

  /** Ends all logs of this device, because its keys are being replaced. */
  async close(): Promise<void> {
    await this.settled();
    const others = [...this.logs()].filter(({ key }) => key !== this.#second.ownKey);
    const logs = endsOf(others, toHex(this.#host.self));
    const { logKey } = await this.writeSecond('closed', { v: 1, logs });
    this.#host.onWritten(logKey);
  }

  *logs(): Iterable<DeviceLog> {
    yield* this.#first.logs();
    yield* this.#second.logs();
  }

  log(key: string): DeviceLog | undefined {
    return this.#first.log(key) ?? this.#second.log(key);
  }

  isSecond(key: string): boolean {
    return this.#second.log(key) !== undefined;
  }

  /** Keys of the logs that this device currently writes. */
  get ownKeys(): readonly string[] {
    return [this.#first.ownKey, this.#second.ownKey];
  }

  /** Names that are too long for the first log are shortened there, and follow in full in the second. */
  async write<K extends RecordKind>(kind: K, body: RecordBodies[K]): Promise<HeldRecord> {
    const name = 'name' in body && kind !== 'file' ? body.name : '';
    const short = truncate(name, kind === 'profile' ? DISPLAY_NAME_BYTES_MAX : POOL_NAME_BYTES_MAX);
    if (short === name) return this.#first.append({ kind, body: encodeCbor(body) });
    const record = await this.#first.append({ kind, body: encodeCbor({ ...body, name: short }) });
    const { logKey } = await this.writeSecond('name', { v: 1, of: record.id, name });
    this.#host.onWritten(logKey);
    return record;
  }

  /** `flags` has FLAG_SHOWN if people should be told when their version does not know the kind. */
  writeSecond<K extends SecondKind>(
    kind: K,
    body: SecondBodies[K],
    flags = 0,
  ): Promise<HeldRecord> {
    return this.#second.append({ kind, flags, body: encodeCbor(body) });
  }

  /** Deletes the body of a record on every device. Others ignore it unless this person wrote it or is an owner. */
  async retract(record: HeldRecord): Promise<readonly HeldRecord[]> {
    const former = this.#moved.formerId(record);
    const ids = [record.id, ...(former === undefined ? [] : [fromHex(former) ?? record.id])];
    return Promise.all(ids.map((of) => this.writeSecond('retract', { v: 1, of })));
  }

  /** Replies and retractions of the former ids still apply. */
  async #writeMoved(records: readonly HeldRecord[], { header }: HeldRecord): Promise<void> {
    const bodies: SecondBodies['moved'][] = [];
    for (let at = 0; at < records.length; at += MOVED_RECORDS_MAX) {
      const from = records.slice(at, at + MOVED_RECORDS_MAX).map(({ id }) => id);
      bodies.push({ v: 1, from, to: [header.incarnation, header.seq + at] });
    }
    // At once, because a peer may send the former records back before these are stored.
    for (const body of bodies) this.#bodies.addMoved(header.device, body);
    const written = await Promise.all(bodies.map((body) => this.writeSecond('moved', body)));
    for (const { logKey } of written) this.#host.onWritten(logKey);
  }

  /** [REC-11] Removes moved records from the ends of logs, once their copies are here. */
  async #dropMoved(): Promise<void> {
    const isReplaced = ({ logKey, id }: HeldRecord) =>
      this.#moved.copiesOf(logKey, id).some(([key, seq]) => seq < (this.log(key)?.length ?? 0));
    await this.#first.dropNewest(isReplaced);
    await this.#second.dropNewest(isReplaced);
  }

  /** Resolves once everything that was begun before is stored. */
  async settled(): Promise<void> {
    await Promise.all([this.#first.settled(), this.#second.settled(), this.early.settled()]);
    // Records of one kind of log may have caused changes in the other.
    await Promise.all([this.#first.settled(), this.#second.settled()]);
  }

  /** Ids of records whose bodies others may still have. */
  missingBodies(): readonly Bytes[] {
    return this.#bodies.missing();
  }

  /** To be called when this device's clock may be correct again. True if a new log was started for that reason. */
  async onClockSet(): Promise<boolean> {
    const hasNewFirst = await this.#first.onClockSet();
    return (await this.#second.onClockSet()) || hasNewFirst;
  }

  /** Validates and stores a peer's records. Known records are skipped; signatures are verified in parallel. */
  async addFromPeer(
    wires: readonly WireRecord[],
    from?: 'peer' | 'export',
  ): Promise<RecordsResult> {
    const ofSecond = wires.filter(({ record }) => isOfSecondLog(record));
    const ofFirst = wires.filter((wire) => !ofSecond.includes(wire));
    const first = await this.#first.addFromPeer(ofFirst, from);
    const second = await this.#second.addFromPeer(ofSecond, from);
    const stored = [...first.stored, ...second.stored];
    if (stored.some(({ logKey }) => this.#moved.hasMoved(logKey))) await this.#dropMoved();
    return {
      stored,
      needsChains: first.needsChains || second.needsChains,
      refused: [...first.refused, ...second.refused],
      contradicting: [...first.contradicting, ...second.contradicting],
      conflicts: [...first.conflicts, ...second.conflicts],
      missigned: [...first.missigned, ...second.missigned],
      rolledBack: [...first.rolledBack, ...second.rolledBack],
    };
  }
}
