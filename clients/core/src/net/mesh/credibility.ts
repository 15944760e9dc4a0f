// [MESH-12] Counts, across restarts, how often other devices have delivered the blocks that they promised and how often
// they have not. The counts are never sent to anybody, because a failure to deliver cannot be proved.

import {
  array,
  bytes,
  decodeCbor,
  encodeCbor,
  fromHex,
  map,
  oneOf,
  toHex,
  tuple,
  uint,
} from '@rockpool/protocol';
import type { Platform } from '../../base/ports.ts';
import { Soon } from '../../base/soon.ts';
import { rowKeys } from '../../base/store/row-keys.ts';
import type { RowWriter } from '../../base/store/row-writer.ts';
import { STRIKE_PAUSE_MS } from '../limits.ts';

const HALF_LIFE_MS = 7 * 86_400_000;
/**
 * A device counts as unreliable (`isSilent`) from this many failed deliveries on. One or two mean nothing, because a
 * phone that is locked during a transfer fails too.
 */
const UNRELIABLE_FAILURES_MIN = 2.5;
/** The counts are capped, so that years of good deliveries cannot outweigh weeks of recent failures. */
const COUNT_MAX = 20;
const DEVICES_MAX = 256;
const SAVE_MS = 60_000;
/** The counts are stored as integers, multiplied by this factor. */
const STORED_COUNT_SCALE = 1_000;
/** Each element of `devices` is [device id, promises kept, promises broken, time of the last update]. */
const rowSchema = map({
  v: oneOf(1),
  devices: array(tuple(bytes(32), uint(), uint(), uint()), DEVICES_MAX),
});

interface Counts {
  readonly kept: number;
  readonly broken: number;
  readonly ms: number;
}

export class Credibility {
  readonly #platform: Pick<Platform, 'clock' | 'store'>;
  readonly #writer: Pick<RowWriter, 'putUnawaited'>;
  /** The map's keys are device ids in hex. The most recently counted device comes last. */
  readonly #counts = new Map<string, Counts>();
  readonly #saving: Soon;
  #isSaved = true;

  constructor(
    platform: Pick<Platform, 'clock' | 'store'>,
    writer: Pick<RowWriter, 'putUnawaited'>,
  ) {
    this.#platform = platform;
    this.#writer = writer;
    this.#saving = new Soon(platform.clock, SAVE_MS, () => this.#save());
  }

  async load(): Promise<void> {
    const row = await this.#platform.store.get(rowKeys.credibility);
    const decoded = row && decodeCbor(row, rowSchema, row.length);
    for (const [device, kept, broken, ms] of decoded?.ok ? decoded.value.devices : [])
      this.#counts.set(toHex(device), {
        kept: kept / STORED_COUNT_SCALE,
        broken: broken / STORED_COUNT_SCALE,
        ms,
      });
  }

  stop(): void {
    this.#save();
  }

  /** Returns a device's credibility from 0 to 1, which is 0.5 for an unknown device (Laplace's rule of succession). */
  of(device: string): number {
    const { kept, broken } = this.#decayedCounts(device);
    return (kept + 1) / (kept + broken + 2);
  }

  isSilent(device: string): boolean {
    const { kept, broken } = this.#decayedCounts(device);
    return broken >= UNRELIABLE_FAILURES_MIN && broken > kept;
  }

  /** Counts a delivered block. Like failures, deliveries are counted at most once in STRIKE_PAUSE_MS. */
  keep(device: string): void {
    const lastMs = this.#counts.get(device)?.ms ?? -Infinity;
    if (Math.abs(this.#platform.clock.nowMs() - lastMs) < STRIKE_PAUSE_MS) return;
    this.#add(device, 'kept');
    this.#saving.request();
  }

  /** A broken promise is stored at once, because it is rare and a page may be closed at any moment. */
  break(device: string): void {
    this.#add(device, 'broken');
    this.#save();
  }

  #add(device: string, name: 'kept' | 'broken'): void {
    const before = this.#decayedCounts(device);
    const share = Math.min(1, (COUNT_MAX - 1) / (before.kept + before.broken));
    const counts = { kept: before.kept * share, broken: before.broken * share, ms: before.ms };
    counts[name]++;
    this.#counts.delete(device);
    this.#counts.set(device, counts);
    const [oldest = ''] = this.#counts.keys();
    if (this.#counts.size > DEVICES_MAX) this.#counts.delete(oldest);
    this.#isSaved = false;
  }

  #decayedCounts(device: string): Counts {
    const nowMs = Math.floor(this.#platform.clock.nowMs());
    const { kept = 0, broken = 0, ms = nowMs } = this.#counts.get(device) ?? {};
    const remaining = 0.5 ** (Math.max(0, nowMs - ms) / HALF_LIFE_MS);
    return { kept: kept * remaining, broken: broken * remaining, ms: nowMs };
  }

  #save(): void {
    if (this.#isSaved) return;
    this.#isSaved = true;
    const devices = [...this.#counts].map(([device, { kept, broken, ms }]) => {
      return [
        fromHex(device),
        Math.round(kept * STORED_COUNT_SCALE),
        Math.round(broken * STORED_COUNT_SCALE),
        ms,
      ];
    });
    this.#writer.putUnawaited(rowKeys.credibility, encodeCbor({ v: 1, devices }));
  }
}
