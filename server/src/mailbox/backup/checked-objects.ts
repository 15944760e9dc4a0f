// [BKP-20] A store that checks each object that it reads. A damaged or lost one is not listed, so that other mailboxes and devices
// supply it. It stays until it is overwritten or erased, because the fault may be in the reading.

import { shortageOf } from '@rockpool/storage';
import { isIntact } from './notes.ts';
import { isUnreadable, type Objects } from './objects.ts';

/** What no copy and no device has supplied in this time will not come back, so it is no longer reported. */
const REPORTED_MS = 7 * 24 * 3600_000;

export interface Damage {
  readonly isMissing: boolean;
  reportedUntilMs: number;
}

interface Deps {
  /** By the names of the objects. */
  readonly damage: Map<string, Damage>;
  nowMs(): number;
  /** An intact one from the operator's copy. */
  spare(name: string): Promise<Uint8Array | undefined>;
  onDamage(): void;
}

export class CheckedObjects implements Objects {
  /** Whether the last write has failed, for another reason than a lack of room. */
  cannotWrite = false;
  readonly #objects: Objects;
  readonly #deps: Deps;

  constructor(objects: Objects, deps: Deps) {
    this.#objects = objects;
    this.#deps = deps;
  }

  readonly freeBytes = () => this.#objects.freeBytes();

  /** The damaged and lost objects that somebody may still supply. */
  reported(): string[] {
    const nowMs = this.#deps.nowMs();
    return [...this.#deps.damage].flatMap(([name, it]) => (it.reportedUntilMs > nowMs ? name : []));
  }

  /** All damaged and lost objects. An index needs them, so that their erasure reaches the copies. */
  unlisted(prefix: string): string[] {
    return [...this.#deps.damage.keys().filter((name) => name.startsWith(prefix))];
  }

  isUnlisted(name: string): boolean {
    return this.#deps.damage.has(name);
  }

  /** The store lists this object. An operator may have restored one that was missing. */
  trackPresence(name: string): void {
    if (this.#deps.damage.get(name)?.isMissing) this.#deps.damage.delete(name);
  }

  trackLoss(name: string, isMissing = true): void {
    const { damage, nowMs, onDamage } = this.#deps;
    if (damage.has(name)) return;
    damage.set(name, { isMissing, reportedUntilMs: nowMs() + REPORTED_MS });
    onDamage();
  }

  stopReporting(name: string): void {
    const damage = this.#deps.damage.get(name);
    if (damage) damage.reportedUntilMs = 0;
  }

  async *list(prefix: string): AsyncIterable<string> {
    for await (const name of this.#objects.list(prefix)) if (!this.isUnlisted(name)) yield name;
  }

  /** Undefined unless the store or the operator's copy has it intact. */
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

  /** Lists an object again if it can be read after all, or if the operator's copy has it. Resolves with its bytes then. */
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
