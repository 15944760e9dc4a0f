// [CON-8] Tracks which devices of the other person can decrypt each of this person's whispers. A whisper is encrypted
// to the devices that its author knew of, and a wrapped key serves the devices that were added later. This module is
// pure.

import { type Bytes, toHex } from '@rockpool/protocol';
import { accountHistory } from '../../identity/chains/account-history.ts';
import { deviceRevocations, withFormerIds } from '../../identity/chains/ended-devices.ts';
import { newestState, type UserChain } from '../../identity/chains/stored-chain.ts';
import type { Position } from '../../records/logs/device-log.ts';

/** Describes a record that carries a whisper's key for the devices in the other person's chain up to entry `seq`. */
export interface KeyRecord {
  readonly position: Position;
  readonly seq: number;
  /**
   * This is set if `seq` is an estimate. The writer may not have known the devices that were added after chain entry
   * `sureSeq`.
   */
  readonly sureSeq?: number;
  /**
   * This is true if release 0.3.0 decrypted the whisper on this device. The delivery status then relies on `seq`, as in
   * 0.3.0, so that an update cannot turn "delivered" back into "undelivered". Wrapping keys still relies on `sureSeq`.
   */
  readonly isOf030?: boolean;
  /** The time at which the whisper was written. Device keys that had expired by then got no slot. */
  readonly timeMs?: number;
}

/** Describes a whisper that this device has decrypted. */
export interface OpenedWhisper extends KeyRecord {
  readonly tag: Bytes;
  readonly key: Bytes;
  /** The other person's user id in hex: the whisper's recipient, or its author if this person is the recipient. */
  readonly other: string;
  readonly isOwn: boolean;
}

export class WhisperReaders {
  /** The map's keys are the whispers' positions. */
  readonly #opened = new Map<string, OpenedWhisper>();
  /**
   * Keeps the wrapped keys that this person's devices wrote, by the whisper's tag (hex) and then by the wrapped key's
   * position.
   */
  readonly #wrappedKeys = new Map<string, Map<string, KeyRecord>>();

  /**
   * Maps a whisper's tag (hex) to the newest seq of this person's own chain for which one of the person's devices has
   * wrapped the whisper's key.
   */
  readonly #ownSeqs = new Map<string, number>();

  add(whisper: OpenedWhisper): void {
    this.#opened.set(whisper.position.join(), whisper);
  }

  /** Forgets a whisper that was deleted or is no longer valid. */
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

  /** Returns the whisper at `position`, followed by the records that wrap its key. */
  keyRecordsOf(position: Position): readonly KeyRecord[] {
    const whisper = this.#opened.get(position.join());
    return whisper ? [whisper, ...(this.#wrappedKeys.get(toHex(whisper.tag))?.values() ?? [])] : [];
  }
}

/**
 * Returns whether the key record was encrypted to the device (hex). The device's keys from before its last renewal
 * count too, because it still has them.
 */
export function canDecrypt(chain: UserChain, device: string, keyRecord: KeyRecord): boolean {
  const former = deviceRevocations(chain).formerOf.get(device) ?? device;
  const entry = newestState(chain).devices.find(({ id }) => toHex(id) === former);
  return (
    entry !== undefined &&
    entry.addedSeq <= keyRecord.seq &&
    wasKnownToWriter(chain, device, keyRecord)
  );
}

/** Returns whether the writer of the key record knew the device (hex) as part of the account, under any of the device's keys. */
export function wasKnownToWriter(
  chain: UserChain,
  device: string,
  keyRecord: Omit<KeyRecord, 'position'>,
): boolean {
  const arrivedSeq = accountHistory(chain).arrivedSeq.get(device) ?? Number.POSITIVE_INFINITY;
  const knownSeq = keyRecord.sureSeq ?? keyRecord.seq;
  if (arrivedSeq > knownSeq || keyRecord.timeMs === undefined) return arrivedSeq <= knownSeq;
  const ids = withFormerIds(deviceRevocations(chain), device);
  // The writer skipped devices whose keys had expired in its copy of the chain, even if they had been extended since.
  const { devices } = chain.states[knownSeq] ?? newestState(chain);
  const known = devices.findLast(({ id }) => ids.includes(toHex(id)));
  return known !== undefined && known.expiry > keyRecord.timeMs;
}
