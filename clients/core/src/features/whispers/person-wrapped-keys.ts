// [PER-9] Also encrypts the key of each whisper that this device sends to the recipient's person key, which belongs to
// the account and not to a device. The recipient can then read the whisper after signing in on a new device.

import { type Bytes, concatBytes, toHex, utf8 } from '@rockpool/protocol';
import { MAILBOX_ITEM_LIFE_MAX_MS } from '@rockpool/protocol/limits';
import { accountHistory } from '../../identity/chains/account-history.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import { deviceOf, type Position, type StoredRecord } from '../../records/logs/device-log.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import { NEW_DEVICE_MARGIN_MS } from './limits.ts';
import type { WhisperKeys } from './whisper-keys.ts';
import type { OpenedWhisper } from './whisper-readers.ts';

export class PersonWrappedKeys {
  readonly #openPool: OpenPool;
  readonly #keys: WhisperKeys;
  /** The set has the tags (hex) of the whispers for which this person has written a `personGrant` record. */
  readonly #written = new Set<string>();
  /** Lists the `personGrant` records that no key in `#pairs` could decrypt. */
  readonly #unopened: StoredRecord[] = [];
  #pairs: object;

  constructor(openPool: OpenPool, keys: WhisperKeys) {
    this.#openPool = openPool;
    this.#keys = keys;
    this.#pairs = openPool.personKeys.pairs;
  }

  /**
   * Writes a `personGrant` record for each of this device's recent whispers that lacks one. All whispers and wrapped
   * keys must have been loaded first. If the servers do not answer, the next call tries again.
   */
  async writeDue(): Promise<void> {
    const openPool = this.#openPool;
    const { session } = openPool.deps;
    const isDue = ({ position, timeMs = 0, tag }: OpenedWhisper) =>
      deviceOf(position[0]) === openPool.deviceId &&
      session.nowMs() < timeMs + MAILBOX_ITEM_LIFE_MAX_MS &&
      !this.#written.has(toHex(tag));
    const due = [...this.#keys.readers.all()].filter(isDue);
    if (due.length === 0 || !session.online || !openPool.view().mailbox?.isOn) return;
    for (const [user, whispers] of Map.groupBy(due, ({ other }) => other))
      await this.#write(user, whispers);
  }

  async #write(user: string, whispers: readonly OpenedWhisper[]): Promise<void> {
    const openPool = this.#openPool;
    const { members, deps } = openPool;
    const { crypto, random } = deps.platform;
    const to = members.all().get(user)?.entry.user;
    if (to === undefined || (await deps.chains.refreshUser(to)) !== 'ok') return;
    const found = await openPool.personKeys.lookUp([to]);
    const devices = [...(members.all().get(user)?.devices ?? [])];
    const mayBeRemoved =
      !members.has(to) ||
      devices.some(([id, { revocation }]) => !revocation && members.isRemoved(id));
    if (found === undefined || mayBeRemoved || !openPool.isMember || openPool.isSendingPaused)
      return;
    // A recipient without a person key gets a dummy wrapped key that looks the same, so that the record does not reveal
    // the recipient.
    const point = found[0]?.point ?? (await crypto.createInviteKey()).pub;
    for (const { tag, key } of whispers) {
      const slot = await crypto.encrypt(
        point,
        found[0] ? key : random.bytes(key.length),
        this.#infoOf(tag),
      );
      if (openPool.scope.isClosed) return;
      await openPool.writeSecond('personGrant', { v: 1, tag, slot });
      this.#written.add(toHex(tag));
    }
  }

  /** Decrypts a `personGrant` record, and resolves with the positions of the whispers that its key may decrypt. */
  async open(record: StoredRecord): Promise<readonly Position[]> {
    const { authors, userId, deviceId, personKeys, deps } = this.#openPool;
    const [body, author = ''] = [secondBodyOf(record), authors.authorOf(record)];
    if (body?.kind !== 'personGrant') return [];
    if (author === userId) this.#written.add(toHex(body.tag));
    // A whisper written well after this device was added has a slot for the device, so its wrapped key is skipped.
    // Trying it would cost a key exchange for each of the person's keys.
    const chain = authors.chainOf(userId);
    const cameMs = chain?.entries[accountHistory(chain).arrivedSeq.get(deviceId) ?? 0]?.time ?? 0;
    if (author === userId || record.header.ms > cameMs + NEW_DEVICE_MARGIN_MS) return [];
    for (const pair of personKeys.pairs.values()) {
      const key = await deps.platform.crypto.open?.(pair, body.slot, this.#infoOf(body.tag));
      if (key !== undefined) return this.#keys.addUnwrapped(author, [[body.tag, key]]);
    }
    this.#unopened.push(record);
    return [];
  }

  /** If this device has got a new person key, returns the `personGrant` records that it could not decrypt before. */
  takeUnopened(): readonly StoredRecord[] {
    if (this.#pairs === this.#openPool.personKeys.pairs) return [];
    this.#pairs = this.#openPool.personKeys.pairs;
    return this.#unopened.splice(0);
  }

  #infoOf(tag: Bytes): Bytes {
    return concatBytes(utf8('rockpool/person-grant/v1\0'), this.#openPool.ref[1], tag);
  }
}
