// [CIR-6] Decides whether this device relays for other devices: only within a daily quota, and neither on a metered
// network nor on a low battery.

import { decodeCbor, encodeCbor, map, oneOf, uint } from '@rockpool/protocol';
import { logOf } from '../../base/log.ts';
import type { Platform } from '../../base/ports.ts';
import { Soon } from '../../base/soon.ts';
import { rowKeys } from '../../base/store/row-keys.ts';
import type { RowWriter } from '../../base/store/row-writer.ts';
import type { Relaying } from '../../view/pool.ts';
import {
  ALWAYS_ON_RELAY_BYTES_PER_DAY,
  PHONE_RELAY_BYTES_PER_DAY,
  RELAY_BYTES_PER_DAY,
} from '../limits.ts';

const DAY_MS = 24 * 60 * 60_000;
/**
 * At this interval the device stores the byte count and, if relaying is paused, checks whether it may resume. It has to
 * poll, because no event reports a charged battery.
 */
const CHECK_MS = 10_000;
const ROW_BYTES_MAX = 256;
/** `bytesPerDay` is missing until the user sets it. */
const rowSchema = map({ v: oneOf(1), day: uint(), usedBytes: uint() }, { bytesPerDay: uint() });

const DEFAULT_BYTES_PER_DAY: Readonly<Record<Platform['deviceKind'], number>> = {
  browser: RELAY_BYTES_PER_DAY,
  desktop: RELAY_BYTES_PER_DAY,
  phone: PHONE_RELAY_BYTES_PER_DAY,
  anchor: ALWAYS_ON_RELAY_BYTES_PER_DAY,
};

export class RelayQuota {
  readonly #platform: Platform;
  readonly #writer: RowWriter;
  readonly #onChanged: () => void;
  #chosenBytes: number | undefined;
  #day = 0;
  #usedBytes = 0;
  #isSaved = true;
  #mayRelay = true;
  readonly #checking: Soon;

  /** `onChanged` is called when `mayRelay` has changed. */
  constructor(platform: Platform, writer: RowWriter, onChanged: () => void) {
    this.#platform = platform;
    this.#writer = writer;
    this.#onChanged = onChanged;
    this.#checking = new Soon(platform.clock, CHECK_MS, () => {
      this.#saveCount();
      this.check();
    });
  }

  async load(): Promise<void> {
    const row = await this.#platform.store.get(rowKeys.relayQuota);
    const decoded = row && decodeCbor(row, rowSchema, ROW_BYTES_MAX);
    if (decoded?.ok) {
      this.#chosenBytes = decoded.value.bytesPerDay;
      this.#day = decoded.value.day;
      this.#usedBytes = decoded.value.usedBytes;
    }
    this.check();
  }

  stop(): void {
    this.#saveCount();
  }

  /** After this getter has returned false, `onChanged` is called once relaying is allowed again. */
  get mayRelay(): boolean {
    this.check();
    return this.#mayRelay;
  }

  view(): Omit<Relaying, 'pairs'> {
    const { clock, network, deviceKind } = this.#platform;
    const day = Math.floor(clock.nowMs() / DAY_MS);
    if (day !== this.#day) [this.#day, this.#usedBytes] = [day, 0];
    const bytesPerDay = this.#chosenBytes ?? DEFAULT_BYTES_PER_DAY[deviceKind];
    const counts = { bytesPerDay, usedBytes: this.#usedBytes, resetMs: (day + 1) * DAY_MS };
    if (bytesPerDay === 0) return { ...counts, pause: 'off' };
    if (network.isMetered?.()) return { ...counts, pause: 'metered' };
    if (network.isBatteryLow?.()) return { ...counts, pause: 'battery' };
    return this.#usedBytes >= bytesPerDay ? { ...counts, pause: 'usedUp' } : counts;
  }

  /** Sets the daily quota. Returns false unless `bytesPerDay` is a non-negative integer. */
  async set(bytesPerDay: number): Promise<boolean> {
    if (!Number.isSafeInteger(bytesPerDay) || bytesPerDay < 0) return false;
    await this.#save(bytesPerDay);
    this.#chosenBytes = bytesPerDay;
    this.check();
    return true;
  }

  add(bytes: number): void {
    this.#usedBytes += bytes;
    this.#isSaved = false;
    this.check();
  }

  /** Recomputes whether this device may relay. Must be called when the network may have changed. */
  check(): void {
    const { pause } = this.view();
    const before = this.#mayRelay;
    this.#mayRelay = pause === undefined;
    if (!this.#isSaved || (pause !== undefined && pause !== 'off')) this.#checking.request();
    if (before !== this.#mayRelay) this.#onChanged();
  }

  /** A failed save is only logged, because a lost count merely lets the device relay a little more. */
  #saveCount(): void {
    if (!this.#isSaved)
      this.#save(this.#chosenBytes).catch(
        logOf(this.#platform, 'relaying').warning('The count of relayed bytes was not saved.'),
      );
  }

  #save(bytesPerDay: number | undefined): Promise<void> {
    this.#isSaved = true;
    const row = { v: 1, day: this.#day, usedBytes: this.#usedBytes, bytesPerDay };
    return this.#writer.put(rowKeys.relayQuota, encodeCbor(row));
  }
}
