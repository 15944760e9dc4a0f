// [STBY-5] A directory of objects that remembers which of them have changed lately, so that standbys can follow.

import { randomInt } from 'node:crypto';
import { DirectoryObjects } from './objects.ts';

const NAMES_MAX = 20_000;
const NAMES_PER_ANSWER_MAX = 500;

export class Journal extends DirectoryObjects {
  readonly #freeBytesMin: number;
  readonly #waiting = new Set<() => void>();
  readonly #names: string[] = [];
  /** The position of the first name. It begins anywhere, so that no position of an earlier run fits. */
  #first = randomInt(1, 2 ** 47);

  constructor(dir: string, freeBytesMin: number) {
    super(dir);
    this.#freeBytesMin = freeBytesMin;
  }

  override put(name: string, data: Uint8Array): Promise<void> {
    return super.put(name, data).finally(() => this.#note(name));
  }

  override remove(name: string): Promise<void> {
    return super.remove(name).finally(() => this.#note(name));
  }

  /** Stores an object of another mailbox. False if there is no room: a node may share the disk, and must not find it full. */
  async putCopy(name: string, data: Uint8Array): Promise<boolean> {
    const fits = (await this.freeBytes()) - data.length >= this.#freeBytesMin * 0.75;
    if (fits) await this.put(name, data);
    return fits;
  }

  /** Waits for a change. Without `names`, the position is too old, and whole lists must be compared. */
  async since(position: number, waitMs: number): Promise<{ next: number; names?: string[] }> {
    if (position === this.#first + this.#names.length) {
      const { promise, resolve } = Promise.withResolvers<void>();
      const timer = setTimeout(resolve, waitMs).unref();
      this.#waiting.add(resolve);
      await promise;
      this.#waiting.delete(resolve);
      clearTimeout(timer);
    }
    const at = position - this.#first;
    if (!(at >= 0 && at <= this.#names.length)) return { next: this.#first + this.#names.length };
    const names = this.#names.slice(at, at + NAMES_PER_ANSWER_MAX);
    return { next: position + names.length, names };
  }

  #note(name: string): void {
    if (this.#names.push(name) > NAMES_MAX)
      this.#first += this.#names.splice(0, NAMES_MAX / 2).length;
    for (const wake of this.#waiting) wake();
  }
}
