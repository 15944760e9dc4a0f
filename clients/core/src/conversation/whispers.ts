// Seals this device's whispers in one pool, and opens those that it can read. The key of each opened whisper is stored
// and shared with the person's other devices, because devices are added and get new keys.

import {
  type Bytes,
  equalBytes,
  isDeviceActive,
  type Ref,
  type SecondBodies,
  toHex,
} from '@rockpool/protocol';
import { type WhisperContent, whisperContext, whisperSlot } from '@rockpool/protocol/conversation';
import type { Chains } from '../chains/chains.ts';
import { newestState } from '../chains/held-chain.ts';
import { type HeldRecord, type Position, positionOf } from '../messages/device-log.ts';
import { secondBodyOf } from '../messages/second-body.ts';
import type { Platform } from '../ports.ts';
import type { PoolValues } from '../sharing/pool-values.ts';
import type { Account } from '../store/account.ts';
import { loadRetiredKeys } from '../store/retired-keys.ts';
import { rowKeys } from '../store/row-keys.ts';
import type { RowWriter } from '../store/row-writer.ts';
import { openWhisper, sealWhisper, slotOf } from './seal-whisper.ts';

export interface WhispersHost {
  readonly platform: Platform;
  readonly writer: RowWriter;
  readonly chains: Pick<Chains, 'user'>;
  readonly values: Pick<PoolValues, 'whisperKey' | 'shareWhisperKey'>;
  readonly pool: Ref;
  readonly self: Account;
  nowMs(): number;
  /** The member (hex) who wrote the record. */
  authorOf(record: HeldRecord): string | undefined;
}

export class Whispers {
  readonly #host: WhispersHost;
  /** Whispers without a key, by record id (hex). Another device of the person may still send one. */
  readonly #unopened = new Map<string, Position>();
  /** By log key. */
  readonly #ends = new Map<string, number>();

  constructor(host: WhispersHost) {
    this.#host = host;
  }

  /** Reads a whisper, whomever it is for. */
  add({ logKey, header }: HeldRecord): void {
    this.#ends.set(logKey, Math.max(this.endOf(logKey), header.seq + 1));
  }

  /** The length of a log up to its newest whisper. */
  endOf(logKey: string): number {
    return this.#ends.get(logKey) ?? 0;
  }

  /** Undefined if no device of the recipient is known. */
  async seal(
    to: Ref,
    content: Omit<WhisperContent, 'v' | 'to'>,
  ): Promise<SecondBodies['whisper'] | undefined> {
    const { platform, pool, self } = this.#host;
    const theirs = this.#slotsOf(to, 'recipient');
    const own = await platform.keys.load(self.keys);
    if (theirs.length === 0 || own === undefined) return undefined;
    const readers = new Map([...this.#slotsOf(self.user, 'author'), ...theirs]);
    const sealing = { context: whisperContext(pool[1], self.device), readers, filler: own.ecdh };
    return sealWhisper(platform, { v: 1, to: to[1], ...content }, sealing);
  }

  /** If two devices have the same slot, the later one in this list gets it: not a borrowed one, and else the newer. */
  #slotsOf(user: Ref, side: 'author' | 'recipient'): readonly (readonly [number, Bytes])[] {
    return [...this.#devicesOf(user).entries()]
      .filter(([, device]) => isDeviceActive(device, this.#host.nowMs()))
      .sort(([, a], [, b]) => Number(a.capability === 'full') - Number(b.capability === 'full'))
      .map(([place, { keys }]) => [whisperSlot(side, place), keys.ecdh]);
  }

  #devicesOf(user: Ref) {
    const chain = this.#host.chains.user(user);
    return chain === undefined ? [] : newestState(chain).devices;
  }

  /** Undefined unless this person wrote the whisper or it is for them. */
  async open(record: HeldRecord): Promise<WhisperContent | 'newer' | undefined> {
    const { platform, writer, values, pool, self } = this.#host;
    const body = secondBodyOf(record);
    if (body?.kind !== 'whisper') return undefined;
    const id = toHex(record.id);
    const isOwn = this.#host.authorOf(record) === toHex(self.user[1]);
    const context = whisperContext(pool[1], record.header.device);
    const stored = await platform.store.get(rowKeys.whisperKey(record.id));
    // The shared key last, because it may arrive while the slot is tried.
    const key = stored ?? (await this.#keyInSlot(body, isOwn, context)) ?? values.whisperKey(id);
    if (key === undefined) this.#unopened.set(id, positionOf(record));
    const content = key && (await openWhisper(platform.crypto, body, { key, context }));
    if (key === undefined || content === undefined) return undefined;
    // The key of newer content is kept too, so that the whisper opens after an update.
    if (content !== 'newer' && !isOwn && !equalBytes(content.to, self.user[1])) return undefined;
    if (stored === undefined) {
      void Promise.allSettled([
        writer.put(rowKeys.whisperKey(record.id), key),
        values.shareWhisperKey(id, key),
      ]);
    }
    return content;
  }

  /** Whether this device has opened the whisper, whose body may be deleted by now. */
  async wasOpened({ id }: HeldRecord): Promise<boolean> {
    return (await this.#host.platform.store.get(rowKeys.whisperKey(id))) !== undefined;
  }

  async #keyInSlot(body: SecondBodies['whisper'], isOwn: boolean, context: Bytes) {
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

  /** The whispers whose keys have come from another device since they were read. */
  takeUnlocked(): readonly Position[] {
    const unlocked = [...this.#unopened].filter(([id]) => this.#host.values.whisperKey(id));
    for (const [id] of unlocked) this.#unopened.delete(id);
    return unlocked.map(([, position]) => position);
  }
}
