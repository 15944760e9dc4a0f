// [CON-8] Which devices of the other person can open each whisper of this person. A whisper is sealed to the devices that its
// author knew of, and a grant brings its key to those that came later. Pure.

import { type Bytes, toHex } from '@rockpool/protocol';
import { accountHistory } from '../../identity/chains/account-history.ts';
import { deviceRevocations, withFormerIds } from '../../identity/chains/ended-devices.ts';
import { newestState, type UserChain } from '../../identity/chains/stored-chain.ts';
import type { Position } from '../../records/logs/device-log.ts';

/** A record that has the key of a whisper for the devices in the other person's chain up to link `seq`. */
export interface KeyRecord {
  readonly position: Position;
  readonly seq: number;
  /** Set if `seq` is an estimate. The writer may not have known the devices that arrived after this link. */
  readonly sureSeq?: number;
  /** 0.3.0 has marked it by the estimate. An update takes no mark back, but grants go by `sureSeq`. */
  readonly isOf030?: boolean;
  /** When a whisper was written. Keys that had expired by then got no slot. */
  readonly timeMs?: number;
}

/** A whisper that this device has opened. */
export interface OpenedWhisper extends KeyRecord {
  readonly tag: Bytes;
  readonly key: Bytes;
  /** Its recipient, or its author if it is for this person (hex). */
  readonly other: string;
  readonly isOwn: boolean;
}

export class WhisperReaders {
  /** By position. */
  readonly #opened = new Map<string, OpenedWhisper>();
  /** The grants of this person's devices, by the tag (hex) of the whisper, then by their position. */
  readonly #wrappedKeys = new Map<string, Map<string, KeyRecord>>();

  /** By the tag (hex) of a whisper: the newest seq of this person's own chain for which one of their devices has granted it. */
  readonly #ownSeqs = new Map<string, number>();

  add(whisper: OpenedWhisper): void {
    this.#opened.set(whisper.position.join(), whisper);
  }

  /** The whisper is deleted, or does not count any more. */
  remove(position: Position): void {
    this.#opened.delete(position.join());
  }

  addWrappedKey(tags: readonly Bytes[], keyRecord: KeyRecord): void {
    for (const tag of tags.map(toHex)) {
      const keyRecords = this.#wrappedKeys.get(tag) ?? new Map<string, KeyRecord>();
      this.#wrappedKeys.set(tag, keyRecords.set(keyRecord.position.join(), keyRecord));
    }
  }

  addOwnWrappedKey(tags: readonly Bytes[], seq: number): void {
    for (const tag of tags) this.#ownSeqs.set(toHex(tag), Math.max(seq, this.ownSeqOf(tag)));
  }

  ownSeqOf(tag: Bytes): number {
    return this.#ownSeqs.get(toHex(tag)) ?? -1;
  }

  get hasWrappedKeys(): boolean {
    return this.#wrappedKeys.size > 0;
  }

  all(): Iterable<OpenedWhisper> {
    return this.#opened.values();
  }

  keyOf(position: Position): Bytes | undefined {
    return this.#opened.get(position.join())?.key;
  }

  /** The whisper at this position itself, and the grants of its key. */
  keyRecordsOf(position: Position): readonly KeyRecord[] {
    const whisper = this.#opened.get(position.join());
    return whisper ? [whisper, ...(this.#wrappedKeys.get(toHex(whisper.tag))?.values() ?? [])] : [];
  }
}

/** Whether the device (hex) has a slot in the seal. After a renewal it still has the keys that it had before. */
export function opens(chain: UserChain, device: string, keyRecord: KeyRecord): boolean {
  const former = deviceRevocations(chain).formerOf.get(device) ?? device;
  const entry = newestState(chain).devices.find(({ id }) => toHex(id) === former);
  return (
    entry !== undefined && entry.addedSeq <= keyRecord.seq && wasThere(chain, device, keyRecord)
  );
}

/** Whether the writer of the seal knew the device (hex) as part of the account, whatever keys it had. */
export function wasThere(
  chain: UserChain,
  device: string,
  keyRecord: Omit<KeyRecord, 'position'>,
): boolean {
  const arrivedSeq = accountHistory(chain).arrivedSeq.get(device) ?? Number.POSITIVE_INFINITY;
  const knownSeq = keyRecord.sureSeq ?? keyRecord.seq;
  if (arrivedSeq > knownSeq || keyRecord.timeMs === undefined) return arrivedSeq <= knownSeq;
  const ids = withFormerIds(deviceRevocations(chain), device);
  // The writer gave no slot to keys whose extension it had not seen.
  const { devices } = chain.states[knownSeq] ?? newestState(chain);
  const known = devices.findLast(({ id }) => ids.includes(toHex(id)));
  return known !== undefined && known.expiry > keyRecord.timeMs;
}
