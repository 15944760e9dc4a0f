// [MESH-9] Keeps the mesh from splitting. A few devices that reach each other can have enough neighbours and still be
// cut off from all others. So a device that cannot reach its successor in the ring of sorted device ids connects to the
// first reachable device after the successor. All ids are in hex.

import { countBefore } from '../../base/sorted-index.ts';
import { SPARES_TRIED_QUICKLY } from '../limits.ts';

export type Contact = 'connected' | 'trying' | 'failed';

const ATTEMPTS_MAX = 3;

export class NextReachable {
  #standIn: string | undefined;
  readonly #failed = new Set<string>();
  #failures = 0;

  /**
   * Returns the devices to connect to. `ring` is sorted and contains `self`. `contactOf` must return `trying` for a
   * device that has not been tried yet.
   */
  choose(
    ring: readonly string[],
    self: string,
    contactOf: (device: string, nextId: string) => Contact,
  ): readonly string[] {
    const own = countBefore(ring, (id) => id < self);
    const idAt = (step: number) => ring[(own + step) % ring.length] ?? '';
    // If the connection to the successor's stand-in is lost, the network may have changed, so the devices that failed
    // earlier get another try.
    if (this.#standIn !== undefined && contactOf(this.#standIn, idAt(1)) !== 'connected')
      this.reset();
    const pace = this.#failures < SPARES_TRIED_QUICKLY ? ATTEMPTS_MAX : 1;
    const tried: string[] = [];
    for (let step = 1; step < ring.length && tried.length < pace; step++) {
      const id = idAt(step);
      const contact = contactOf(id, idAt(1));
      // The successor is a regular neighbour, so no stand-in is needed unless connecting to it has failed.
      if (step === 1 && contact !== 'failed') {
        this.reset();
        return [];
      }
      if (contact === 'connected') {
        this.#standIn = id;
        return [...tried, id];
      }
      if (this.#failed.has(id)) continue;
      if (contact === 'trying') tried.push(id);
      else {
        this.#failed.add(id);
        this.#failures++;
      }
    }
    if (tried.length === 0) this.#failed.clear();
    return tried;
  }

  reset(): void {
    this.#standIn = undefined;
    this.#failed.clear();
    this.#failures = 0;
  }
}
