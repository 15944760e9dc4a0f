// [MESH-2] Chooses spare neighbours. In a large pool, a device has only a few regular neighbours (neighbours.ts), which
// may all be unreachable. A device with too few direct connections then tries other devices, and stays connected to
// those that it reaches. All ids are in hex.

import { DIRECT_NEIGHBOURS_MIN, SPARES_TRIED_QUICKLY } from '../limits.ts';

export type Reach = 'direct' | 'trying' | 'failed';

/** This many attempts run at the same time for each missing connection. */
const ATTEMPTS_PER_MISSING = 2;

export class Spares {
  #chosen: readonly string[] = [];
  readonly #failed = new Set<string>();
  #failures = 0;

  /**
   * Returns the spares to connect to. `reachOf` must return `trying` for a device that has not been tried yet.
   * `candidates` are in the order in which to try them.
   */
  choose(
    neighbours: readonly string[],
    reachOf: (device: string) => Reach,
    candidates: () => readonly string[],
  ): readonly string[] {
    const promising = neighbours.filter((device) => reachOf(device) !== 'failed');
    const needed = Math.max(0, DIRECT_NEIGHBOURS_MIN - promising.length);
    const current = this.#chosen.filter((device) => !neighbours.includes(device));
    const having = (reach: Reach) => current.filter((device) => reachOf(device) === reach);
    for (const device of having('failed')) this.#failed.add(device);
    this.#failures += having('failed').length;
    const kept = having('direct').slice(0, needed);
    if (kept.length === needed) this.reset();
    const pace = this.#failures < SPARES_TRIED_QUICKLY ? Number.POSITIVE_INFINITY : 1;
    const attempts = Math.min(pace, (needed - kept.length) * ATTEMPTS_PER_MISSING);
    const tried = having('trying').slice(0, attempts);
    const isNew = (device: string) => !neighbours.includes(device) && !current.includes(device);
    const others = tried.length < attempts ? this.#untried(candidates().filter(isNew)) : [];
    this.#chosen = [...kept, ...tried, ...others.slice(0, attempts - tried.length)];
    return this.#chosen;
  }

  /** Forgets all failures, because on another network every device is worth a new attempt. */
  reset(): void {
    this.#failed.clear();
    this.#failures = 0;
  }

  #untried(candidates: readonly string[]): readonly string[] {
    const untried = candidates.filter((device) => !this.#failed.has(device));
    if (untried.length > 0) return untried;
    this.#failed.clear();
    return candidates;
  }
}
