// Which bodies of records this device keeps, and which it lacks. A retraction deletes the body of a record, of its edits and
// previews, and of what its author wrote again in another log. Expired and withheld bodies are deleted in the same way.

import { type Bytes, type SecondBodies, type SecondBody, toHex } from '@rockpool/protocol';
import { meaningOf } from '@rockpool/protocol/conversation';
import type { StorePort } from '../../base/ports.ts';
import { MISSING_BODIES_MAX } from '../limits.ts';
import { BodyBudget } from './body-budget.ts';
import { type Position, positionOf, type StoredRecord } from './device-log.ts';
import { wholeOf } from './expiring-relations.ts';
import { MissingBodies, type MissingBodiesDeps } from './missing-bodies.ts';
import type { MovedRecords } from './moved-records.ts';
import { Retractions } from './retractions.ts';
import { secondBodyOf } from './second-body.ts';

/** Other bodies are not decoded here, because an opening reads thousands of them. */
const APPLIED_KINDS = ['retract', 'moved'];

export interface KeptBodiesDeps extends MissingBodiesDeps {
  readonly moved: MovedRecords;
  /** The member who owns the device (hex). */
  userOf(device: Bytes): string | undefined;
  isByOwner(record: StoredRecord): boolean;
  /** The loose record in the place of this one. */
  looseAt(record: StoredRecord): StoredRecord | undefined;
  lengthOf(logKey: string): number;
  /** The record is older than this device keeps bodies. */
  isExpired(record: StoredRecord): boolean;
  /** Others do not send its body here, because it is from before this person joined. */
  isWithheld(record: StoredRecord): boolean;
  /** Deletes the retracted or expired bodies at these positions, and those of the record with this id and of its edits. */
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

  /** Whether to store the body of a record that a peer sent. */
  keeps(record: StoredRecord): boolean {
    const { header, wire } = record;
    if (isLasting(record)) return true;
    if (this.isDeleted(record)) return false;
    // Its body was charged to the budget when it became loose.
    if (this.#deps.looseAt(record) === record) return true;
    const author = this.#deps.userOf(header.device) ?? toHex(header.device);
    const isKept = this.#budget.consume(author, header.ms, wire.body?.length ?? 0);
    if (!isKept && this.#refused.size < MISSING_BODIES_MAX) this.#refused.add(toHex(record.id));
    return isKept;
  }

  /** A record was stored or read, maybe not for the first time. False if it must not have a body. */
  add(record: StoredRecord, isNew = false): boolean {
    const body = APPLIED_KINDS.includes(record.header.kind) ? secondBodyOf(record) : undefined;
    if (body !== undefined) this.#apply(record, body);
    const isDeleted = this.dropIfDeleted(record);
    const position = positionOf(record);
    if (record.wire.body !== undefined) {
      this.missing.delete(record.id);
      // Expired and withheld bodies are not deleted here, but a page at a time by `deleteBefore`.
      if (isDeleted && this.isRetracted(record)) this.#deps.deleteBodies([position]);
    } else if (this.isMissing(record) && !this.#refused.has(toHex(record.id))) {
      // The body of a loose record comes with the rest of its log.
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
   * Reduces a retraction to one by a plain member, or with `isWhole` cancels it. Returns its message's id if that changes
   * anything.
   */
  async undoRetraction(record: StoredRecord, isWhole: boolean): Promise<Bytes | undefined> {
    const body = record.header.kind === 'retract' ? secondBodyOf(record) : undefined;
    const user = this.#deps.userOf(record.header.device);
    if (body?.kind !== 'retract' || user === undefined) return undefined;
    return (await this.#retractions.undo(body.of, user, isWhole)) ? body.of : undefined;
  }

  /** Notes a `moved` record. Retractions of the former ids also apply to the copies. */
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

  /** Like `isDeleted`, and also stops counting the body of a deleted record as missing. */
  dropIfDeleted(record: StoredRecord): boolean {
    const isDeleted = this.isDeleted(record);
    if (isDeleted) this.missing.delete(record.id);
    return isDeleted;
  }

  /** Whether a record is retracted, has expired or is withheld. */
  isDeleted(record: StoredRecord): boolean {
    return (
      this.isRetracted(record) || this.#deps.isExpired(record) || this.#deps.isWithheld(record)
    );
  }

  /** Whether a record lacks a body that others may send. */
  isMissing(record: StoredRecord): boolean {
    return record.wire.body === undefined && !this.isDeleted(record);
  }

  isRetracted(record: StoredRecord): boolean {
    // Settings cannot be retracted, so that a former owner cannot bring back earlier rules.
    const isRule = record.header.kind === 'setting';
    if (this.#retractions.isEmpty || isLasting(record) || isRule) return false;
    const author = this.#deps.userOf(record.header.device);
    const whole = wholeOf(record);
    return [toHex(record.id), this.#deps.moved.formerId(record), whole && toHex(whole)].some(
      (id) => id !== undefined && this.#retractions.has(id, author),
    );
  }
}

function isLasting({ header }: StoredRecord): boolean {
  return meaningOf(header).isLasting === true;
}
