// The records that their devices wrote again in another log, and where the copies are.

import { type Bytes, type SecondBodies, toHex } from '@rockpool/protocol';
import { deviceOf, logKeyOf, type Position, type StoredRecord } from './device-log.ts';

/** [REC-11] In place of an incarnation: the records have no copies, because their bodies were deleted. */
export const NO_LOG: Bytes = new Uint8Array(16);

export class MovedRecords {
  /** By the position of the copy: the former id (hex). */
  readonly #formerIds = new Map<string, string>();
  /** By former id (hex). */
  readonly #copies = new Map<string, readonly Position[]>();
  /** The devices (hex) that have moved records, also by their former ids. */
  readonly #devices = new Set<string>();
  /** The former ids (hex) that have several copies. */
  readonly #doubled = new Set<string>();
  readonly #newIds: Bytes[] = [];
  readonly #idsOf: (device: string) => readonly string[];

  /** `idsOf`: the ids (hex) whose records a device may move. */
  constructor(idsOf = (device: string): readonly string[] => [device]) {
    this.#idsOf = idsOf;
  }

  /** Reads a `moved` of this device. Returns what is new in it. */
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
      if (copies.length > 1) this.#doubled.add(id);
      return [[id, copy] as const];
    });
  }

  /** The places of the copies, for each record that has several. */
  get doubled(): readonly (readonly Position[])[] {
    return [...this.#doubled].map((id) => this.#copies.get(id) ?? []);
  }

  /** The former ids that were added since the last call. */
  takeNewIds(): readonly Bytes[] {
    return this.#newIds.splice(0);
  }

  /** The id that a record had in an earlier log of its device. */
  formerId({ logKey, header }: StoredRecord): string | undefined {
    return this.#formerIds.get(`${logKey}/${header.seq}`);
  }

  /** Where anybody claims to have written this record again. */
  claimedCopies(id: Bytes): readonly Position[] {
    return this.#copies.get(toHex(id)) ?? [];
  }

  /** Whether the device of this log has moved any record. */
  hasMoved(logKey: string): boolean {
    return this.#devices.has(deviceOf(logKey));
  }

  /** Where the device of this log wrote one of its records again. */
  copiesOf(logKey: string, id: Bytes): readonly Position[] {
    const isOther = (key: string) =>
      key !== logKey && this.#idsOf(deviceOf(key)).includes(deviceOf(logKey));
    return this.claimedCopies(id).filter(([key]) => isOther(key));
  }
}
