// [CON-8] When the other party of a whisper adds a device, wraps the whisper's key for that device. The party's older
// devices would share the key too, but they may be lost, or never be online at the same time as the new device.

import { SerialQueue } from '@rockpool/async/serial-queue';
import type { SecondBodies } from '@rockpool/protocol';
import { WRAPPED_KEYS_MAX } from '@rockpool/protocol/conversation';
import type { OpenPool } from '../../pool/open-pool.ts';
import type { RecordBatch } from '../../records/logs/record-batch.ts';
import type { Id } from '../../view/entries.ts';
import { WRAP_DELAY_MAX_MS, WRAP_DELAY_MS } from './limits.ts';
import type { WhisperKeys } from './whisper-keys.ts';
import { canDecrypt, type OpenedWhisper, wasKnownToWriter } from './whisper-readers.ts';

export class WrappedKeyWriter {
  readonly #openPool: OpenPool;
  readonly #keys: WhisperKeys;
  /** The delay doubles with each write, so that a member who keeps adding devices cannot make this device write without end. */
  #delayMs = WRAP_DELAY_MS;
  #cancelTimer: (() => void) | undefined;
  readonly #writes = new SerialQueue();

  constructor(openPool: OpenPool, keys: WhisperKeys) {
    this.#keys = keys;
    this.#openPool = openPool;
  }

  /** Call this when members' devices have changed, and when a whisper has been decrypted. */
  checkSoon(): void {
    this.#cancelTimer ??= this.#openPool.scope.after(this.#delayMs, () => {
      this.#cancelTimer = undefined;
      this.#writes.run(() => this.#writeDue()).catch(this.#openPool.onReadFailed);
    });
  }

  get isPending(): boolean {
    return this.#cancelTimer !== undefined;
  }

  async #writeDue(): Promise<void> {
    const openPool = this.#openPool;
    const { members } = openPool;
    await openPool.allEntries();
    if (openPool.scope.isClosed || !openPool.isMember || openPool.isSendingPaused) return;
    // Normally each party of a whisper wraps its key for the other's new devices. If the other party has left the pool,
    // this device wraps the key for this person's own devices instead.
    const readerOf = ({ other }: OpenedWhisper) =>
      members.all().has(other) ? other : openPool.userId;
    for (const [user, all] of Map.groupBy(this.#keys.readers.all(), readerOf)) {
      const member = members.all().get(user);
      const due = this.#lackingKeys(user, all);
      for (let at = 0; member !== undefined && at < due.length; at += WRAPPED_KEYS_MAX) {
        const keys = due.slice(at, at + WRAPPED_KEYS_MAX);
        const encrypted = await this.#keys.wrapKeys(member.entry.user, keys);
        if (encrypted === undefined || openPool.scope.isClosed) break;
        await writeEncrypted(openPool, 'grant', encrypted);
        this.#delayMs = Math.min(2 * this.#delayMs, WRAP_DELAY_MAX_MS);
      }
    }
  }

  /** Returns the whispers in `all` that some device of the member `other` (hex) may be unable to decrypt. */
  #lackingKeys(other: string, all: readonly OpenedWhisper[]): readonly OpenedWhisper[] {
    const { deps, members, authors, peers } = this.#openPool;
    const member = members.all().get(other);
    const chain = member && deps.chains.user(member.entry.user);
    if (member === undefined || chain === undefined) return [];
    const nowMs = deps.session.nowMs();
    const devices = [...member.devices.keys()].filter(
      (it) => members.deviceInUse(it, nowMs) === it,
    );
    if (other === this.#openPool.userId) {
      const others = devices.filter((it) => it !== this.#openPool.deviceId);
      return all.filter(({ tag }) => {
        const seq = this.#keys.readers.ownSeqOf(tag);
        return !others.every((device) => wasKnownToWriter(chain, device, { seq }));
      });
    }
    return all.filter(({ position, isOwn }) => {
      // An unconfirmed record, written by a since removed device, is synced to nobody, so its wrapped key is ignored.
      const [whisper, ...wrappedKeys] = this.#keys.readers.keyRecordsOf(position);
      const passedOn = wrappedKeys.filter((it) => !authors.isUnconfirmed(it.position));
      const keyRecords = whisper === undefined ? [] : [whisper, ...passedOn];
      // A device stores the key when it decrypts a whisper, so later renewals do not matter for a delivered whisper.
      const isOpened = !isOwn || peers.isDelivered(other, position);
      const hasKey = (device: string) =>
        keyRecords.some(
          (it) =>
            canDecrypt(chain, device, it) || (isOpened && wasKnownToWriter(chain, device, it)),
        );
      return !devices.every(hasKey);
    });
  }
}

/**
 * Appends an encrypted record to this device's second log. Resolves with the entry's id once this device has decrypted
 * the record again, as it does with received ones.
 */
export async function writeEncrypted(
  openPool: OpenPool,
  kind: 'whisper' | 'grant',
  encrypted: SecondBodies['whisper'],
  rowsOf?: RecordBatch['rowsOf'],
): Promise<Id> {
  const entryId = await openPool.writeSecond(kind, encrypted, 0, rowsOf);
  await (await openPool.current()).privateMessages?.opened;
  return entryId;
}
