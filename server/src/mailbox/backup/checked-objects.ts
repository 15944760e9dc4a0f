// [BKP-20] Wraps the store of pool backups and checks each object that is read. A damaged or lost object is left out of
// listings, so that other mailboxes and devices upload it again. A damaged object stays in the store until it is
// overwritten or erased, because the read itself may have been faulty.

import { shortageOf } from '@rockpool/storage';
import { isIntact } from './notes.ts';
import { isUnreadable, type Objects } from './objects.ts';

/** A damaged object is reported to the operator only for this long. If nobody has replaced it by then, nobody will. */
const REPORT_DAMAGE_FOR_MS = 7 * 24 * 3600_000;

export interface Damage {
  readonly isMissing: boolean;
  reportedUntilMs: number;
}

interface Deps {
  /** The map's keys are object names. */
  readonly damage: Map<string, Damage>;
  nowMs(): number;
  /** Resolves with the object from the copy in the operator's backup folder, if it is intact there. */
  spare(name: string): Promise<Uint8Array | undefined>;
  onDamage(): void;
}

export class CheckedObjects implements Objects {
  /** Is true if the last write failed for a reason other than lack of space. */
  cannotWrite = false;
  readonly #objects: Objects;
  readonly #deps: Deps;

  constructor(objects: Objects, deps: Deps) {
    this.#objects = objects;
    this.#deps = deps;
  }

  readonly freeBytes = () => this.#objects.freeBytes();

  /** Returns the names of the damaged and lost objects that a copy of the store or a device may still replace. */
  reported(): string[] {
    const nowMs = this.#deps.nowMs();
    return [...this.#deps.damage].flatMap(([name, it]) => (it.reportedUntilMs > nowMs ? name : []));
  }

  /**
   * Returns the names of all damaged and lost objects below `prefix`. They stay in the index, so that deleting one also
   * deletes it on the standbys and in the operator's backup folder.
   */
  unlisted(prefix: string): string[] {
    return [...this.#deps.damage.keys().filter((name) => name.startsWith(prefix))];
  }

  isUnlisted(name: string): boolean {
    return this.#deps.damage.has(name);
  }

  /** Clears the object's "missing" mark, because it has reappeared in the store, as after a manual restore. */
  trackPresence(name: string): void {
    if (this.#deps.damage.get(name)?.isMissing) this.#deps.damage.delete(name);
  }

  trackLoss(name: string, isMissing = true): void {
    const { damage, nowMs, onDamage } = this.#deps;
    if (damage.has(name)) return;
    damage.set(name, { isMissing, reportedUntilMs: nowMs() + REPORT_DAMAGE_FOR_MS });
    onDamage();
  }

  stopReporting(name: string): void {
    const damage = this.#deps.damage.get(name);
    if (damage) damage.reportedUntilMs = 0;
  }

  async *list(prefix: string): AsyncIterable<string> {
    for await (const name of this.#objects.list(prefix)) if (!this.isUnlisted(name)) yield name;
  }

  /** Resolves with undefined unless the store or the operator's copy has the object intact. */
  async get(name: string): Promise<Uint8Array | undefined> {
    const data = await this.#read(name);
    if (data === 'damaged') this.trackLoss(name, false);
    else if (data !== undefined) return data;
    return this.isUnlisted(name) ? this.#deps.spare(name) : undefined;
  }

  async put(name: string, data: Uint8Array): Promise<void> {
    await this.watchWrite(this.#objects.put(name, data));
    this.#deps.damage.delete(name);
  }

  async remove(name: string): Promise<void> {
    await this.#objects.remove(name);
    this.#deps.damage.delete(name);
  }

  /**
   * Repairs a damaged or lost object by reading it again, or else by copying it from the operator's backup folder.
   * Resolves with the object's bytes if the repair succeeded.
   */
  async mend(name: string): Promise<Uint8Array | undefined> {
    const own = this.#deps.damage.get(name)?.isMissing ? undefined : await this.#read(name);
    const data = own instanceof Uint8Array ? own : await this.#deps.spare(name);
    if (data === undefined || !this.isUnlisted(name)) return undefined;
    if (data === own) this.#deps.damage.delete(name);
    else await this.put(name, data);
    return data;
  }

  async watchWrite(write: Promise<void>): Promise<void> {
    try {
      await write;
      this.cannotWrite = false;
    } catch (error) {
      this.cannotWrite = !shortageOf(error);
      throw error;
    }
  }

  async #read(name: string): Promise<Uint8Array | 'damaged' | undefined> {
    try {
      const data = await this.#objects.get(name);
      return data === undefined || isIntact(name, data) ? data : 'damaged';
    } catch (error) {
      if (isUnreadable(error)) return 'damaged';
      throw error;
    }
  }
}
