// Tracks which record bodies this device keeps, and which it lacks. A retraction deletes the body of a record, of its
// edits and previews, and of any copy that its author wrote in another log. Expired and withheld bodies are deleted in
// the same way.

import { type Bytes, type SecondBodies, type SecondBody, toHex } from '@rockpool/protocol';
import { kindPropertiesOf } from '@rockpool/protocol/conversation';
import type { StorePort } from '../../base/ports.ts';
import { MISSING_BODIES_MAX } from '../limits.ts';
import { BodyBudget } from './body-budget.ts';
import { type Position, positionOf, type StoredRecord } from './device-log.ts';
import { parentMessageOf } from './expiring-relations.ts';
import { MissingBodies, type MissingBodiesDeps } from './missing-bodies.ts';
import type { MovedRecords } from './moved-records.ts';
import { Retractions } from './retractions.ts';
import { secondBodyOf } from './second-body.ts';

/** Only these kinds affect which bodies are kept. Others are not decoded, because opening a pool reads thousands. */
const APPLIED_KINDS = ['retract', 'moved'];

export interface KeptBodiesDeps extends MissingBodiesDeps {
  readonly moved: MovedRecords;
  /** Returns the member (hex id) who owns the device. */
  userOf(device: Bytes): string | undefined;
  isByOwner(record: StoredRecord): boolean;
  /** Returns the loose record that is stored at this record's position, if any. */
  looseAt(record: StoredRecord): StoredRecord | undefined;
  lengthOf(logKey: string): number;
  /** Returns true if the record is older than the time for which this device keeps bodies. */
  isExpired(record: StoredRecord): boolean;
  /**
   * Returns true if other devices do not send the record's body to this device, because the record is from before this
   * user joined.
   */
  isWithheld(record: StoredRecord): boolean;
  /** Deletes the bodies at these positions, and of the record with this id and its edits, if retracted or expired. */
  deleteBodies(positions: readonly Position[], id?: Bytes): void;
}

export class KeptBodies {
  readonly missing: MissingBodies;
  readonly #deps: KeptBodiesDeps;
  readonly #retractions: Retractions;
  readonly #budget = new BodyBudget();
  readonly #refused = new Set<string>();

  constructor(deps: KeptBodiesDeps) {
    this.#deps = deps;
    this.missing = new MissingBodies(deps);
    this.#retractions = new Retractions(deps.writer, deps.pool);
  }

  async load(store: StorePort): Promise<void> {
    await Promise.all([this.#retractions.load(store), this.missing.load(store)]);
  }

  /** Returns true if the body of a record that a peer sent should be stored. */
  keeps(record: StoredRecord): boolean {
    const { header, wire } = record;
    if (isLasting(record)) return true;
    if (this.isDeleted(record)) return false;
    // A loose record's body was already charged to the budget when the record was stored as loose.
    if (this.#deps.looseAt(record) === record) return true;
    const author = this.#deps.userOf(header.device) ?? toHex(header.device);
    const isKept = this.#budget.consume(author, header.ms, wire.body?.length ?? 0);
    if (!isKept && this.#refused.size < MISSING_BODIES_MAX) this.#refused.add(toHex(record.id));
    return isKept;
  }

  /**
   * Must be called whenever a record is stored or read, and may be repeated. Returns false if the record must not have
   * a body.
   */
  add(record: StoredRecord, isNew = false): boolean {
    const body = APPLIED_KINDS.includes(record.header.kind) ? secondBodyOf(record) : undefined;
    if (body !== undefined) this.#apply(record, body);
    const isDeleted = this.dropIfDeleted(record);
    const position = positionOf(record);
    if (record.wire.body !== undefined) {
      this.missing.delete(record.id);
      // Expired and withheld bodies are left to `ExpiredBodies.deleteBefore`, which deletes a page at a time.
      if (isDeleted && this.isRetracted(record)) this.#deps.deleteBodies([position]);
    } else if (this.isMissing(record) && !this.#refused.has(toHex(record.id))) {
      // A loose record's body is not tracked as missing, because it comes with the rest of its log.
      if (record.header.seq < this.#deps.lengthOf(record.logKey)) this.missing.add(record, isNew);
    }
    return !isDeleted;
  }

  #apply(record: StoredRecord, body: SecondBody): void {
    const { header } = record;
    if (body.kind === 'retract') {
      const user = this.#deps.userOf(header.device);
      if (user === undefined) return;
      const byOwner = this.#deps.isByOwner(record);
      if (this.#retractions.add(body.of, user, byOwner)) this.carryOut(body.of);
    } else if (body.kind === 'moved') {
      this.addMoved(header.device, body);
    }
  }

  /**
   * Cancels a retraction if `isWhole` is true. Otherwise only takes away its owner's authority, so that it applies to
   * its author's own messages alone. Returns the id of the retracted message if anything changed.
   */
  async undoRetraction(record: StoredRecord, isWhole: boolean): Promise<Bytes | undefined> {
    const body = record.header.kind === 'retract' ? secondBodyOf(record) : undefined;
    const user = this.#deps.userOf(record.header.device);
    if (body?.kind !== 'retract' || user === undefined) return undefined;
    return (await this.#retractions.undo(body.of, user, isWhole)) ? body.of : undefined;
  }

  /** Applies a `moved` record. If an original record was retracted, the body of its copy is deleted too. */
  addMoved(device: Bytes, body: SecondBodies['moved']): void {
    const author = this.#deps.userOf(device);
    for (const [id, copy] of this.#deps.moved.add(device, body)) {
      if (this.#retractions.has(id, author)) this.#deps.deleteBodies([copy]);
    }
  }

  /** Deletes the stored bodies that the retractions of this id apply to. */
  carryOut(id: Bytes): void {
    this.#deps.deleteBodies(this.#deps.moved.claimedCopies(id), id);
  }

  /** Works like `isDeleted`, and also stops counting the body of a deleted record as missing. */
  dropIfDeleted(record: StoredRecord): boolean {
    const isDeleted = this.isDeleted(record);
    if (isDeleted) this.missing.delete(record.id);
    return isDeleted;
  }

  /** Returns true if a record is retracted, has expired or is withheld. */
  isDeleted(record: StoredRecord): boolean {
    return (
      this.isRetracted(record) || this.#deps.isExpired(record) || this.#deps.isWithheld(record)
    );
  }

  /** Returns true if a record lacks a body that other devices may send. */
  isMissing(record: StoredRecord): boolean {
    return record.wire.body === undefined && !this.isDeleted(record);
  }

  isRetracted(record: StoredRecord): boolean {
    // Settings cannot be retracted, so that a former owner cannot bring back earlier rules.
    const isRule = record.header.kind === 'setting';
    if (this.#retractions.isEmpty || isLasting(record) || isRule) return false;
    const author = this.#deps.userOf(record.header.device);
    const whole = parentMessageOf(record);
    return [toHex(record.id), this.#deps.moved.formerId(record), whole && toHex(whole)].some(
      (id) => id !== undefined && this.#retractions.has(id, author),
    );
  }
}

function isLasting({ header }: StoredRecord): boolean {
  return kindPropertiesOf(header).isLasting === true;
}
