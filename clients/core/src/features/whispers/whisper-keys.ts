// Seals this device's whispers in one pool, and opens those that it can read. The key of each opened whisper is stored
// and shared with the person's other devices, because devices are added and get new keys.

import {
  type Bytes,
  decodeCbor,
  encodeCbor,
  equalBytes,
  map,
  oneOf,
  type Ref,
  type SecondBodies,
  toHex,
  uint,
} from '@rockpool/protocol';
import {
  type GrantContent,
  type WhisperContent,
  whisperContext,
  whisperSlot,
  whisperTag,
} from '@rockpool/protocol/conversation';
import type { Platform } from '../../base/ports.ts';
import { rowKeys } from '../../base/store/row-keys.ts';
import type { RowWriter } from '../../base/store/row-writer.ts';
import type { Account } from '../../identity/account.ts';
import { newestState, type UserChain } from '../../identity/chains/held-chain.ts';
import { loadRetiredKeys } from '../../identity/retired-keys.ts';
import type { PoolValues } from '../../pool/pool-values.ts';
import { type HeldRecord, type Position, positionOf } from '../../records/logs/device-log.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import { openGrant, openWhisper, sealWhisper, slotOf } from './seal-whisper.ts';
import { type OpenedWhisper, WhisperReaders } from './whisper-readers.ts';

type Sealed = SecondBodies['whisper'];

export interface WhispersHost {
  readonly platform: Platform;
  readonly writer: RowWriter;
  readonly values: Pick<PoolValues, 'whisperKey' | 'shareWhisperKey'>;
  readonly pool: Ref;
  readonly self: Account;
  /** The chain of a member (hex). */
  chainOf(user: string): UserChain | undefined;
  /** Whether a device (hex) may get anything new. */
  isActive(device: string): boolean;
  /** The member (hex) who wrote the record. */
  authorOf(record: HeldRecord): string | undefined;
}

const sealedForShape = map({ v: oneOf(1), seq: uint() });
const ROW_BYTES_MAX = 64;

export class Whispers {
  readonly readers = new WhisperReaders();
  readonly #host: WhispersHost;
  /** Whispers without a key, by record id (hex). Another device of either person may still send one. */
  readonly #unopened = new Map<string, { readonly position: Position; readonly tag: string }>();
  /** The keys that grants have brought, by the tag (hex) of the whisper and then by who wrote the grant. Anybody can name a tag. */
  readonly #granted = new Map<string, Map<string, Bytes>>();
  /** The whispers (hex) that were opened for the first time, with a key that has come after them or apart from them. */
  readonly #openedLate = new Set<string>();
  /** By log key. */
  readonly #ends = new Map<string, number>();

  constructor(host: WhispersHost) {
    this.#host = host;
  }

  /** Reads a whisper or a grant, whomever it is for. */
  add({ logKey, header }: HeldRecord): void {
    this.#ends.set(logKey, Math.max(this.endOf(logKey), header.seq + 1));
  }

  /** The length of a log up to its newest whisper or grant. */
  endOf(logKey: string): number {
    return this.#ends.get(logKey) ?? 0;
  }

  /** Undefined if no device of the recipient is known. */
  async seal(to: Ref, content: Omit<WhisperContent, 'v' | 'to'>): Promise<Sealed | undefined> {
    const seq = this.#newestSeqOf(to);
    const sealed = await this.#seal(to, { v: 1, to: to[1], ...content });
    if (sealed === undefined) return undefined;
    const row = encodeCbor({ v: 1, seq });
    await this.#host.writer.put(rowKeys.sealedFor(whisperTag(sealed.slots)), row);
    return sealed;
  }

  /** Seals the keys of these whispers to the devices that both people have now. */
  sealGrant(to: Ref, whispers: readonly OpenedWhisper[]): Promise<Sealed | undefined> {
    const keys = whispers.map(({ tag, key }) => [tag, key] as const);
    return this.#seal(to, { v: 1, to: to[1], seq: this.#newestSeqOf(to), keys });
  }

