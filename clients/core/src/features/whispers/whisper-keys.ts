// Encrypts this device's whispers in one pool, and decrypts the whispers that the device can read. The key of each
// decrypted whisper is stored and shared with the person's other devices, because devices are added and get new keys.

import {
  type Bytes,
  bytes,
  type DeviceEntry,
  decodeCbor,
  encodeCbor,
  equalBytes,
  fromHex,
  map,
  oneOf,
  type Ref,
  type SecondBodies,
  toHex,
  uint,
} from '@rockpool/protocol';
import {
  WHISPER_KEY_BYTES,
  type WhisperContent,
  type WrappedKeyContent,
  whisperContext,
  whisperSlotIndex,
  whisperTag,
} from '@rockpool/protocol/conversation';
import { logOf } from '../../base/log.ts';
import type { Platform } from '../../base/ports.ts';
import { rowKeys } from '../../base/store/row-keys.ts';
import { accountHistory } from '../../identity/chains/account-history.ts';
import { newestState } from '../../identity/chains/stored-chain.ts';
import { loadRetiredKeys } from '../../identity/retired-keys.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import { SHORT_ID_DIGITS } from '../../pool/pool-values.ts';
import { type Position, positionOf, type StoredRecord } from '../../records/logs/device-log.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import { encryptWhisper, openWhisper, slotOf, unwrapKeys } from './encrypt-whisper.ts';
import { NEW_DEVICE_MARGIN_MS } from './limits.ts';
import { type KeyRecord, type OpenedWhisper, WhisperReaders } from './whisper-readers.ts';

type WhisperBody = SecondBodies['whisper'];

const keySchema = bytes(WHISPER_KEY_BYTES);
const encryptedForSchema = map({ v: oneOf(1), seq: uint() });
const ROW_BYTES_MAX = 64;

export class WhisperKeys {
  readonly readers = new WhisperReaders();
  readonly #openPool: OpenPool;
  readonly #platform: Platform;
  /**
   * Tracks the whispers that have no key yet, by record id (hex). Another device of the author or the recipient may
   * still send the key.
   */
  readonly #unopened = new Map<string, { readonly position: Position; readonly tag: string }>();
  /**
   * Maps a whisper's tag (hex), and then the user who wrapped the key, to the unwrapped key. Any member can send a key
   * for any tag, so one user's wrong key must not replace another's right one.
   */
  readonly #unwrapped = new Map<string, Map<string, Bytes>>();
  /**
   * The set has the whispers (record ids in hex) that were first decrypted with a wrapped key or with a key from
   * another device of this person, instead of the key in their slot.
   */
  readonly #openedLate = new Set<string>();
  /** Maps a log key to the length of that log up to its newest whisper or wrapped key. */
  readonly #ends = new Map<string, number>();

  constructor(openPool: OpenPool) {
    this.#openPool = openPool;
    this.#platform = openPool.deps.platform;
  }

  /** Tracks the position of a whisper or a wrapped key, whoever its recipient is. */
  add({ logKey, header }: StoredRecord): void {
    this.#ends.set(logKey, Math.max(this.endOf(logKey), header.seq + 1));
  }

  /** Returns the length of a log up to its newest whisper or wrapped key. */
  endOf(logKey: string): number {
    return this.#ends.get(logKey) ?? 0;
  }

  /** Encrypts a whisper for `to`. Returns undefined if no device of the recipient is known. */
  async keyRecord(
    to: Ref,
    content: Omit<WhisperContent, 'v' | 'to'>,
  ): Promise<WhisperBody | undefined> {
    const seq = this.#newestSeqOf(to);
    const encrypted = await this.#encryptFor(to, { v: 1, to: to[1], ...content });
    if (encrypted === undefined) return undefined;
    const row = encodeCbor({ v: 1, seq });
    await this.#openPool.deps.writer.put(rowKeys.encryptedFor(whisperTag(encrypted.slots)), row);
    return encrypted;
  }

