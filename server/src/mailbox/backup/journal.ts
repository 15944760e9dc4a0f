// [STBY-5] A directory of objects that tells of its changes, so that standbys can follow.

import { randomInt } from 'node:crypto';
import { SYSTEM_CLOCK, Waiters } from '../standby/clock.ts';
import type { DirectoryObjects, Objects } from './objects.ts';

const NAMES_MAX = 20_000;
const NAMES_PER_ANSWER_MAX = 500;

type Directory = Pick<
  DirectoryObjects,
  'list' | 'folders' | 'get' | 'put' | 'remove' | 'move' | 'freeBytes'
>;

interface Listener {
  willErase(name: string): Promise<void>;
  /** Without data, it is erased. */
  changed(name: string, data?: Uint8Array): void;
}

export class Journal implements Objects {
  /** Of the active mailbox. */
  listener: Listener | undefined;
  readonly #directory: Directory;
  readonly #freeBytesMin: number;
  readonly #waiting = new Waiters(SYSTEM_CLOCK);
  /** For standbys of 0.4.0. */
  readonly #names: string[] = [];
  /** The position of the first name. It begins anywhere, so that no position of an earlier run fits. */
  #first = randomInt(1, 2 ** 47);

  constructor(directory: Directory, freeBytesMin: number) {
    this.#directory = directory;
    this.#freeBytesMin = freeBytesMin;
  }

  readonly list = (prefix: string) => this.#directory.list(prefix);
  readonly folders = (prefix: string) => this.#directory.folders(prefix);
  readonly get = (name: string) => this.#directory.get(name);
  readonly move = (name: string, to: string) => this.#directory.move(name, to);
  readonly freeBytes = () => this.#directory.freeBytes();

  async put(name: string, data: Uint8Array): Promise<void> {
    await this.#directory.put(name, data).finally(() => this.#note(name));
    this.listener?.changed(name, data);
  }

  async remove(name: string): Promise<void> {
    await this.listener?.willErase(name);
    await this.#directory.remove(name).finally(() => this.#note(name));
    this.listener?.changed(name);
  }

  /** Stores an object of another mailbox. False if there is no room: a node may share the disk, and must not find it full. */
  async putCopy(name: string, data: Uint8Array): Promise<boolean> {
    const fits = (await this.freeBytes()) - data.length >= this.#freeBytesMin * 0.75;
    if (fits) await this.put(name, data);
    return fits;
  }

  /** Waits for a change. Without `names`, the position is too old, and whole lists must be compared. */
  async since(position: number, waitMs: number): Promise<{ next: number; names?: string[] }> {
    if (position === this.#first + this.#names.length) await this.#waiting.wait(waitMs);
    const at = position - this.#first;
    if (!(at >= 0 && at <= this.#names.length)) return { next: this.#first + this.#names.length };
    const names = this.#names.slice(at, at + NAMES_PER_ANSWER_MAX);
    return { next: position + names.length, names };
  }

  #note(name: string): void {
    if (this.#names.push(name) > NAMES_MAX)
      this.#first += this.#names.splice(0, NAMES_MAX / 2).length;
    this.#waiting.wake();
  }
}
