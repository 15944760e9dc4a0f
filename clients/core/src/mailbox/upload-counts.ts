// Counts how often this device has uploaded each record or block, so that a mailbox that keeps losing them cannot use
// up a phone's data allowance.

import { mergeRanges, type Range, rangesWithout } from '@rockpool/protocol/mailbox';
import type { Clock } from '../base/ports.ts';
import { UPLOADS_COUNTED_MS, UPLOADS_MAX } from './limits.ts';

export type PoolCounts = Readonly<Record<'records' | 'files', UploadCounts>>;

export class UploadCounts {
  readonly #clock: Clock;
  /** Maps a name to the ranges that were uploaded at least once, at least twice, and so on. */
  readonly #counts = new Map<string, (readonly Range[])[]>();
  /** Maps a name to the ranges that were uploaded since a reader reported that the items did not decrypt. */
  readonly #sinceFailure = new Map<string, readonly Range[]>();
  #sinceMs: number;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#sinceMs = clock.nowMs();
  }

  add(name: string, range: Range): void {
    const counts = this.#counts.get(name) ?? [];
    const next = Array.from({ length: UPLOADS_MAX }, (_, times) => {
      const before = times === 0 ? [range] : (counts[times - 1] ?? []);
      const again = rangesWithout(range, rangesWithout(range, before));
      return mergeRanges([...(counts[times] ?? []), ...again]);
    });
    this.#counts.set(name, next);
    const since = this.#sinceFailure.get(name);
    if (since !== undefined) this.#sinceFailure.set(name, mergeRanges([...since, range]));
  }

  clear(): void {
    this.#sinceMs = this.#clock.nowMs();
    this.#counts.clear();
    this.#sinceFailure.clear();
  }

  /** Records that a reader could not decrypt the items that the namespace lists under `name`. */
  distrust(name: string): void {
    this.#sinceFailure.set(name, []);
  }

  /** Returns the parts of `range` that must be uploaded, given the ranges that the namespace lists. */
  missing(name: string, range: Range, listed: readonly Range[]): readonly Range[] {
    if (this.#clock.nowMs() >= this.#sinceMs + UPLOADS_COUNTED_MS) this.clear();
    const since = this.#sinceFailure.get(name);
    const trusted = since?.flatMap((it) => rangesWithout(it, rangesWithout(it, listed))) ?? listed;
    return rangesWithout(range, [...trusted, ...(this.#counts.get(name)?.at(-1) ?? [])]);
  }
}