  #newestSeqOf(user: Ref): number {
    const chain = this.#host.chainOf(toHex(user[1]));
    return chain === undefined ? 0 : newestState(chain).seq;
  }

  async #seal(to: Ref, content: WhisperContent | GrantContent): Promise<Sealed | undefined> {
    const { platform, pool, self } = this.#host;
    const theirs = this.#slotsOf(to, 'recipient');
    const own = await platform.keys.load(self.keys);
    if (theirs.length === 0 || own === undefined) return undefined;
    const readers = new Map([...this.#slotsOf(self.user, 'author'), ...theirs]);
    const sealing = { context: whisperContext(pool[1], self.device), readers, filler: own.ecdh };
    return sealWhisper(platform, content, sealing);
  }

  /** If two devices have the same slot, the later one in this list gets it: not a borrowed one, and else the newer. */
  #slotsOf(user: Ref, side: 'author' | 'recipient'): readonly (readonly [number, Bytes])[] {
    return [...this.#devicesOf(user).entries()]
      .filter(([, { id }]) => this.#host.isActive(toHex(id)))
      .sort(([, a], [, b]) => Number(a.capability === 'full') - Number(b.capability === 'full'))
      .map(([place, { keys }]) => [whisperSlot(side, place), keys.ecdh]);
  }

  #devicesOf(user: Ref) {
    const chain = this.#host.chainOf(toHex(user[1]));
    return chain === undefined ? [] : newestState(chain).devices;
  }

  /** Undefined unless this person wrote the whisper or it is for them. */
  async open(record: HeldRecord): Promise<WhisperContent | 'newer' | undefined> {
    const { platform, self } = this.#host;
    const body = secondBodyOf(record);
    if (body?.kind !== 'whisper') return undefined;
    const found = await this.#findKey(record, body);
    const { author, isOwn, context } = found;
    const tag = whisperTag(body.slots);
    const keys = found.key ? [found.key] : [...(this.#granted.get(toHex(tag))?.values() ?? [])];
    const tried = await Promise.all(
      keys.map(async (key) => ({
        key,
        content: await openWhisper(platform.crypto, body, { key, context }),
      })),
    );
    const { key, content } = tried.find((it) => it.content !== undefined) ?? {};
    if (key === undefined || content === undefined) {
      this.#unopened.set(toHex(record.id), { position: positionOf(record), tag: toHex(tag) });
      return undefined;
    }
    // The key of newer content is kept too, so that the whisper opens after an update.
    if (content !== 'newer' && !isOwn && !equalBytes(content.to, self.user[1])) return undefined;
    if (!found.isStored) this.#keep(record, key);
    if (!found.isStored && !found.isInSlot) this.#openedLate.add(toHex(record.id));
    if (content === 'newer') return content;
    const other = isOwn ? toHex(content.to) : author;
    const seq = await this.#sealedSeq(record, tag, other);
    this.readers.add({ position: positionOf(record), seq, tag, key, isOwn, other });
    return content;
  }

  /** Reads a grant, if it is by or for this person. Returns the whispers that it may open. */
  async openGrant(record: HeldRecord): Promise<readonly Position[]> {
    const body = secondBodyOf(record);
    if (body?.kind !== 'grant') return [];
    const { key, isStored, author, isOwn, context } = await this.#findKey(record, body);
    const grant = key && (await openGrant(this.#host.platform.crypto, body, { key, context }));
    if (key === undefined || grant === undefined) return [];
    if (!isStored) this.#keep(record, key);
    const tags = grant.keys.map(([tag]) => tag);
    if (isOwn) this.readers.addGrant(tags, { position: positionOf(record), seq: grant.seq });
    for (const [tag, granted] of grant.keys) {
      const byAuthor = this.#granted.get(toHex(tag)) ?? new Map<string, Bytes>();
      this.#granted.set(toHex(tag), byAuthor.set(author, granted));
    }
    const named = new Set(tags.map(toHex));
    return this.#takeUnopened((_, tag) => named.has(tag));
  }

  async #findKey(record: HeldRecord, body: Sealed) {
    const { platform, values, pool, self } = this.#host;
    const author = this.#host.authorOf(record) ?? '';
    const isOwn = author === toHex(self.user[1]);
    const context = whisperContext(pool[1], record.header.device);
    const stored = await platform.store.get(rowKeys.whisperKey(record.id));
    const inSlot = stored === undefined ? await this.#keyInSlot(body, isOwn, context) : undefined;
    // The shared key last, because it may arrive while the slot is tried.
    const key = stored ?? inSlot ?? values.whisperKey(toHex(record.id));
    const source = { isStored: stored !== undefined, isInSlot: inSlot !== undefined };
    return { key, ...source, author, isOwn, context };
  }

  /** If the store fails, the key is found in the same way at the next start. */
  #keep({ id }: HeldRecord, key: Bytes): void {
    const { writer, values } = this.#host;
    void Promise.allSettled([
      writer.put(rowKeys.whisperKey(id), key),
      values.shareWhisperKey(toHex(id), key),
    ]);
  }

  /** How much of the other person's chain a whisper was sealed for. Only the device that wrote it knows; others go by its time. */
  async #sealedSeq({ header }: HeldRecord, tag: Bytes, other: string): Promise<number> {
    const row = await this.#host.platform.store.get(rowKeys.sealedFor(tag));
    const decoded = row && decodeCbor(row, sealedForShape, ROW_BYTES_MAX);
    if (decoded?.ok) return decoded.value.seq;
    const links = this.#host.chainOf(other)?.links ?? [];
    return links.findLastIndex(({ time }) => time <= header.ms);
  }

  /** True once for a whisper that is new to this device although it was stored before, because only now it has the key. */
  takeOpenedLate({ id }: HeldRecord): boolean {
    return this.#openedLate.delete(toHex(id));
  }

  /** Whether this device has opened the whisper, whose body may be deleted by now. */
  async wasOpened({ id }: HeldRecord): Promise<boolean> {
    return (await this.#host.platform.store.get(rowKeys.whisperKey(id))) !== undefined;
  }

  async #keyInSlot(body: Sealed, isOwn: boolean, context: Bytes) {
    const { platform, self } = this.#host;
    const retired = await loadRetiredKeys(platform.store);
    for (const { device, keys } of retired === undefined ? [self] : [self, retired]) {
      const place = this.#devicesOf(self.user).findIndex(({ id }) => equalBytes(id, device));
      if (place === -1) continue;
      const slot = slotOf(body, whisperSlot(isOwn ? 'author' : 'recipient', place));
      const key = await platform.keys.open(keys, slot, context).catch(() => undefined);
      if (key !== undefined) return key;
    }
    return undefined;
  }

  /** The whispers whose keys have come from another device of the person since they were read. */
  takeUnlocked(): readonly Position[] {
    return this.#takeUnopened((id) => this.#host.values.whisperKey(id) !== undefined);
  }

  #takeUnopened(isUnlocked: (id: string, tag: string) => boolean): readonly Position[] {
    const unlocked = [...this.#unopened].filter(([id, { tag }]) => isUnlocked(id, tag));
    for (const [id] of unlocked) this.#unopened.delete(id);
    return unlocked.map(([, { position }]) => position);
  }
}