  /** Encrypts the keys of the given whispers to the current devices of both people. */
  wrapKeys(to: Ref, whispers: readonly OpenedWhisper[]): Promise<WhisperBody | undefined> {
    const keys = whispers.map(({ tag, key }) => [tag, key] as const);
    return this.#encryptFor(to, { v: 1, to: to[1], seq: this.#newestSeqOf(to), keys });
  }

  #newestSeqOf(user: Ref): number {
    const chain = this.#openPool.authors.chainOf(toHex(user[1]));
    return chain === undefined ? 0 : newestState(chain).seq;
  }

  async #encryptFor(
    to: Ref,
    content: WhisperContent | WrappedKeyContent,
  ): Promise<WhisperBody | undefined> {
    const {
      deps: { platform },
      ref: pool,
      self,
    } = this.#openPool;
    const theirs = this.#slotsOf(to, 'recipient');
    const own = await platform.keys.load(self.keys);
    if (theirs.length === 0 || own === undefined) return undefined;
    const readers = new Map([...this.#slotsOf(self.user, 'author'), ...theirs]);
    const encryption = { context: whisperContext(pool[1], self.device), readers, filler: own.ecdh };
    return encryptWhisper(platform, content, encryption);
  }

  /**
   * If two devices share a slot, the later device in the returned list gets it. A full device wins over a temporary
   * device, and otherwise the device that expires later wins.
   */
  #slotsOf(user: Ref, side: 'author' | 'recipient'): readonly (readonly [number, Bytes])[] {
    const { members, deps } = this.#openPool;
    const member = members.all().get(toHex(user[1]));
    const awaited = member ? members.awaitedDevices(member, deps.session.nowMs()) : [];
    const chain = this.#openPool.authors.chainOf(toHex(user[1]));
    const isFull = ({ capability }: DeviceEntry) => Number(capability === 'full');
    return (chain === undefined ? [] : newestState(chain).devices)
      .filter(
        ({ id }) => this.#openPool.device(toHex(id)) !== undefined || awaited.includes(toHex(id)),
      )
      .sort((a, b) => isFull(a) - isFull(b) || a.expiry - b.expiry)
      .map(({ id, keys }) => [
        whisperSlotIndex(side, this.#slotPositionOf(user, id) ?? 0),
        keys.ecdh,
      ]);
  }

  #slotPositionOf(user: Ref, device: Bytes): number | undefined {
    const chain = this.#openPool.authors.chainOf(toHex(user[1]));
    return chain && accountHistory(chain).slotPlace.get(toHex(device));
  }

  /** Returns undefined unless this person is the whisper's author or recipient. */
  async open(record: StoredRecord): Promise<WhisperContent | 'newer' | undefined> {
    const [platform, { self }] = [this.#platform, this.#openPool];
    const body = secondBodyOf(record);
    if (body?.kind !== 'whisper') return undefined;
    const found = await this.#findKey(record, body);
    const { author, isOwn, contexts } = found;
    const tag = whisperTag(body.slots);
    const keys = found.key ? [found.key] : [...(this.#unwrapped.get(toHex(tag))?.values() ?? [])];
    const tried = await Promise.all(
      keys.flatMap((key) =>
        contexts.map(async (context) => ({
          key,
          content: await openWhisper(platform.crypto, body, { key, context }),
        })),
      ),
    );
    const { key, content } = tried.find((it) => it.content !== undefined) ?? {};
    if (key === undefined || content === undefined) {
      this.#unopened.set(toHex(record.id), { position: positionOf(record), tag: toHex(tag) });
      return undefined;
    }
    // The key is also kept for content from a newer version, so that the whisper can be read after an update.
    if (content !== 'newer' && !isOwn && !equalBytes(content.to, self.user[1])) return undefined;
    if (!found.isStored) this.#storeAndShareKey(record, key);
    if (!found.isStored && !found.isInSlot) this.#openedLate.add(toHex(record.id));
    if (content === 'newer') return content;
    const other = isOwn ? toHex(content.to) : author;
    const encryptedFor = await this.#encryptedFor(record, tag, other);
    const isEstimated = isOwn && found.isStored && encryptedFor.sureSeq !== undefined;
    const isOf030 = isEstimated && (await this.#wasDecryptedBy030(tag));
    this.readers.add({
      position: positionOf(record),
      ...encryptedFor,
      isOf030,
      tag,
      key,
      isOwn,
      other,
    });
    return content;
  }

  /**
   * Reads a `grant` record of wrapped keys, if it is by or for this person. Returns the positions of the whispers that
   * the keys may decrypt.
   */
  async unwrapKeys(record: StoredRecord): Promise<readonly Position[]> {
    const body = secondBodyOf(record);
    if (body?.kind !== 'grant') return [];
    const { key, isStored, author, isOwn, contexts } = await this.#findKey(record, body);
    if (key === undefined) return [];
    const tried = contexts.map((context) =>
      unwrapKeys(this.#platform.crypto, body, { key, context }),
    );
    const wrappedKey = (await Promise.all(tried)).find((it) => it !== undefined);
    if (wrappedKey === undefined) return [];
    if (!isStored) this.#storeAndShareKey(record, key);
    const tags = wrappedKey.keys.map(([tag]) => tag);
    if (isOwn && toHex(wrappedKey.to) === author)
      this.readers.addOwnWrappedKey(tags, wrappedKey.seq);
    else if (isOwn)
      this.readers.addWrappedKey(tags, { position: positionOf(record), seq: wrappedKey.seq });
    return this.addUnwrapped(author, wrappedKey.keys);
  }

  /**
   * Adds the [tag, key] pairs of whispers that the member `author` (hex) has sent. Returns the positions of the
   * whispers that the keys may decrypt.
   */
  addUnwrapped(author: string, keys: WrappedKeyContent['keys']): readonly Position[] {
    for (const [tag, unwrapped] of keys) {
      const byAuthor = this.#unwrapped.get(toHex(tag)) ?? new Map<string, Bytes>();
      this.#unwrapped.set(toHex(tag), byAuthor.set(author, unwrapped));
    }
    const named = new Set(keys.map(([tag]) => toHex(tag)));
    return this.#takeUnopened((_, tag) => named.has(tag));
  }

  async #findKey(record: StoredRecord, body: WhisperBody) {
    const [platform, { ref: pool, self }] = [this.#platform, this.#openPool];
    const author = this.#openPool.authors.authorOf(record) ?? '';
    const isOwn = author === toHex(self.user[1]);
    // [REC-11] A restored device may have written the record again after a renewal. The record is then still encrypted
    // for the device's former id.
    const { device } = record.header;
    const former = this.#openPool.members.formerOf(toHex(device));
    const ids = [device, former === undefined ? undefined : fromHex(former)];
    const contexts = ids.flatMap((id) => (id === undefined ? [] : [whisperContext(pool[1], id)]));
    const stored = await platform.store.get(rowKeys.whisperKey(record.id));
    const inSlot = stored === undefined ? await this.#keyInSlot(body, isOwn, contexts) : undefined;
    // The shared key is read last, because it may arrive while the slot is being tried.
    const key = stored ?? inSlot ?? this.#sharedKey(toHex(record.id));
    const source = { isStored: stored !== undefined, isInSlot: inSlot !== undefined };
    return { key, ...source, author, isOwn, contexts };
  }

  /**
   * Stores a whisper's key, and shares it with the person's other devices. The write is not awaited, because if it
   * fails, the next start decrypts the key again.
   */
  #storeAndShareKey({ id }: StoredRecord, key: Bytes): void {
    const { deps, values } = this.#openPool;
    deps.writer.putUnawaited(rowKeys.whisperKey(id), key);
    if (this.#sharedKey(toHex(id)) !== undefined) return;
    const sharing = values.shared.set('whisper', this.#sharedName(toHex(id)), key);
    logOf(this.#platform, 'whispers').spawn(sharing, 'The key of a whisper was not shared.');
  }

  /** Returns the key of the whisper with this record id (hex), if a device of this person has decrypted the whisper. */
  #sharedKey(id: string): Bytes | undefined {
    return this.#openPool.values.shared.get('whisper', this.#sharedName(id), keySchema);
  }

  #sharedName(id: string): string {
    return `${this.#openPool.id}.${id.slice(0, 2 * SHORT_ID_DIGITS)}`;
  }

  /**
   * Returns the seq of the newest entry in the other person's chain that the whisper's writer knew, which tells which
   * devices got a key. Only the writer stores that seq, so other devices estimate it from the whisper's time. The
   * estimate is too high if the writer was offline, or ran 0.2.0, which neither refreshes the chain nor stores the seq.
   */
  async #encryptedFor(
    { header }: StoredRecord,
    tag: Bytes,
    other: string,
  ): Promise<Omit<KeyRecord, 'position'>> {
    const { authors, members, programs, deviceId, userId } = this.#openPool;
    const row = await this.#platform.store.get(rowKeys.encryptedFor(tag));
    const decoded = row && decodeCbor(row, encryptedForSchema, ROW_BYTES_MAX);
    if (decoded?.ok) return { seq: decoded.value.seq, timeMs: header.ms };
    const chainEntries = authors.chainOf(other)?.entries ?? [];
    const writer = members.newestId(toHex(header.device));
    // A whisper from 0.2.0 may be readable only by the recipient's first device. That is no concern if the writer is
    // another device that has announced its version: it was updated, and wraps the keys of its old whispers itself.
    const mayBeOldest =
      authors.userOf(writer) === userId &&
      (writer === deviceId || programs.view(writer).version === undefined);
    const seqAt = (ms: number) => chainEntries.findLastIndex(({ time }) => time <= ms);
    const sureSeq = mayBeOldest ? 0 : Math.max(0, seqAt(header.ms - NEW_DEVICE_MARGIN_MS));
    return { seq: seqAt(header.ms), sureSeq, timeMs: header.ms };
  }

  /**
   * Returns whether release 0.3.0 decrypted this whisper on this device. Only the first start after the update can
   * tell, so that start stores the answer.
   */
  async #wasDecryptedBy030(tag: Bytes): Promise<boolean> {
    const { logs, deps } = this.#openPool;
    const key = `${rowKeys.encryptedFor(tag)}/0.3.0`;
    if (logs.wasOf030) deps.writer.putUnawaited(key, encodeCbor({ v: 1 }));
    return logs.wasOf030 || (await this.#platform.store.get(key)) !== undefined;
  }

  /**
   * Returns true once for a whisper whose key arrived separately. Such a whisper is new to this device, even if its
   * record was stored earlier.
   */
  takeOpenedLate({ id }: StoredRecord): boolean {
    return this.#openedLate.delete(toHex(id));
  }

  /** Returns whether this device has ever decrypted the whisper, whose body may since have been deleted. */
  async wasOpened({ id }: StoredRecord): Promise<boolean> {
    return (await this.#platform.store.get(rowKeys.whisperKey(id))) !== undefined;
  }

  async #keyInSlot(body: WhisperBody, isOwn: boolean, contexts: readonly Bytes[]) {
    const [platform, { self }] = [this.#platform, this.#openPool];
    const retired = await loadRetiredKeys(platform.store);
    for (const { device, keys } of retired === undefined ? [self] : [self, retired]) {
      const place = this.#slotPositionOf(self.user, device);
      if (place === undefined) continue;
      const slot = slotOf(body, whisperSlotIndex(isOwn ? 'author' : 'recipient', place));
      for (const context of contexts) {
        // Decryption is expected to fail if the slot belongs to another device or contains random bytes.
        const key = await platform.keys.open(keys, slot, context).catch(() => undefined);
        if (key !== undefined) return key;
      }
    }
    return undefined;
  }

  /** Returns the undecrypted whispers whose keys have since arrived from another device of this person. */
  takeUnlocked(): readonly Position[] {
    return this.#takeUnopened((id) => this.#sharedKey(id) !== undefined);
  }

  #takeUnopened(isUnlocked: (id: string, tag: string) => boolean): readonly Position[] {
    const unlocked = [...this.#unopened].filter(([id, { tag }]) => isUnlocked(id, tag));
    for (const [id] of unlocked) this.#unopened.delete(id);
    return unlocked.map(([, { position }]) => position);
  }
}
