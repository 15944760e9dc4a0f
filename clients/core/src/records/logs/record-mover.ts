// [REC-11] Announces that records have been copied into another log, and removes the originals once the copies are stored.

import {
  type Bytes,
  equalBytes,
  MOVED_RECORDS_MAX,
  type SecondBodies,
  toHex,
} from '@rockpool/protocol';
import {
  type DeviceLog,
  deviceOf,
  logIdOf,
  type Position,
  positionOf,
  type StoredRecord,
} from './device-log.ts';
import type { KeptBodies } from './kept-bodies.ts';
import { type MovedRecords, NO_LOG } from './moved-records.ts';
import type { PoolLog } from './pool-log.ts';

interface RecordMoverDeps {
  readonly self: Bytes;
  readonly moved: MovedRecords;
  readonly bodies: KeptBodies;
  readonly logs: readonly PoolLog[];
  log(key: string): DeviceLog | undefined;
  idsOf(device: string): readonly string[];
  isMoved(logKey: string, id: Bytes): boolean;
  readAt(positions: readonly Position[]): Promise<readonly StoredRecord[]>;
  writeMoved(body: SecondBodies['moved']): Promise<StoredRecord>;
  onWritten(logKey: string): void;
  onReplaced(place: Position, copies: readonly Position[]): void;
}

export class RecordMover {
  readonly #deps: RecordMoverDeps;

  constructor(deps: RecordMoverDeps) {
    this.#deps = deps;
  }

  /** Writes `moved` records that map the old ids to the copies, so that replies and retractions apply to the copies. */
  async write(
    records: readonly StoredRecord[],
    [log, first]: SecondBodies['moved']['to'],
  ): Promise<void> {
    const bodies: SecondBodies['moved'][] = [];
    for (let at = 0; at < records.length; at += MOVED_RECORDS_MAX) {
      const from = records.slice(at, at + MOVED_RECORDS_MAX).map(({ id }) => id);
      bodies.push({ v: 1, from, to: [log, first + at] });
    }
    // The move is applied before it is stored, so that the originals are refused if a peer sends them back meanwhile.
    for (const body of bodies) this.#deps.bodies.addMoved(this.#deps.self, body);
    const written = await Promise.all(bodies.map((body) => this.#deps.writeMoved(body)));
    for (const { logKey } of written) this.#deps.onWritten(logKey);
  }

  /**
   * [REC-11] After a restore, this device may have moved the same record twice, which leaves two copies. It then
   * declares one copy as moved to the other's position, so that only one remains.
   */
  async mergeDoubled(): Promise<void> {
    const { self } = this.#deps;
    const ownIds = this.#deps.idsOf(toHex(self));
    for (const positions of this.#deps.moved.doubled) {
      const own = positions.filter(([logKey]) => ownIds.includes(deviceOf(logKey)));
      const stored = own.length > 1 ? await this.#deps.readAt(own) : [];
      const copies = stored.filter(({ logKey, id }) => !this.#deps.isMoved(logKey, id));
      const kept = copies.find(({ header }) => equalBytes(header.device, self));
      const body = kept?.wire.body;
      if (kept === undefined || body === undefined) continue;
      for (const copy of copies) {
        if (copy.logKey !== kept.logKey && copy.wire.body && equalBytes(copy.wire.body, body))
          await this.write([copy], [kept.header.incarnation, kept.header.seq]);
      }
    }
  }

  /** [REC-11] Removes moved records from the ends of logs, once their copies are here. */
  async dropReplaced(): Promise<void> {
    const isStored = ([key, seq]: Position) => seq < (this.#deps.log(key)?.length ?? 0);
    const isHere = (copy: Position) => equalBytes(logIdOf(copy[0])[1], NO_LOG) || isStored(copy);
    const isReplaced = ({ logKey, id }: StoredRecord) =>
      this.#deps.moved.copiesOf(logKey, id).some(isHere);
    for (const log of this.#deps.logs) {
      for (const record of await log.dropNewest(isReplaced)) {
        const copies = this.#deps.moved.copiesOf(record.logKey, record.id);
        this.#deps.onReplaced(positionOf(record), copies.filter(isStored));
      }
    }
  }
}
