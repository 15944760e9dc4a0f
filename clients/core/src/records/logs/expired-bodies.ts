// Deletes the bodies of messages, and of their relations, that have expired (CON-5) or are withheld because the pool
// hides its earlier history from this user (CON-4).

import { decodeAnyRecord, equalBytes, toHex, type WireRecord } from '@rockpool/protocol';
import { RECORDS_PER_READ } from '../limits.ts';
import { positionOf, type StoredRecord, shownTime } from './device-log.ts';
import { isPartOfMessage, messageOf } from './expiring-relations.ts';
import type { KeptBodies, KeptBodiesDeps } from './kept-bodies.ts';
import type { PoolLog } from './pool-log.ts';

export interface ExpiryRules extends Pick<KeptBodiesDeps, 'isExpired' | 'isWithheld'> {
  /**
   * Returns true if this device deletes old messages, because of a time limit or because the pool hides its history
   * from this device.
   */
  hasStart(): boolean;
}

export class ExpiredBodies {
  readonly #rules: ExpiryRules;
  readonly #first: PoolLog;
  readonly #second: PoolLog;
  readonly #bodies: KeptBodies;

  constructor(rules: ExpiryRules, first: PoolLog, second: PoolLog, bodies: KeptBodies) {
    this.#rules = rules;
    this.#first = first;
    this.#second = second;
    this.#bodies = bodies;
  }

  /** Deletes the expired and withheld bodies of loose records. */
  async deleteLoose(): Promise<void> {
    await this.deleteRelationsTo(this.#first.loose.shown());
    for (const log of [this.#first, this.#second]) {
      const positions = log.loose.shown().map(positionOf);
      await log.deleteBodies(positions, undefined, (it) => this.#bodies.isDeleted(it));
    }
  }

  /** Deletes expired and withheld bodies in one page of a log. Returns the seq at which the next call continues. */
  async deleteBefore(logKey: string, from: number, timeMs: number): Promise<number> {
    const log = this.#second.log(logKey) === undefined ? this.#first : this.#second;
    const page = await log.read(logKey, from, from + RECORDS_PER_READ);
    const newer = page.findIndex((record) => shownTime(record).ms >= timeMs);
    const old = newer === -1 ? page : page.slice(0, newer);
    if (log === this.#first) await this.deleteRelationsTo(old);
    await log.deleteBodies(old.map(positionOf), undefined, (it) => this.#bodies.dropIfDeleted(it));
    return from + old.length;
  }

  /**
   * Returns true if a relation's body is deleted together with its message. An expired message loses all relations. A
   * withheld message loses only its edits and previews, because other devices cannot tell that a newcomer does not want
   * the other relations.
   */
  #isDeletedWith(message: StoredRecord | undefined, relationKind: string): boolean {
    if (message === undefined) return false;
    return (
      this.#rules.isExpired(message) ||
      (isPartOfMessage(relationKind) && this.#rules.isWithheld(message))
    );
  }

  /** Deletes the relations to those of the given messages that have expired or are withheld. */
  async deleteRelationsTo(records: readonly StoredRecord[]): Promise<void> {
    const gone = records.filter((record) => this.#isDeletedWith(record, 'edit'));
    if (gone.length === 0) return;
    const byId = new Map(gone.map((record) => [toHex(record.id), record]));
    const relations = await this.#second.relationsTo(
      gone.map(({ id }) => id),
      'all',
    );
    await this.#second.deleteBodies(relations, undefined, (relation) => {
      const id = messageOf(relation);
      return this.#isDeletedWith(id && byId.get(toHex(id)), relation.header.kind);
    });
  }

  /** Strips the body from each relation whose message has expired on this device or is withheld. */
  async withoutOrphans(wires: readonly WireRecord[]): Promise<readonly WireRecord[]> {
    if (!this.#rules.hasStart()) return wires;
    const relations = await Promise.all(
      wires.map(async (wire) => {
        const signed = decodeAnyRecord(wire.record);
        const id = signed.ok && messageOf({ header: signed.value.header, wire });
        const message = id && (await this.#first.find(id)).find((it) => equalBytes(it.id, id));
        return message ? { message, kind: signed.value.header.kind } : undefined;
      }),
    );
    return wires.map((wire, at) => {
      const relation = relations[at];
      return relation && this.#isDeletedWith(relation.message, relation.kind)
        ? { record: wire.record }
        : wire;
    });
  }
}
