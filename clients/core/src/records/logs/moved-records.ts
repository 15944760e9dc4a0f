// Tracks the records that their devices wrote again in another log, and where the copies are.

import { type Bytes, type SecondBodies, toHex } from '@rockpool/protocol';
import { deviceOf, logKeyOf, type Position, type StoredRecord } from './device-log.ts';

/** [REC-11] The target log in a `moved` record for records that get no copies, because their bodies were deleted. */
export const NO_LOG: Bytes = new Uint8Array(16);

export class MovedRecords {
  /** Maps the position of each copy to the record's former id (hex). */
  readonly #formerIds = new Map<string, string>();
  /** Maps each former id (hex) to the positions of its copies. */
  readonly #copies = new Map<string, readonly Position[]>();
  /** The ids (hex) of the devices that have moved records, including those devices' former ids. */
  readonly #devices = new Set<string>();
  /** The former ids (hex) that have several copies. */
  readonly #idsWithSeveralCopies = new Set<string>();
  readonly #newIds: Bytes[] = [];
  readonly #idsOf: (device: string) => readonly string[];

  /** `idsOf` returns the device ids (hex) whose records a device may move. */
  constructor(idsOf = (device: string): readonly string[] => [device]) {
    this.#idsOf = idsOf;
  }

  /** Reads a `moved` record of the given device. Returns the moves that were not known yet. */
  add(
    device: Bytes,
    { from, to: [incarnation, first] }: SecondBodies['moved'],
  ): readonly (readonly [formerId: string, copy: Position])[] {
    const logKey = logKeyOf(device, incarnation);
    for (const id of this.#idsOf(toHex(device))) this.#devices.add(id);
    return from.flatMap((bytes, at) => {
      const [id, copy] = [toHex(bytes), [logKey, first + at] as const];
      if (this.#formerIds.get(copy.join('/')) === id) return [];
      this.#newIds.push(bytes);
      this.#formerIds.set(copy.join('/'), id);
      const copies = [...(this.#copies.get(id) ?? []), copy];
      this.#copies.set(id, copies);
      if (copies.length > 1) this.#idsWithSeveralCopies.add(id);
      return [[id, copy] as const];
    });
  }

  /** Returns the positions of the copies, for each record that has several copies. */
  get doubled(): readonly (readonly Position[])[] {
    return [...this.#idsWithSeveralCopies].map((id) => this.#copies.get(id) ?? []);
  }

  /** Returns the former ids that were added since the last call. */
  takeNewIds(): readonly Bytes[] {
    return this.#newIds.splice(0);
  }

  /** Returns the id that a record had in an earlier log of its device. */
  formerId({ logKey, header }: StoredRecord): string | undefined {
    return this.#formerIds.get(`${logKey}/${header.seq}`);
  }

  /** Returns the positions at which anybody claims to have written this record again. */
  claimedCopies(id: Bytes): readonly Position[] {
    return this.#copies.get(toHex(id)) ?? [];
  }

  /** Returns true if the device of this log has moved any record. */
  hasMoved(logKey: string): boolean {
    return this.#devices.has(deviceOf(logKey));
  }

  /** Returns the positions at which the device of this log wrote the record with this id again. */
  copiesOf(logKey: string, id: Bytes): readonly Position[] {
    const isOther = (key: string) =>
      key !== logKey && this.#idsOf(deviceOf(key)).includes(deviceOf(logKey));
    return this.claimedCopies(id).filter(([key]) => isOther(key));
  }
}
