// [BOX-26] Decides when this device uploads a file that other devices could upload too. The devices take turns, because
// otherwise each would upload its own copy.

import type { OpenPool } from '../pool/open-pool.ts';
import type { Id } from '../view/entries.ts';
import { HELPER_TURN_MS } from './limits.ts';
import type { OfferedFile } from './offers.ts';

export class HelperTurns {
  /** This is true if the last call of `choose` deferred some files to other devices. */
  isWaiting = false;
  readonly #openPool: OpenPool;
  /**
   * Maps an entry id to the number of blocks that were missing at the last call, and to the time since which the file
   * has been due.
   */
  #waiting = new Map<Id, { readonly blocks: number; readonly sinceMs: number }>();
  /** The set has the entries that this device has started to upload. */
  #begun = new Set<Id>();
  /** The last time at which another device was seen uploading one of the waiting files. */
  #progressMs = -Infinity;

  constructor(openPool: OpenPool) {
    this.#openPool = openPool;
  }

  /**
   * Returns the entries that this device should upload now. `due` maps each file to the number of its blocks that the
   * namespace lacks.
   */
  choose(due: ReadonlyMap<OfferedFile, number>): ReadonlySet<Id> {
    const nowMs = this.#openPool.scope.nowMs();
    const missing = new Map([...due].map(([{ entry }, blocks]) => [entry.id, blocks]));
    if ([...this.#waiting].some(([id, { blocks }]) => (missing.get(id) ?? 0) < blocks))
      this.#progressMs = nowMs;
    const [waited, begun] = [this.#waiting, this.#begun];
    [this.#waiting, this.#begun] = [new Map(), new Set()];
    for (const [{ entry }, blocks] of due) {
      const sinceMs = waited.get(entry.id)?.sinceMs ?? nowMs;
      const turnMs = Math.max(sinceMs, this.#progressMs) + this.#rank(entry) * HELPER_TURN_MS;
      if (begun.has(entry.id) || nowMs >= turnMs) this.#begun.add(entry.id);
      else this.#waiting.set(entry.id, { blocks, sinceMs });
    }
    this.isWaiting = this.#waiting.size > 0;
    return this.#begun;
  }

  /**
   * Returns how many online devices that are known to have the file go before this device. The author's device and
   * devices with lower ids go first.
   */
  #rank(entry: OfferedFile['entry']): number {
    const { id, deviceId, deps, members, away } = this.#openPool;
    const author = members.newestId(entry.deviceId);
    if (author === deviceId || !('transfer' in entry)) return 0;
    const isOnline = (device: string) =>
      deps.mesh.path(id, device).path !== 'offline' && !away.has(device);
    const before = (entry.transfer.holders ?? []).filter((it) => it < deviceId);
    return [...new Set([author, ...before])].filter(isOnline).length;
  }
}
