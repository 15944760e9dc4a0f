// Chooses the neighbours of a device. Up to FULL_MESH_DEVICES_MAX devices form a full mesh. More form a skip
// graph (Aspnes and Shah, "Skip graphs", 2003): devices are ordered in a ring by id, and in each direction a
// device connects to the next one, then to the next one that shares more bits with it, and so on. Both ends
// compute the same result. A few connections per device keep the mesh connected, and a device that comes or
// goes changes about a dozen of them, whatever the size of the pool.

import { countBefore } from '../../base/sorted-index.ts';
import { FULL_MESH_DEVICES_MAX } from '../limits.ts';

const SUFFIX_DIGITS = 8;

/** Keeps the device ids of the ring, in hex and sorted. */
export class Ring {
  readonly #ids: string[] = [];
  /** The last four bytes of each id, which are compared for shared bits. The first bytes determine the order. */
  readonly #suffixes: number[] = [];

  get ids(): readonly string[] {
    return this.#ids;
  }

  add(id: string): void {
    const index = this.#indexOf(id);
    if (this.#ids[index] === id) return;
    this.#ids.splice(index, 0, id);
    this.#suffixes.splice(index, 0, Number.parseInt(id.slice(-SUFFIX_DIGITS), 16));
  }

  delete(id: string): void {
    const place = this.#indexOf(id);
    if (this.#ids[place] !== id) return;
    this.#ids.splice(place, 1);
    this.#suffixes.splice(place, 1);
  }

  /** Returns the device's neighbours, or an empty list if the device is not in the ring. */
  neighbours(id: string): readonly string[] {
    const place = this.#indexOf(id);
    if (this.#ids[place] !== id) return [];
    if (this.#ids.length <= FULL_MESH_DEVICES_MAX) return this.#ids.filter((other) => other !== id);
    const found = new Set([
      ...this.#neighboursTowards(place, 1),
      ...this.#neighboursTowards(place, -1),
    ]);
    return [...found].flatMap((at) => this.#ids[at] ?? []);
  }

  /**
   * Walks the ring in one direction, and returns the index of every id that shares more bits with the id at `from` than
   * all ids passed before.
   */
  #neighboursTowards(from: number, step: 1 | -1): readonly number[] {
    const suffixes = this.#suffixes;
    const last = suffixes.length - 1;
    const after = (at: number) =>
      step === 1 ? (at === last ? 0 : at + 1) : at === 0 ? last : at - 1;
    const own = suffixes[from] ?? 0;
    const found: number[] = [];
    let bits = 0;
    for (let at = after(from); at !== from; at = after(at)) {
      const shared = Math.clz32(own ^ (suffixes[at] ?? 0));
      if (shared < bits) continue;
      found.push(at);
      bits = shared + 1;
    }
    return found;
  }

  /** Returns the index of the id, or the index at which the id would be inserted. */
  #indexOf(id: string): number {
    return countBefore(this.#ids, (other) => other < id);
  }
}
