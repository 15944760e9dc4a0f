// [STBY-5] A directory of objects that tells of its changes, so that standbys can follow.

import type { DirectoryObjects, Objects } from './objects.ts';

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
    await this.#directory.put(name, data);
    this.listener?.changed(name, data);
  }

  async remove(name: string): Promise<void> {
    await this.listener?.willErase(name);
    await this.#directory.remove(name);
    this.listener?.changed(name);
  }

  /** Stores an object of another mailbox. False if there is no room: a node may share the disk, and must not find it full. */
  async putCopy(name: string, data: Uint8Array): Promise<boolean> {
    const fits = (await this.freeBytes()) - data.length >= this.#freeBytesMin;
    if (fits) await this.put(name, data);
    return fits;
  }
}
